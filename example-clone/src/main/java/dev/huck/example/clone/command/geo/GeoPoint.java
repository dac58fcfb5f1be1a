package dev.huck.example.clone.command.geo;

import dev.huck.example.clone.command.zset.ScoreCodec;
import dev.huck.example.clone.command.zset.SortedSetValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/**
 * A location on the earth, which is modelled as a sphere. Distances are calculated with {@link StrictMath}, whose
 * results are the same on every computer.
 *
 * @param longitude in degrees
 * @param latitude in degrees
 */
record GeoPoint(double longitude, double latitude) {
    static final double MAX_LONGITUDE = 180;
    /** The latitude at which a Mercator map becomes a square. */
    static final double MAX_LATITUDE = 85.05112878;
    /** The radius of the earth in meters, with the value that Redis uses. */
    static final double EARTH_RADIUS = 6372797.560856;

    static final double RADIANS_PER_DEGREE = Math.PI / 180;

    private static final String GEOHASH_DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";

    /** Parses a longitude and a latitude from two consecutive arguments. */
    static GeoPoint parse(Command command, int at) {
        double longitude = ScoreCodec.parse(command.bytes(at));
        double latitude = ScoreCodec.parse(command.bytes(at + 1));
        if (Math.abs(longitude) > MAX_LONGITUDE || Math.abs(latitude) > MAX_LATITUDE) {
            throw new CommandException("ERR invalid longitude,latitude pair " + sixDecimals(command.bytes(at)) + ","
                    + sixDecimals(command.bytes(at + 1)));
        }
        return new GeoPoint(longitude, latitude);
    }

    private static String sixDecimals(byte[] text) {
        double number = ScoreCodec.parse(text);
        if (Double.isInfinite(number)) {
            return ScoreCodec.text(number);
        }
        // C's {@code printf} prints the minus sign even if the number rounds to zero.
        String sign = text[0] == '-' ? "-" : "";
        return sign
                + new BigDecimal(Math.abs(number))
                        .setScale(6, RoundingMode.HALF_EVEN)
                        .toPlainString();
    }

    /** Decodes a sorted set score into a location. */
    static GeoPoint of(double score) {
        return GeohashCell.of((long) score).center();
    }

    /** Returns the location of a member, or null if the member does not exist. */
    static @Nullable GeoPoint of(SortedSetValue members, byte[] member) {
        Double score = members.score(member);
        return score == null ? null : of(score);
    }

    long score() {
        return GeohashCell.around(this, GeohashCell.MAX_LEVEL).firstScore();
    }

    /**
     * Returns the standard geohash string, whose grid, unlike that of the score, extends to the poles. The last digit
     * is always 0, because the score has too few bits for it.
     */
    String geohash() {
        long bits = GeohashCell.around(this, GeohashCell.MAX_LEVEL, 90).firstScore();
        StringBuilder text = new StringBuilder();
        for (int shift = 2 * GeohashCell.MAX_LEVEL - 5; shift >= 0; shift -= 5) {
            text.append(GEOHASH_DIGITS.charAt((int) (bits >> shift) & 31));
        }
        return text.append('0').toString();
    }

    /** Returns the distance to another point in meters, by the haversine formula. */
    double distance(GeoPoint other) {
        double across = StrictMath.sin((other.longitude * RADIANS_PER_DEGREE - longitude * RADIANS_PER_DEGREE) / 2);
        if (across == 0) {
            return northSouthDistance(other);
        }
        double from = latitude * RADIANS_PER_DEGREE;
        double to = other.latitude * RADIANS_PER_DEGREE;
        double along = StrictMath.sin((to - from) / 2);
        double haversine = along * along + StrictMath.cos(from) * StrictMath.cos(to) * across * across;
        return 2 * EARTH_RADIUS * StrictMath.asin(StrictMath.sqrt(Math.min(1, haversine)));
    }

    double northSouthDistance(GeoPoint other) {
        return EARTH_RADIUS * Math.abs(other.latitude * RADIANS_PER_DEGREE - latitude * RADIANS_PER_DEGREE);
    }

    void write(ReadContext context, Reply reply) {
        reply.array(2);
        reply.decimal(degrees(context, longitude));
        reply.decimal(degrees(context, latitude));
    }

    private static String degrees(ReadContext context, double number) {
        if (!CommandVersionGate.isBeforeRedis74(context)) {
            return ScoreCodec.text(context, number);
        }
        return new BigDecimal(number)
                .setScale(17, RoundingMode.HALF_EVEN)
                .stripTrailingZeros()
                .toPlainString();
    }
}
