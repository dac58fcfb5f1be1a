package dev.huck.transport.redcon.resp;

/** Formats floating point numbers like Redis. */
final class DoubleFormatter {
    /** Below this, every whole number can be represented exactly, and is written as an integer. */
    private static final double MAX_EXACT_INTEGER = 1L << 53;

    private DoubleFormatter() {}

    static String format(double value) {
        if (Double.isNaN(value)) {
            return "nan";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "inf" : "-inf";
        }
        if (value == Math.rint(value) && Math.abs(value) < MAX_EXACT_INTEGER) {
            boolean negativeZero = value == 0 && 1 / value < 0;
            return negativeZero ? "-0" : Long.toString((long) value);
        }
        return Double.toString(value).replace("E-", "e-").replace("E", "e+");
    }
}
