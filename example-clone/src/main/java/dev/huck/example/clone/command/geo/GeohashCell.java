package dev.huck.example.clone.command.geo;

/**
 * A cell of a geohash grid. The score of a location is the number of its cell in the finest grid, made by interleaving
 * the bits of column and row. So the locations in a cell of any grid form one range of scores.
 *
 * @param column the column, counted from the west
 * @param row the row, counted from the south
 * @param level the precision: the grid has {@code 2^level} columns and as many rows
 */
record GeohashCell(long column, long row, int level) {
    /** The level of the finest grid, whose 52-bit cell numbers fit exactly into a {@code double} score. */
    static final int MAX_LEVEL = 26;

    static GeohashCell around(GeoPoint point, int level) {
        return around(point, level, GeoPoint.MAX_LATITUDE);
    }

    /** Returns the cell that contains a point, in a grid that extends to the given latitude. */
    static GeohashCell around(GeoPoint point, int level, double maxLatitude) {
        return new GeohashCell(
                line(point.longitude(), GeoPoint.MAX_LONGITUDE, level),
                line(point.latitude(), maxLatitude, level),
                level);
    }

    private static long line(double degrees, double max, int level) {
        return (long) ((degrees + max) / (2 * max) * (1L << level));
    }

    static GeohashCell of(long score) {
        long column = 0;
        long row = 0;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            row |= ((score >>> (2 * bit)) & 1) << bit;
            column |= ((score >>> (2 * bit + 1)) & 1) << bit;
        }
        return new GeohashCell(column, row, MAX_LEVEL);
    }

    long firstScore() {
        long number = 0;
        for (int bit = 0;
                bit <= level;
                bit++) { // Points on the eastern and northern edges of the map need one more bit.
            number |= ((row >> bit) & 1) << (2 * bit) | ((column >> bit) & 1) << (2 * bit + 1);
        }
        return number << (2 * (MAX_LEVEL - level));
    }

    /** Returns the exclusive upper bound of the scores in this cell. */
    long endScore() {
        return firstScore() + (1L << (2 * (MAX_LEVEL - level)));
    }

    /**
     * Returns the cell at an offset of columns to the east and rows to the north, wrapping around at the edges of the
     * map.
     */
    GeohashCell moved(int east, int north) {
        long last = (1L << level) - 1;
        return new GeohashCell(
                east == 0 ? column : (column + east) & last, north == 0 ? row : (row + north) & last, level);
    }

    double west() {
        return degrees(column, GeoPoint.MAX_LONGITUDE);
    }

    double east() {
        return degrees(column + 1, GeoPoint.MAX_LONGITUDE);
    }

    double south() {
        return degrees(row, GeoPoint.MAX_LATITUDE);
    }

    double north() {
        return degrees(row + 1, GeoPoint.MAX_LATITUDE);
    }

    private double degrees(long line, double max) {
        return (double) line / (1L << level) * (2 * max) - max;
    }

    GeoPoint center() {
        return new GeoPoint(
                Math.min((west() + east()) / 2, GeoPoint.MAX_LONGITUDE),
                Math.min((south() + north()) / 2, GeoPoint.MAX_LATITUDE));
    }
}
