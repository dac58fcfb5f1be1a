package dev.huck.script.lua.binding;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/**
 * The functions of Lua's {@code math} whose last bit depends on the platform's C library. Java's {@code StrictMath}
 * defines every bit. The caller has checked that the arguments are numbers.
 */
public final class StrictMathFunctions {
    /** Enough digits to round to the nearest double afterwards. */
    private static final MathContext PRECISE = new MathContext(40);

    private static final int MAX_EXACT_EXPONENT = 1_100;

    public static final Map<String, LuaCallback> FUNCTIONS = Map.ofEntries(
            Map.entry("acos", unary(StrictMath::acos)),
            Map.entry("asin", unary(StrictMath::asin)),
            Map.entry("atan", unary(StrictMath::atan)),
            Map.entry("atan2", binary(StrictMath::atan2)),
            Map.entry("cos", unary(StrictMath::cos)),
            Map.entry("cosh", unary(StrictMath::cosh)),
            // Scripts obtain e as exp(1), for which StrictMath is off by one bit.
            Map.entry("exp", unary(value -> value == 1 ? Math.E : StrictMath.exp(value))),
            Map.entry("log", unary(StrictMath::log)),
            Map.entry("log10", unary(StrictMath::log10)),
            Map.entry("pow", binary(StrictMathFunctions::power)),
            Map.entry("sin", unary(StrictMath::sin)),
            Map.entry("sinh", unary(StrictMath::sinh)),
            Map.entry("tan", unary(StrictMath::tan)),
            Map.entry("tanh", unary(StrictMath::tanh)));

    private StrictMathFunctions() {}

    /**
     * Computes a power. With an integer exponent the result is the nearest double, as it nearly always is in Redis;
     * StrictMath is off even for 10 ^ -5.
     */
    private static double power(double base, double exponent) {
        if (base == 1 || (base == -1 && Double.isInfinite(exponent))) {
            return 1; // C's pow function defines the result as 1 in these cases.
        }
        double result = StrictMath.pow(base, exponent);
        boolean isExact =
                base == 2 || exponent == 2 || (base == Math.rint(base) && exponent >= 0 && Math.abs(result) < 0x1p53);
        if (isExact
                || result == 0
                || !Double.isFinite(result)
                || !Double.isFinite(base)
                || exponent != Math.rint(exponent)
                || Math.abs(exponent) > MAX_EXACT_EXPONENT) {
            return result;
        }
        return Double.parseDouble(
                new BigDecimal(base, PRECISE).pow((int) exponent, PRECISE).toString());
    }

    private static LuaCallback unary(DoubleUnaryOperator operator) {
        return stack -> reply(stack, operator.applyAsDouble(stack.number(1)));
    }

    private static LuaCallback binary(DoubleBinaryOperator operator) {
        return stack -> reply(stack, operator.applyAsDouble(stack.number(1), stack.number(2)));
    }

    /** Pushes a result, with a fixed sign for NaN, because Java leaves that sign unspecified and Lua prints it. */
    private static int reply(LuaStack stack, double value) {
        stack.lua.lua_pushnumber(stack.state, Double.isNaN(value) ? Double.longBitsToDouble(-1L << 51) : value);
        return 1;
    }
}
