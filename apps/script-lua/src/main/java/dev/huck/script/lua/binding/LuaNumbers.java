package dev.huck.script.lua.binding;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Formats and converts numbers as C does, with the same result on every processor. */
public final class LuaNumbers {
    private static final int DIGITS = 17;
    /** An integer below this value has at most 17 digits. */
    private static final double LARGE = 1e17;

    private static final double TWO_TO_63 = 0x1p63;

    private LuaNumbers() {}

    /** Formats a number as C's {@code %.17g} does. */
    public static String text(double value) {
        if (Double.isNaN(value)) {
            return "-nan";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "inf" : "-inf";
        }
        if (value == 0) {
            return 1 / value < 0 ? "-0" : "0";
        }
        if (value == Math.rint(value) && Math.abs(value) < LARGE) {
            return Long.toString((long) value);
        }
        return text(value, DIGITS);
    }

    /** Formats a finite number other than zero as C's {@code %g} does with the given precision. */
    public static String text(double value, int precision) {
        BigDecimal rounded = new BigDecimal(value).round(new MathContext(precision, RoundingMode.HALF_EVEN));
        int exponent = rounded.precision() - rounded.scale() - 1;
        rounded = rounded.stripTrailingZeros();
        if (exponent >= -4 && exponent < precision) {
            return rounded.toPlainString();
        }
        String digits = rounded.unscaledValue().abs().toString();
        return (value < 0 ? "-" : "")
                + digits.charAt(0)
                + (digits.length() > 1 ? "." + digits.substring(1) : "")
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }

    /** Converts a double to a long as x86-64 does: a value out of range becomes {@code Long.MIN_VALUE}. */
    public static long integer(double value) {
        return value > -TWO_TO_63 && value < TWO_TO_63 ? (long) value : Long.MIN_VALUE;
    }
}
