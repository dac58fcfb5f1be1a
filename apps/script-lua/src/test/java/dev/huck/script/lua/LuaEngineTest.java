package dev.huck.script.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits and the safety of the sandbox. The clone's tests compare ordinary behaviour with Redis. */
class LuaEngineTest extends LuaEngineTestBase {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(function() while true do end end) end",
                "while true do redis.pcall('fail') end",
                "return coroutine.resume(coroutine.create(function() while true do end end))",
                "return loadstring('while true do end')()",
                "local function f() while true do pcall(error) end end return xpcall(f, f)",
                "while true do coroutine.wrap(function() for i = 1, 400 do end end)() end",
                "local function f() return f() end return f()",
                "local s = '' while true do s = s .. 'x' redis.call('x') end"
            })
    void endlessScriptIsStoppedAtTheSameStepEachTime(String script) throws IOException {
        maxSteps = 300_000;
        assertTrue(failure(script).contains("more than 300000 steps"));
        int calls = called.size();
        called.clear();
        assertTrue(failure(script).contains("more than 300000 steps"));
        assertEquals(calls, called.size());
        assertEquals("3", run("return 3"), "the stopped script must not affect the next script");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s = 'x' while true do s = s .. s end",
                "return loadstring('local s = [[x]] while true do s = s .. s end')()",
                "local t = {} while true do t[#t + 1] = {} end",
                "local t = {} while true do t[{}] = true end",
                "local t = {} while true do t[#t + 1] = redis.call('long') end",
                "local s, t = ('x'):rep(2 ^ 20), {} for i = 1, 1e6 do t[i] = s:sub(i) end",
                "local s, t = '[' .. ('{},'):rep(1e4) .. '1]', {} while true do t[#t + 1] = cjson.decode(s) end"
            })
    @Tag("ci")
    void endlessAllocationIsStopped(String script) {
        maxMemory = 8 << 20;
        assertTrue(failure(script).contains("keeps more than 8 MB"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "local s = '' for i = 1, 30000 do s = s .. '0123456789' end return #s | 300000",
                "local t = {} for i = 1, 5e5 do t[i] = {id = i, name = 'job number ' .. i, tags = {'a', 'b'}} end"
                        + " local s = cjson.encode(t) t = nil return #s + #cjson.decode(s) | 29277791",
                "local t = {} for i = 1, 1e6 do t[i] = i end return #table.concat(t, ',') | 6888895",
                "for i = 1, 1e6 do redis.call('set', i, i) end return 1 | 1"
            })
    @Tag("long")
    void scriptThatRedisFinishesInSecondsIsNotStopped(String script, String result) throws IOException {
        assertEquals(result, run(script));
    }

    /** Lua's hash skips most bytes of a long string, so these commands would all collide if Lua joined their words. */
    @Test
    @Tag("long")
    void commandsThatDifferOnlyInTheirKeyAreAsFastAsOtherCommands() throws IOException {
        String script = "local v = ('x'):rep(%d) for i = 1, 1e5 do redis.call('set', 'k' .. i, v) end";
        long tooLongToJoin = cpuNanos(script.formatted(3000));
        long shorter = cpuNanos(script.formatted(500));
        assertTrue(shorter < 3 * tooLongToJoin, shorter + " ns against " + tooLongToJoin + " ns");
    }

    private long cpuNanos(String script) throws IOException {
        Duration start = cpuTime();
        run(script);
        return cpuTime().minus(start).toNanos();
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local function f(s) return (s:gsub('.', f)) end return f('x')",
                "local function f() return coroutine.wrap(f)() end return f()",
                "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) return t[1]",
                "local function f() return 1 + f() end return f()",
                "return (('a'):rep(9999)):find(('a?'):rep(9999))",
                "return unpack({}, 0, 2 ^ 31 - 1)",
                "cjson.decode_max_depth(1e9) return cjson.decode(('['):rep(1e5))",
                "return cmsgpack.unpack(('\\145'):rep(1e5))"
            })
    void deepRecursionFailsBeforeNativeStackOverflows(String script) {
        String failure = failure(script);
        assertTrue(failure.matches("(?s).*(stack overflow|malformed pattern|too many).*"), failure);
    }

    @Test
    void deepestNestingOfAllKindsFitsOnTheNativeStack() throws IOException {
        assertEquals(
                "1",
                run("local function leaf() cjson.encode(cjson.decode(('['):rep(1000) .. (']'):rep(1000)))"
                        + " return (('a'):rep(2000)):find(('a?'):rep(1000)) end"
                        + " local function calls(n) if n == 0 then return leaf() end"
                        + " return assert(select(2, assert(pcall(calls, n - 1)))) end"
                        + " local function f(n) if n == 0 then return calls(150) end"
                        + " return (('x'):gsub('x', function() return f(n - 1) end)) end return f(20)"));
    }

    /** Without padding, Lua writes these parameters beyond the end of a new coroutine's stack (CVE-2014-5461). */
    @Test
    void varargFunctionWithManyParametersDoesNotOverrunTheStack() throws IOException {
        StringBuilder parameters = new StringBuilder();
        for (int i = 0; i < 150; i++) {
            parameters.append('p').append(i).append(", ");
        }
        assertEquals(
                "[1, 0, 2]",
                run("local function f(" + parameters + "...) return select('#', ...) + (p149 or 0), p0 end"
                        + " for i = 1, 2000 do coroutine.wrap(f)() end"
                        + " local function g(a, b, c, ...) return select('#', ...) end"
                        + " return {select(2, f(1)), g(), g(1, 2, 3, nil, nil)}"));
    }

    @Test
    void maximumCallDepthDoesNotDependOnEarlierScripts() throws IOException {
        String depth = "local n = 0 local function f() n = n + 1 return 1 + f() end pcall(f) return n";
        String first = run(depth);
        assertEquals(first, run(depth));
        run("local function none() end local function full() if pcall(none) then full() end end full()");
        assertEquals(first, run(depth));
    }

    @Test
    void tailCallsOfTheScriptsOwnFunctionsNeedNoStack() throws IOException {
        assertEquals("0", run("local function f(n) if n == 0 then return 0 end return f(n - 1) end return f(50000)"));
    }

    @Test
    void scriptSeesNoStateOfEarlierScripts() throws IOException {
        String probe = "return {cjson.encode(1 / 3), math.random(1e9), os.clock(), tostring(rawget(string, 'x'))}";
        String first = run(probe);
        run("cjson.encode_number_precision(3) math.randomseed(1) pcall(rawset, string, 'x', 1) for i = 1, 1e5 do end");
        assertEquals(first, run(probe));
    }

    @ParameterizedTest
    @CsvSource({"0.1, 0.1", "1e15, 1000000000000000", "1e100, 1e+100", "0.30000000000000004, 0.30000000000000004"})
    void numberArgumentHasTheFewestDigitsThatIdentifyIt(double number, String text) {
        assertEquals(text, NumberFormats.argument(number));
    }

    @Test
    void fractionIsRoundedAsByExactArithmetic() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            // Every other fraction has only six bits, so that the rounding meets ties.
            double scaled = random.nextDouble(-1, 1) * Math.pow(10, random.nextInt(-1, 16));
            double number = i % 2 == 0 ? scaled : Math.rint(scaled * 64) / 64;
            BigDecimal expected;
            int digits = 15;
            do {
                expected = new BigDecimal(number).round(new MathContext(digits++, RoundingMode.HALF_EVEN));
            } while (Double.parseDouble(expected.toString()) != number);
            assertEquals(0, expected.compareTo(new BigDecimal(NumberFormats.argument(number))), "for " + number);
        }
    }

    @Test
    void recurringStringsKeepTheirBytesWhileTheyReplaceEachOtherInTheCache() throws IOException {
        String script = """
                local function work(from)
                  for i = from, from + 700 do
                    for _, key in ipairs({'k' .. i, 'Aa', 'BB', 'k\\200' .. i, 'k' .. i - 600}) do
                      for _ = 1, 5 do
                        local value = cmsgpack.unpack(cmsgpack.pack({[key] = i}))[key]
                        if value ~= i then return key end
                      end
                    end
                  end
                  return 'same'
                end
                return work(0) .. ' ' .. coroutine.wrap(work)(300)""";
        assertEquals("same same", run(script));
    }

    @Test
    void smallTableThatExpandsToHugeReplyIsRefused() {
        assertTrue(failure("local t = {('x'):rep(2 ^ 12)} t[2], t[3] = t, t return t")
                .contains("reply is longer than 64 MB"));
    }

    @Test
    void scriptCannotCatchInternalFailureOfCommand() {
        assertThrows(IllegalStateException.class, () -> run("pcall(redis.call, 'break') redis.pcall('next') return 1"));
        assertEquals(List.of("break"), called);
    }

    @Test
    void precompiledBytecodeIsRefused() {
        assertTrue(failure("\u001bLua").contains("compiled code is not accepted"));
        assertTrue(failure("return loadstring('\\27Lua')()").contains("attempt to call a nil value"));
    }
}
