package dev.huck.example.clone;

import java.util.random.RandomGenerator;

/**
 * Generates random geo commands. The locations are clustered, in one town and at the edges of the map, so that searches
 * find results.
 */
final class GeoCommandGenerator {
    private static final double[][] CENTERS = {{13.4, 52.5}, {13.4, 52.5}, {0, 0}, {179.9, -70}, {-179.9, 84.9}};
    /**
     * The key for stored distances. Only the order of its members is compared, because the last bit of a sine depends
     * on the math library.
     */
    private static final String DISTANCES = "distances";

    private final RandomGenerator random;

    GeoCommandGenerator(RandomGenerator random) {
        this.random = random;
    }

    /** Returns a random geo command as space-separated words. */
    String next() {
        String key = random.nextInt(30) == 0 ? any("list0", "none") : "geo" + random.nextInt(2);
        String circle = any("georadius " + key + " " + location(), "georadiusbymember " + key + " " + member()) + " "
                + size() + " " + unit();
        String search = key + " " + any("FROMMEMBER " + member(), "FROMLONLAT " + location()) + " "
                + any("BYRADIUS " + size(), "BYBOX " + size() + " " + size()) + " " + unit() + order();
        return switch (random.nextInt(14)) {
            case 0, 1, 2, 3 ->
                "geoadd " + key + maybe(8, "NX") + maybe(8, "XX") + maybe(3, "CH") + " " + location() + " " + member()
                        + maybe(2, location() + " " + member());
            case 4 -> any("geopos ", "geohash ") + key + maybe(1, member()) + maybe(2, member());
            case 5 -> "geodist " + key + " " + member() + " " + member() + maybe(2, unit());
            case 6, 7, 8 -> "geosearch " + search + details(3);
            case 9 -> "geosearchstore " + any("found " + search, DISTANCES + " " + search + " STOREDIST") + details(30);
            case 10 -> circle + order() + details(3);
            case 11 -> circle.replaceFirst(" ", "_ro ") + order() + details(3) + maybe(20, "STORE found");
            case 12 -> circle + order() + details(30) + any(" STORE found", " STOREDIST " + DISTANCES);
            default -> any("zrange found 0 -1 WITHSCORES", "zrange " + DISTANCES + " 0 -1");
        };
    }

    /** Returns random coordinates. Locations never repeat, because Redis has no defined order for equal distances. */
    private String location() {
        if (random.nextInt(50) == 0) {
            return any("181 0", "0 85.06", "x 1", "1 inf", "180 " + random.nextDouble(-85, 85));
        }
        double[] center = CENTERS[random.nextInt(CENTERS.length)];
        double spread = Math.pow(10, -random.nextInt(1, 4));
        return (center[0] + random.nextDouble(-spread, spread)) + " "
                + (center[1] + random.nextDouble(-spread, spread));
    }

    private String member() {
        return "p" + random.nextInt(25);
    }

    private String size() {
        return random.nextInt(30) == 0 ? any("0", "-1", "x", "inf") : "" + Math.pow(10, random.nextDouble(-1, 4.5));
    }

    private String unit() {
        return random.nextInt(50) == 0 ? "yd" : any("m", "KM", "km", "ft", "mi");
    }

    private String order() {
        return maybe(2, any("ASC", "DESC")) + maybe(3, "COUNT " + any("1", "3", "3", "100", "0") + maybe(2, "ANY"));
    }

    private String details(int times) {
        return maybe(times, "WITHDIST") + maybe(times, "WITHCOORD") + maybe(times, "WITHHASH");
    }

    /** Returns the words with a probability of one in {@code times}, and otherwise an empty string. */
    private String maybe(int times, String words) {
        return random.nextInt(times) == 0 ? " " + words : "";
    }

    private String any(String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
