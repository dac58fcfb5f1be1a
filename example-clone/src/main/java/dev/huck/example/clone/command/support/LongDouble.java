package dev.huck.example.clone.command.support;

import dev.huck.raft.api.CommandException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A floating-point number as Redis calculates with it: C's {@code long double} on x86, which has 64 bits of precision. Java
 * has no such type, and {@code double} would give other digits.
 */
public final class LongDouble {
    public static final LongDouble ZERO = new LongDouble(BigDecimal.ZERO);

    private static final LongDouble INFINITE = new LongDouble(null);
    private static final LongDouble NEGATIVE_INFINITE = new LongDouble(null);
    private static final int PRECISION = 64;
    /** Every finite number is less than two to the power of this exponent. */
    private static final int MAX_EXPONENT = 16_384;

    /** The largest finite number. */
    public static final LongDouble MAX_VALUE = new LongDouble(
            binary(BigInteger.ONE.shiftLeft(PRECISION).subtract(BigInteger.ONE), MAX_EXPONENT - PRECISION));

    /**
     * The number of decimal digits before the point in the largest number, and of zeros after the point in the
     * smallest.
     */
    private static final int MAX_INTEGER_DIGITS = 4_933;

    private static final int MAX_LEADING_ZEROS = 4_951;
    /**
     * A number with more zeros after the point is treated as zero, because it changes no sum that is printed with 17
     * decimals.
     */
    private static final int NEGLIGIBLE_LEADING_ZEROS = 60;

    private static final int DECIMALS = 17;
    private static final int MAX_TEXT_LENGTH = 5_119;

    private static final Pattern INFINITY = Pattern.compile("[+-]?inf(inity)?");
    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)(e[+-]?\\d+)?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("([+-]?)0x([0-9a-f]*)(?:\\.([0-9a-f]*))?(?:p([+-]?\\d{1,6}))?");

    /** The exact value, or null for positive or negative infinity. */
    private final @Nullable BigDecimal value;

    private LongDouble(@Nullable BigDecimal value) {
        this.value = value;
    }

    public static LongDouble of(long number) {
        return new LongDouble(BigDecimal.valueOf(number));
    }

    /**
     * Parses a number as C's {@code strtold} does.
     *
     * @throws CommandException if the text is not a valid number
     */
    public static LongDouble parse(byte[] text) {
        String number = new String(text, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
        if (text.length <= MAX_TEXT_LENGTH && INFINITY.matcher(number).matches()) {
            return number.startsWith("-") ? NEGATIVE_INFINITE : INFINITE;
        }
        BigDecimal exact = text.length > MAX_TEXT_LENGTH ? null : exact(number);
        if (exact == null) {
            throw notAFloat();
        }
        int digits = exact.precision() - exact.scale();
        if (exact.signum() == 0) {
            return ZERO;
        }
        if (digits > MAX_INTEGER_DIGITS || digits < -MAX_LEADING_ZEROS) {
            throw notAFloat(); // The number is out of range.
        }
        LongDouble rounded = digits < -NEGLIGIBLE_LEADING_ZEROS ? ZERO : round(exact);
        if (rounded.isInfinite()) {
            throw notAFloat();
        }
        return rounded;
    }

    /**
     * Parses a {@code double} as C's {@code strtod} does.
     *
     * @param strict whether to reject a number that is out of range; otherwise it overflows to infinity or underflows
     *     to 0
     * @return NaN if the text is not a valid number
     */
    public static double toDouble(String text, boolean strict) {
        String number = text.toLowerCase(Locale.ROOT);
        if (INFINITY.matcher(number).matches()) {
            return number.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        BigDecimal exact = exact(number);
        if (exact == null) {
            return Double.NaN;
        }
        double nearest = exact.doubleValue();
        boolean fits = !Double.isInfinite(nearest) && (nearest != 0 || exact.signum() == 0);
        return fits || !strict ? nearest : Double.NaN;
    }

    /** Whether a valid number is written in hexadecimal, which Valkey refuses as a {@code double}. */
    public static boolean isHexadecimal(ByteBuffer text) {
        int at = text.hasRemaining() && (text.get(0) == '-' || text.get(0) == '+') ? 1 : 0;
        return text.remaining() > at + 1 && text.get(at) == '0' && (text.get(at + 1) | 0x20) == 'x';
    }

    private static @Nullable BigDecimal exact(String number) {
        if (DECIMAL.matcher(number).matches()) {
            try {
                return new BigDecimal(number);
            } catch (NumberFormatException e) {
                return null; // The exponent has too many digits.
            }
        }
        Matcher parts = HEXADECIMAL.matcher(number);
        if (!parts.matches()) {
            return null;
        }
        String fraction = parts.group(3) == null ? "" : parts.group(3);
        String digits = parts.group(2) + fraction;
        int exponent = (parts.group(4) == null ? 0 : Integer.parseInt(parts.group(4))) - 4 * fraction.length();
        if (digits.isEmpty() || Math.abs(exponent) > 2 * MAX_EXPONENT) {
            return null;
        }
        return binary(new BigInteger(parts.group(1) + digits, 16), exponent);
    }

    private static BigDecimal binary(BigInteger mantissa, int exponent) {
        return exponent < 0
                ? new BigDecimal(mantissa.multiply(BigInteger.valueOf(5).pow(-exponent)), -exponent)
                : new BigDecimal(mantissa.shiftLeft(exponent));
    }

    /** Returns the sum, or throws a {@code CommandException} if the sum is infinite. */
    public LongDouble plus(LongDouble other) {
        LongDouble sum = plusOrInfinite(other);
        if (sum.isInfinite()) {
            throw new CommandException("ERR increment would produce NaN or Infinity");
        }
        return sum;
    }

    /** Returns the sum, which is infinite if it overflows or if one of the numbers is infinite. */
    public LongDouble plusOrInfinite(LongDouble other) {
        return value == null ? this : other.value == null ? other : round(value.add(other.value));
    }

    public LongDouble negate() {
        return value != null ? new LongDouble(value.negate()) : this == INFINITE ? NEGATIVE_INFINITE : INFINITE;
    }

    /** Whether this number is greater than another. */
    public boolean exceeds(LongDouble other) {
        if (value == null || other.value == null) {
            return this != other && (this == INFINITE || other == NEGATIVE_INFINITE);
        }
        return value.compareTo(other.value) > 0;
    }

    /** Converts a whole number that fits into a {@code long}. */
    public long longValueExact() {
        return Objects.requireNonNull(value).longValueExact();
    }

    public boolean isInfinite() {
        return value == null;
    }

    /**
     * Converts this number from seconds to milliseconds, rounding up. The result is negative if it overflows a
     * {@code long}.
     */
    public long secondsToMillis() {
        BigDecimal whole = value == null ? null : round(value.movePointRight(3)).value;
        if (whole == null || whole.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            return -1;
        }
        return whole.setScale(0, RoundingMode.CEILING)
                .max(BigDecimal.valueOf(-1))
                .longValueExact();
    }

    /** Rounds to the nearest number with 64 significant bits, with ties to even. */
    private static LongDouble round(BigDecimal exact) {
        if (exact.signum() == 0) {
            return ZERO;
        }
        if (exact.scale() == 0 && exact.unscaledValue().bitLength() <= PRECISION) {
            return new LongDouble(exact);
        }
        BigDecimal whole = exact.abs();
        BigInteger numerator = whole.scale() > 0 ? whole.unscaledValue() : whole.toBigIntegerExact();
        BigInteger denominator = BigInteger.TEN.pow(Math.max(0, whole.scale()));
        int exponent = numerator.bitLength() - denominator.bitLength() - PRECISION;
        BigInteger mantissa = quotient(numerator, denominator, exponent);
        if (mantissa.bitLength() > PRECISION) {
            mantissa = quotient(numerator, denominator, ++exponent);
        }
        if (mantissa.bitLength() + exponent > MAX_EXPONENT) {
            return exact.signum() < 0 ? NEGATIVE_INFINITE : INFINITE;
        }
        BigDecimal rounded = binary(mantissa, exponent);
        return new LongDouble(exact.signum() < 0 ? rounded.negate() : rounded);
    }

    /** Computes {@code numerator / denominator / 2^exponent} and rounds only once. */
    private static BigInteger quotient(BigInteger numerator, BigInteger denominator, int exponent) {
        BigDecimal over = new BigDecimal(numerator.shiftLeft(Math.max(0, -exponent)));
        BigDecimal under = new BigDecimal(denominator.shiftLeft(Math.max(0, exponent)));
        return over.divide(under, 0, RoundingMode.HALF_EVEN).toBigIntegerExact();
    }

    private static CommandException notAFloat() {
        return new CommandException("ERR value is not a valid float");
    }

    /** Formats the number with up to 17 decimals and without an exponent. */
    @Override
    public String toString() {
        return value == null
                ? "inf"
                : value.setScale(DECIMALS, RoundingMode.HALF_EVEN)
                        .stripTrailingZeros()
                        .toPlainString();
    }
}
