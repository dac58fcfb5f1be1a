package dev.huck.script.lua;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.script.lua.binding.NativeLuaLoader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;
import party.iroiro.luajava.Lua;

/**
 * Tests that arithmetic has the results that Java defines, not those of the platform's C library. The clone's tests
 * compare ordinary results with Redis.
 */
class StrictMathFunctionsTest extends LuaEngineTestBase {
    /**
     * Lua expressions in x, with their expected results. For some arguments the platform's C library differs in the
     * last bit.
     */
    private static final Map<String, DoubleUnaryOperator> FUNCTIONS = Map.ofEntries(
            Map.entry("math.acos(x)", StrictMath::acos),
            Map.entry("math.asin(x)", StrictMath::asin),
            Map.entry("math.atan(x)", StrictMath::atan),
            Map.entry("math.atan2(x, 0.3)", x -> StrictMath.atan2(x, 0.3)),
            Map.entry("math.cos(x)", StrictMath::cos),
            Map.entry("math.cosh(x)", StrictMath::cosh),
            Map.entry("math.exp(x)", StrictMath::exp),
            Map.entry("math.log(x)", StrictMath::log),
            Map.entry("math.log10(x)", StrictMath::log10),
            Map.entry("math.pow(x, 0.3)", x -> StrictMath.pow(x, 0.3)),
            Map.entry("math.sin(x)", StrictMath::sin),
            Map.entry("math.sinh(x)", StrictMath::sinh),
            Map.entry("math.tan(x)", StrictMath::tan),
            Map.entry("math.tanh(x)", StrictMath::tanh),
            Map.entry("x ^ 0.3", x -> StrictMath.pow(x, 0.3)),
            Map.entry("'x' ^ '0.3'", x -> StrictMath.pow(x, 0.3)),
            Map.entry("(x) ^ -(1 / 3) + 1", x -> StrictMath.pow(x, -1.0 / 3) + 1),
            Map.entry("loadstring('return x ^ 0.3')()", x -> StrictMath.pow(x, 0.3)),
            Map.entry("tonumber(x) ^ 0.3", x -> StrictMath.pow(x, 0.3)),
            Map.entry("x % 0.001", x -> x - Math.floor(x / 0.001) * 0.001));

    @Test
    void resultsMatchStrictMathEvenForConstantOperands() {
        double[] arguments = new SplittableRandom(1).doubles(400, 0.01, 1).toArray();
        assertAll(FUNCTIONS.entrySet().stream().map(function -> () -> {
            StringJoiner checks = new StringJoiner(" ", "local wrong = 0 ", " return wrong");
            for (double x : arguments) {
                checks.add("if " + function.getKey().replaceAll("\\bx\\b", "" + x) + " ~= "
                        + function.getValue().applyAsDouble(x) + " then wrong = wrong + 1 end");
            }
            assertEquals("0", run(checks.toString()), function.getKey());
        }));
    }

    @Test
    void powersOfTenEqualTheirLiterals() throws IOException {
        assertEquals(
                "[]",
                run("local wrong = {} for n = -323, 308 do"
                        + " if 10 ^ n ~= tonumber('1e' .. n) then wrong[#wrong + 1] = n end end return wrong"));
    }

    @Test
    void operatorsInStringsAndCommentsAreNotRewritten() throws IOException {
        assertEquals(
                "[^'%, \\, 8, ^\"%, ^]]%, 1, ^, 4]",
                run(
                        "return {'^\\'%', '\\\\', 2^3, \"^\\\"%\", [=[^]]%]=], -- it's\n 7%3, --[[ \" ]] '^', --[= '\r 2^2}"));
    }

    /** Random expressions, valid or not, give the same value or error as in a plain Lua that does not rewrite them. */
    @Test
    void rewrittenExpressionsBehaveAsInPlainLua() throws IOException {
        List<String> operands = List.of(
                "2",
                "3",
                "x",
                "none",
                "t[x]",
                "-2",
                "(2",
                "3)",
                "'4'",
                "'^'",
                "\"%\\\"\"",
                "[[^]]",
                "[=[]]%]=]",
                "#'^%'",
                "'",
                "[[");
        List<String> operators = List.of(
                "^",
                "^",
                "%",
                "%",
                " .. ",
                "*",
                "- ",
                " or ",
                " and ",
                "--'^\n^",
                "--[[%\n']]%",
                "--[=\r+",
                "]]",
                "'",
                "^^");
        SplittableRandom random = new SplittableRandom(1);
        int values = 0;
        try (Lua lua = NativeLuaLoader.open()) {
            for (int i = 0; i < 2_000; i++) {
                StringBuilder source = new StringBuilder("local x, t, none = 2, {1, 5} return 3");
                for (int parts = random.nextInt(1, 4); parts > 0; parts--) {
                    source.append(operators.get(random.nextInt(operators.size())));
                    source.append(operands.get(random.nextInt(operands.size())));
                }
                String script = "local f, problem = loadstring([===[" + source
                        + " ]===], '=f') if not f then return problem end"
                        + " local ok, value = pcall(f) return (ok and '=' or '') .. tostring(value ~= value or value)";
                lua.run(script);
                String expected = lua.toString(-1);
                lua.setTop(0);
                assertEquals(expected, run(script), script);
                values += expected.startsWith("=") ? 1 : 0;
            }
        }
        assertTrue(values > 300, "" + values);
    }
}
