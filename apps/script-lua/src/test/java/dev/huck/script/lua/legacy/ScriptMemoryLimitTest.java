package dev.huck.script.lua.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the garbage collector runs, and how much memory a script may retain. */
class ScriptMemoryLimitTest extends LegacyLuaEngineTestBase {
    /** Defines rows(), which allocates 300 MB, and spin(), which takes enough steps to trigger a memory check. */
    private static final String ROWS = "local function rows() local t, s = {}, ('x'):rep(2 ^ 20)"
            + " for i = 1, 300 do t[i] = {s:sub(i)} end return t end"
            + " local function spin() for i = 1, 2e6 do end end ";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local t = {} for i = 1, 50 do t['k' .. i] = i end for i = 1, 25 do t['k' .. i] = nil end"
                        + " for i = 1, 1500 do local junk = {} end"
                        + " for i = 25, 1, -1 do t['k' .. i] = i end return cjson.encode(t)",
                "local weak, turns = setmetatable({{}}, {__mode = 'v'}), 0"
                        + " while #weak > 0 do turns = turns + 1 local junk = {} end return turns"
            })
    void scriptCannotObserveGarbageOfEarlierScripts(String script) throws IOException {
        sameReplyOnAllNodes(20, script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local kept = rows() spin()",
                "local kept = coroutine.wrap(function() local t = rows() coroutine.yield() end) kept() spin()",
                "local kept = (function(t) return function() return t end end)(rows()) spin()",
                "local kept = coroutine.create(function() local t = rows() coroutine.yield() end)"
                        + " coroutine.resume(kept) spin()",
                "local kept = rows() coroutine.wrap(spin)()",
                "coroutine.wrap(function() local kept = rows() coroutine.wrap(spin)() end)()",
                "local kept = {[rows()] = true} spin()",
                "local kept = {rows(), spin()}",
                "local function f(...) arg, __varargs__ = nil spin() end f(rows())",
                "loadstring('for i = 1, 2e6 do end')(rows())",
                "local function f(...) arg[1] = nil spin() end f(rows())",
                "local function f(...) spin() return ... end f(rows())",
                "pcall(spin, rows())",
                "coroutine.wrap(spin)(rows())",
                "local kept = coroutine.create((function(t) return function() return t end end)(rows())) spin()",
                "coroutine.wrap(function() local t = rows() redis.call('x') coroutine.yield() end)() spin()"
            })
    void scriptThatRetainsTooMuchMemoryIsStopped(String keep) throws IOException {
        String failure = failure(ROWS + keep);
        assertTrue(failure.contains("keeps more than 256 MB"), failure);
        assertEquals("3", run("return 3"));
    }

    /**
     * Storing an entry takes three steps here, and its slot stays allocated after the collector has removed it: 480 MB
     * in all.
     */
    @Test
    void slotsEmptiedInWeakTablesAreCharged() {
        String fill =
                IntStream.range(0, 256).mapToObj(i -> " t.k" + i + " = junk").collect(Collectors.joining());
        String failure = failure("local kept, weak = {}, {__mode = 'v'} for i = 1, 47000 do"
                + " local t, junk = setmetatable({}, weak), {}" + fill + " kept[i] = t end");
        assertTrue(failure.contains("too many steps"), failure);
    }

    @Test
    void garbageDoesNotCountAsRetainedMemory() throws IOException {
        assertEquals("1", run(ROWS + "rows() spin() return 1"));
    }

    @Test
    void cjsonOptionsRetainNoMemory() throws IOException {
        assertEquals("1", run("for i = 1, 1e6 do cjson.encode_keep_buffer(true) end return 1"));
        assertTrue(failure("cjson.encode_keep_buffer({})").contains("an option can't be a table"));
    }

    /**
     * Each statement creates the given kilobytes of garbage in a few Lua instructions. A weak table shows when the
     * collector has run.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "112 | local junk = {unpack(list)}",
                "112 | local junk = {text:byte(1, 7000)}",
                "112 | local junk = {...}",
                "112 | pcall(room)",
                "1000 | text:match('(.*)', turns)",
                "1000 | problem = select(2, pcall(function() error(problem) end))",
                "4000 | text:upper()",
                "4000 | ('x'):rep(2 ^ 20)",
                "1000 | redis.call('long')"
            })
    void collectorRunsAtSameStepHoweverFastGarbageIsCreated(int kilobytes, String garbage) throws IOException {
        String turns = sameReplyOnAllNodes(
                3,
                "local text = ('x'):rep(2 ^ 20) local list, problem = {text:byte(1, 7000)}, text"
                        + " local function room() return {error()" + ", 1".repeat(7000) + "} end"
                        + " return (function(...) local weak, turns = setmetatable({{}}, {__mode = 'v'}), 0"
                        + " while weak[1] do turns = turns + 1 " + garbage + " end return turns end)(unpack(list))");
        assertTrue(Integer.parseInt(turns) * kilobytes < 100_000, turns);
    }

    /** Long strings have a separate limit on their total size, so they do not bring the next collection forward. */
    @Test
    void collectorNeverStartsAutomatically() throws IOException {
        assertEquals(
                "1",
                run("local weak, s = setmetatable({{}}, {__mode = 'v'}), ('x'):rep(2 ^ 20)"
                        + " for i = 1, 400 do local junk = s:sub(i) end return #weak"));
    }
}
