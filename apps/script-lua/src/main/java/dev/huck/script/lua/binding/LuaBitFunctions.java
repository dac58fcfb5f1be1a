package dev.huck.script.lua.binding;

import java.util.Map;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;

/**
 * The 32-bit operations of Redis's {@code bit} library, which Lua 5.1 lacks. The caller has checked that the arguments
 * are numbers.
 */
public final class LuaBitFunctions {
    /** Adding this constant to a double rounds it to an integer, half to even. */
    private static final double ROUNDING = 0x1.8p52;

    public static final Map<String, LuaCallback> FUNCTIONS = Map.ofEntries(
            Map.entry("tobit", unary(value -> value)),
            Map.entry("bnot", unary(value -> ~value)),
            Map.entry("bswap", unary(Integer::reverseBytes)),
            Map.entry("band", folded((a, b) -> a & b)),
            Map.entry("bor", folded((a, b) -> a | b)),
            Map.entry("bxor", folded((a, b) -> a ^ b)),
            Map.entry("lshift", folded((value, by) -> value << by)),
            Map.entry("rshift", folded((value, by) -> value >>> by)),
            Map.entry("arshift", folded((value, by) -> value >> by)),
            Map.entry("rol", folded(Integer::rotateLeft)),
            Map.entry("ror", folded(Integer::rotateRight)),
            Map.entry("tohex", LuaBitFunctions::toHex));

    private LuaBitFunctions() {}

    private static int argument(LuaStack stack, int index) {
        return (int) Double.doubleToLongBits(stack.number(index) + ROUNDING); // Every NaN converts to 0.
    }

    private static int reply(LuaStack stack, int value) {
        stack.lua.lua_pushnumber(stack.state, value);
        return 1;
    }

    private static LuaCallback unary(IntUnaryOperator operator) {
        return stack -> reply(stack, operator.applyAsInt(argument(stack, 1)));
    }

    private static LuaCallback folded(IntBinaryOperator operator) {
        return stack -> {
            int value = argument(stack, 1);
            for (int i = 2; i <= stack.top(); i++) {
                value = operator.applyAsInt(value, argument(stack, i));
            }
            return reply(stack, value);
        };
    }

    /**
     * Formats a number in hexadecimal. The second argument is the number of digits; a negative one selects upper case.
     */
    private static int toHex(LuaStack stack) {
        int digits = stack.top() < 2 ? 8 : argument(stack, 2);
        int shown = (int) Math.min(8, Math.abs((long) digits));
        String all = String.format(digits < 0 ? "%08X" : "%08x", argument(stack, 1));
        stack.push(all.substring(8 - shown));
        return 1;
    }
}
