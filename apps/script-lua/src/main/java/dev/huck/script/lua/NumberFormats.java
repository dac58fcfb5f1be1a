package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaNumbers;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Formats numbers as Redis does. {@link Double#toString} is not used, because its digits differ between JDKs. */
final class NumberFormats {
    /** The powers of ten that a double represents exactly. */
    static final double[] POWERS_OF_TEN = {
        1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19,
        1e20, 1e21, 1e22
    };
    /** Every decimal number with this many digits survives the conversion to a double and back. */
    static final int SAFE_DIGITS = 15;

    private static final int MAX_DIGITS = 17;

    private NumberFormats() {}

    /** Formats a command's argument: an integer in full, and a fraction with the fewest digits that identify it. */
    static String argument(double value) {
        if (value == Math.rint(value) && Math.abs(value) <= 0x1p62) {
            return Long.toString((long) value);
        } else if (!Double.isFinite(value)) {
            return LuaNumbers.text(value);
        }
        return notation(shortest(value).stripTrailingZeros());
    }

    /** Formats a finite number as C's {@code %g} does, with a precision of at most {@link #SAFE_DIGITS}. */
    static String general(double value, int precision) {
        double magnitude = Math.abs(value);
        if (value == 0) {
            return LuaNumbers.text(value);
        } else if (value == Math.rint(value) && magnitude < POWERS_OF_TEN[precision]) {
            return Long.toString((long) value);
        }
        BigDecimal exact = magnitude >= 1e-4 ? withFewDigits(value, precision) : null;
        return exact != null ? exact.toPlainString() : LuaNumbers.text(value, precision);
    }

    /** Returns a fraction with at most this many digits that converts to the value; null if none is found quickly. */
    private static @Nullable BigDecimal withFewDigits(double value, int digits) {
        for (int scale = 1; scale < POWERS_OF_TEN.length; scale++) {
            double scaled = Math.rint(value * POWERS_OF_TEN[scale]);
            if (Math.abs(scaled) >= POWERS_OF_TEN[digits]) {
                break;
            } else if (scaled / POWERS_OF_TEN[scale] == value) {
                return BigDecimal.valueOf((long) scaled, scale);
            }
        }
        return null;
    }

    private static BigDecimal shortest(double value) {
        BigDecimal rounded = withFewDigits(value, SAFE_DIGITS);
        if (rounded != null) {
            return rounded;
        } else if (Math.abs(value) >= 0.01 && Math.abs(value) < 1e14) {
            return value < 0 ? withManyDigits(-value).negate() : withManyDigits(value);
        }
        BigDecimal exact = new BigDecimal(value);
        for (int digits = Math.abs(value) < Double.MIN_NORMAL ? 1 : SAFE_DIGITS; ; digits++) {
            rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
            if (digits == MAX_DIGITS || Double.parseDouble(rounded.toString()) == value) {
                return rounded;
            }
        }
    }

    /** Rounds a fraction from 0.01 to 1e14 to the first of 15, 16 and 17 digits that identify it, within a long. */
    private static BigDecimal withManyDigits(double value) {
        int fractionBits = 52 - Math.getExponent(value);
        long one = 1L << fractionBits;
        long rest = (long) (value * (double) one);
        long digits = rest >> fractionBits;
        long ulp = 1;
        for (int scale = 1; ; scale++) {
            rest = 10 * (rest & (one - 1));
            ulp *= 10;
            digits = 10 * digits + (rest >> fractionBits);
            long below = rest & (one - 1);
            boolean isIdentified = 2 * Math.min(below, one - below) < ulp;
            if (digits >= (long) POWERS_OF_TEN[(isIdentified ? SAFE_DIGITS : MAX_DIGITS) - 1]) {
                boolean roundsUp = 2 * below + (digits & 1) > one; // A tie goes to the even digit.
                return BigDecimal.valueOf(roundsUp ? digits + 1 : digits, scale);
            }
        }
    }

    /** Chooses between the plain and the scientific notation as Redis does. */
    private static String notation(BigDecimal number) {
        int exponent = number.precision() - number.scale() - 1;
        if (number.scale() <= 0 ? number.scale() > -8 : (number.scale() < 7 || Math.abs(exponent) < 4)) {
            return number.toPlainString();
        }
        return number.scaleByPowerOfTen(-exponent).toPlainString() + (exponent < 0 ? "e" : "e+") + exponent;
    }
}
