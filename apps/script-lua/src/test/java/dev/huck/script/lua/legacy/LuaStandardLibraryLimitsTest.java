package dev.huck.script.lua.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests Lua's library functions with long or unusual arguments. The clone's tests compare ordinary results with Redis.
 */
class LuaStandardLibraryLimitsTest extends LegacyLuaEngineTestBase {
    /**
     * A weak table is emptied by the collection after a million steps, which shows the step count. Each of these calls
     * costs thousands of steps.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "table.sort(list)",
                "table.sort(rows, rawequal)",
                "table.sort(texts)",
                "table.maxn(list)",
                "table.insert(list, 1, 0) list[#list] = nil",
                "table.remove(list, 1) list[#list + 1] = 0",
                "table.insert({}, -7000, 0)",
                "tonumber(text)",
                "redis.sha1hex(text)",
                "string.format('%d', text)"
            })
    void expensiveLibraryCallsAreChargedAsSteps(String work) throws IOException {
        String turns = run("local text = ('0'):rep(10000) local texts = {text, text .. 1, text .. 2}"
                + " local list = {text:byte(1, 7000)} local rows = {} for i = 1, 1000 do rows[i] = i end"
                + " local weak, turns = setmetatable({{}}, {__mode = 'v'}), 0"
                + " while #weak > 0 and turns < 1000 do turns = turns + 1 " + work + " end return turns");
        assertTrue(Integer.parseInt(turns) < 1000, turns);
    }

    /** N is the NaN that 0 / 0 gives on ARM, so that the test also fails on x86-64 if the sign of NaN is visible. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "N .. ''",
                "'' .. '' .. N .. ''",
                "table.concat({N})",
                "table.concat({'', ''}, N)",
                "string.format('%s', N)",
                "string.format('%.1f', N)",
                "string.format('%G', N):lower()",
                "string.sub(N, 1)",
                "string.rep(N, 1)",
                "string.lower(N)",
                "string.match(N, '.*')",
                "(string.gsub('x', 'x', N))",
                "(string.gsub('x', 'x', {x = N}))",
                "struct.pack('c0', N)",
                "select(2, pcall(error, N))",
                "select(2, pcall(assert, false, N))",
                "select(2, loadstring('?', N)):match('\"(.-)\"')",
                "select(2, loadstring(N)):match('\"(.-)\"')",
                "select(2, pcall(function() return _G[N] end)):match(\"'(.*)'\")",
                "select(2, pcall(cmsgpack.unpack_limit, '', -1, N)):match('of (%S+)')"
            })
    void nanIsFormattedTheSameOnEveryProcessor(String text) throws IOException {
        assertEquals("-nan", run("local N = math.abs(0 / 0) return " + text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "('abc'):sub(1, math.huge) .. '.' | .",
                "('abc'):sub(1e30) | abc",
                "('abc'):find('a', math.huge) | 1",
                "(('abc'):gsub('.', 'x', math.huge)) | abc",
                "('a'):rep(2 ^ 32 + 2) | aa",
                "(''):rep(2 ^ 31 - 1) .. '.' | .",
                "string.format('%d', 1e30) | -9223372036854775808",
                "string.format('%x %X', -1, 1e30) | ffffffffffffffff 0",
                "string.format('%#020x', -2) | 0x00fffffffffffffffe",
                "select(2 ^ 32 + 2, 'a', 'b') | b",
                "math.ldexp(3, 1e30) | 3",
                "(ipairs({})({'a'}, 1e30)) | 1",
                "bit.tobit(tonumber('nan(5)')) | 0",
                "bit.tohex(255, -2 ^ 31) | 000000FF",
                "redis.sha1hex({}) | da39a3ee5e6b4b0d3255bfef95601890afd80709"
            })
    void outOfRangeArgumentsBehaveAsOnX86(String expression, String expected) throws IOException {
        assertEquals(expected, run("return " + expression));
    }

    @Test
    void loadstringIsChargedByLengthOfCompiledCode() throws IOException {
        String turns = run("local weak, turns = setmetatable({{}}, {__mode = 'v'}), 0 while weak[1] do"
                + " turns = turns + 1 loadstring('local a return a' .. ('%a'):rep(500)) end return turns");
        assertTrue(Integer.parseInt(turns) < 200, turns);
    }

    @Test
    void unpackRangeIsCheckedAfterIntegerConversion() {
        assertTrue(failure("return unpack({}, 2 ^ 32, 2 ^ 31 - 1)").contains("too many results"));
    }

    @Test
    void oversizedCommandIsRefused() {
        assertTrue(failure("local s, t = ('x'):rep(2 ^ 20), {} for i = 1, 5000 do t[i] = s end redis.call(unpack(t))")
                .contains("longer than 512 MB"));
    }

    @Test
    void longErrorMessageIsTruncated() {
        for (String error : new String[] {"('x'):rep(2 ^ 20)", "{err = ('x'):rep(2 ^ 20)}"}) {
            int length = failure("error(" + error + ")").length();
            assertTrue(length > 65_000 && length < 66_000, () -> length + " characters");
        }
    }
}
