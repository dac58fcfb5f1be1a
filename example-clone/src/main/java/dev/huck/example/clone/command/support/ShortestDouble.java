package dev.huck.example.clone.command.support;

import java.math.BigInteger;

/**
 * Formats a double with few digits, as Redis does since 7.2. The digits come from Loitsch's Grisu2 algorithm. Rejected:
 * {@link Double#toString}, whose digits differ from those of Redis, and between Java versions.
 */
public final class ShortestDouble {
    private static final int FRACTION_BITS = 52;
    private static final int MIN_DECIMAL_EXPONENT = -348;
    private static final int DECIMAL_EXPONENT_STEP = 8;
    private static final int POWER_COUNT = 87;
    private static final double LOG10_OF_2 = 0.30102999566398114;

    /** A power of ten, rounded to an unsigned 64-bit significand times a power of two. */
    private record PowerOfTen(int decimalExponent, long significand, int binaryExponent) {
        static PowerOfTen of(int decimalExponent) {
            BigInteger power = BigInteger.TEN.pow(Math.abs(decimalExponent));
            int scale = power.bitLength() + 2 * Long.SIZE;
            BigInteger scaled = decimalExponent >= 0
                    ? power.shiftLeft(scale)
                    : BigInteger.ONE.shiftLeft(scale).divide(power);
            int dropped = scaled.bitLength() - Long.SIZE;
            long rounded = scaled.shiftRight(dropped).longValue() + (scaled.testBit(dropped - 1) ? 1 : 0);
            return new PowerOfTen(decimalExponent, rounded, dropped - scale);
        }

        /** Returns the rounded upper half of the unsigned product with the significand. */
        long times(long factor) {
            long high = Math.multiplyHigh(factor, significand) + ((factor >> 63) & significand) + factor;
            return high + ((factor * significand) >>> 63);
        }
    }

    private static final PowerOfTen[] POWERS = new PowerOfTen[POWER_COUNT];

    static {
        for (int i = 0; i < POWER_COUNT; i++) {
            POWERS[i] = PowerOfTen.of(MIN_DECIMAL_EXPONENT + i * DECIMAL_EXPONENT_STEP);
        }
    }

    private ShortestDouble() {}

    /** Formats a number that is not NaN. Negative zero loses its sign. */
    public static String format(double number) {
        if (Double.isInfinite(number)) {
            return number > 0 ? "inf" : "-inf";
        }
        if (number == (long) number && Math.abs(number) <= 0x1p62) {
            return Long.toString((long) number);
        }
        return number < 0 ? "-" + formatPositive(-number) : formatPositive(number);
    }

    private static String formatPositive(double number) {
        int exponent = Math.max(Math.getExponent(number), Double.MIN_EXPONENT) - FRACTION_BITS;
        long significand = (long) Math.scalb(number, -exponent);
        // Every number between the midpoints to the neighbouring doubles is parsed as this double.
        int shift = Long.numberOfLeadingZeros(significand);
        long value = significand << shift;
        long halfGap = 1L << (shift - 1);
        long halfGapBelow = significand == 1L << FRACTION_BITS ? halfGap / 2 : halfGap;
        PowerOfTen power = powerFor(exponent - shift);
        long upper = power.times(value + halfGap) - 1;
        long lower = power.times(value - halfGapBelow) + 1;
        int point = -(exponent - shift + power.binaryExponent + Long.SIZE);
        return generateDigits(upper, upper - lower, upper - power.times(value), point, -power.decimalExponent);
    }

    /** Returns a power of ten that leaves between 32 and 60 bits of the product after the binary point. */
    private static PowerOfTen powerFor(int exponent) {
        int at = ((int) (-(exponent + POWER_COUNT) * LOG10_OF_2) - MIN_DECIMAL_EXPONENT) / DECIMAL_EXPONENT_STEP;
        while (exponent + POWERS[at].binaryExponent + Long.SIZE < -60) {
            at++;
        }
        while (exponent + POWERS[at].binaryExponent + Long.SIZE > -32) {
            at--;
        }
        return POWERS[at];
    }

    /**
     * Takes digits of the upper bound until the remainder is within the width of the interval.
     *
     * @param distance the distance from the upper bound to the exact value
     * @param point the number of bits after the binary point in the other arguments
     */
    private static String generateDigits(long upper, long width, long distance, int point, int scale) {
        long one = 1L << point;
        long whole = upper >>> point;
        long fraction = upper & (one - 1);
        int exponent = scale + 9;
        for (long unit = 1_000_000_000; unit > 0; unit /= 10, exponent--) {
            long rest = ((whole % unit) << point) + fraction;
            if (!isLess(width, rest)) {
                return layOut(whole / unit - stepsDown(width, rest, unit << point, distance), exponent);
            }
        }
        long digits = whole;
        for (long factor = 10; ; factor *= 10, exponent--) {
            digits = digits * 10 + ((fraction * 10) >>> point);
            fraction = (fraction * 10) & (one - 1);
            if (isLess(fraction, width * factor)) {
                return layOut(digits - stepsDown(width * factor, fraction, one, distance * factor), exponent);
            }
        }
    }

    /** Returns how often the last digit can be decremented to come closer to the exact value. */
    private static int stepsDown(long width, long remainder, long unit, long distance) {
        int steps = 0;
        for (long rest = remainder; isLess(rest, distance) && !isLess(width - rest, unit); rest += unit) {
            if (!isLess(rest + unit, distance) && !isLess(rest + unit - distance, distance - rest)) {
                break;
            }
            steps++;
        }
        return steps;
    }

    private static boolean isLess(long unsigned, long other) {
        return Long.compareUnsigned(unsigned, other) < 0;
    }

    /** Writes {@code significand} times ten to the power of {@code exponent}, with or without an exponent. */
    private static String layOut(long significand, int exponent) {
        String digits = Long.toString(significand);
        int point = digits.length() + exponent;
        int magnitude = Math.abs(point - 1);
        if (exponent >= 0 && exponent < 8) {
            return digits + "0".repeat(exponent);
        }
        if (exponent < 0 && (exponent > -7 || magnitude < 4)) {
            return point <= 0
                    ? "0." + "0".repeat(-point) + digits
                    : digits.substring(0, point) + "." + digits.substring(point);
        }
        String decimals = digits.length() > 1 ? "." + digits.substring(1) : "";
        return digits.charAt(0) + decimals + (point < 1 ? "e-" : "e+") + magnitude;
    }
}
