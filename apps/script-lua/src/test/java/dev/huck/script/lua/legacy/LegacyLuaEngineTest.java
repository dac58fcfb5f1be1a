package dev.huck.script.lua.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import dev.huck.script.lua.LuaEngineProvider;
import dev.huck.script.lua.TextRecordingReply;
import dev.huck.script.lua.binding.NativeLuaLoader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import party.iroiro.luajava.Lua;

/**
 * Tests the sandbox's restrictions, and that a script behaves the same on every node. The clone's tests compare
 * ordinary behaviour with Redis.
 */
class LegacyLuaEngineTest extends LegacyLuaEngineTestBase {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(function() while true do end end) end",
                "while true do redis.pcall('fail') end",
                "return coroutine.resume(coroutine.create(function() while true do end end))",
                "return loadstring('while true do end')()",
                "local function f() while true do pcall(error) end end return xpcall(f, f)",
                "while true do coroutine.wrap(function() for i = 1, 900 do end end)() end",
                "local function spin() while true do end end"
                        + " local function f() pcall(f) while true do pcall(spin) end end f()"
            })
    void endlessScriptIsStoppedAtTheSameStepEachTime(String script) throws IOException {
        assertTrue(failure(script).contains("too many steps"));
        int calls = called.size();
        called.clear();
        assertTrue(failure(script).contains("too many steps"));
        assertEquals(calls, called.size());
        assertEquals("3", run("return 3"), "the stopped script must not affect the next script");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s = 'x' while true do s = s .. s end",
                "local s = 'x' while true do s = s .. s .. s .. s .. s .. s .. s .. s .. s .. s .. s end",
                "return loadstring('local s = [[x]] while true do s = s .. s end')()",
                "return ('x'):rep(2 ^ 30)",
                "local s, t = ('x'):rep(2 ^ 24), {} for i = 1, 10000 do t[i] = s:sub(i) end",
                "local s, t = ('x'):rep(2 ^ 20), {} for i = 1, 1000 do t[i] = s end return table.concat(t)",
                "return ('x'):rep(2 ^ 20):gsub('x', ('y'):rep(1000))",
                "local s, t = ('x'):rep(2 ^ 20), {} for i = 1, 40 do t[i] = s end return cmsgpack.pack(t)",
                "return string.format('%s%s%s', ('x'):rep(2 ^ 24), ('x'):rep(2 ^ 24), 'x')"
            })
    void scriptThatBuildsHugeStringsIsStopped(String script) {
        String failure = failure(script);
        assertTrue(failure.contains("a string of more than") || failure.contains("too much memory"), failure);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local function f(s) return (s:gsub('.', f)) end return f('x')",
                "local function f() return coroutine.wrap(f)() end return f()",
                "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) return t[1]",
                "local function f() return 1 + f() end return f()",
                "return (('a'):rep(9999)):find(('a?'):rep(9999))",
                "return unpack({}, 0, 2 ^ 31 - 1)"
            })
    void deepRecursionFailsBeforeNativeStackOverflows(String script) {
        String failure = failure(script);
        assertTrue(failure.matches("(?s).*(stack overflow|malformed pattern|too many results).*"), failure);
    }

    @Test
    void maximumCallDepthDoesNotDependOnEarlierScripts() throws IOException {
        String depth = "local n = 0 local function f() n = n + 1 return 1 + f() end pcall(f) return n";
        String first = run(depth);
        assertEquals(first, run(depth));
        for (int i = 0; i < 8; i++) {
            run("for i = 1, 2e6 do end"); // This script runs long enough to trigger a garbage collection.
            assertEquals(first, run(depth));
        }
        run("local function none() end local function full() if pcall(none) then full() end end full()");
        assertEquals(first, run(depth));
    }

    /**
     * At one of these depths the stack is large enough for the garbage collector, but not for the code that follows it.
     */
    @Test
    void maximumCallDepthIsUnchangedByCollectionOnFullStack() throws IOException {
        String depth = "local n = 0 local function f() n = n + 1 f() end pcall(f) return n";
        String first = run(depth);
        for (int calls = 19_986; calls < 19_994; calls++) {
            run("coroutine.wrap(function() local function over() over() end pcall(over) local n = " + calls
                    + " local function spin() for i = 1, 3e6 do end end"
                    + " local function work() for i = 1, 7 do pcall(spin) end end"
                    + " local function f() n = n - 1 if n > 0 then f() else pcall(work) end end f() end)()");
            assertEquals(first, run(depth));
        }
    }

    @Test
    void commandOnFullStackReturnsCorrectReplyOrFails() throws IOException {
        assertEquals(
                "1048576",
                run("local function deep() local ok, reply = pcall(deep) return ok and reply or redis.call('long') end"
                        + " return #deep()"));
    }

    @Test
    void scriptSeesNoStateOfEarlierScripts() throws IOException {
        String probe = "return {#string, #_G, cjson.encode(1 / 3), redis.call('x') == 1 and {} or 1, math.random(1e9)}";
        String first = run(probe);
        called.clear();
        for (String script : List.of(
                "x = 1",
                "string.x = 1",
                "rawset(string, 'x', 1)",
                "table.insert(string, 1)",
                "table.insert(_G, 1)",
                "getmetatable('').__index = nil",
                "setmetatable(_G, nil)",
                "cjson.encode_number_precision(3) cjson.encode_number_precision(4)",
                "redis.setresp(3)",
                "math.randomseed(1)")) {
            try {
                run(script);
            } catch (CommandException e) {
                // The test also passes if the Lua engine refuses the script's change.
            }
        }
        called.clear();
        assertEquals(first, run(probe));
    }

    /** The script tries to mark every table that it can reach, and returns how many were already marked. */
    @Test
    void scriptCannotModifySharedTables() throws IOException {
        String script = """
                local seen, marked = {}, 0
                local function visit(...)
                  for _, t in pairs({...}) do
                    if type(t) == 'table' and not seen[t] then
                      seen[t] = true
                      marked = marked + (rawget(t, 'mark') and 1 or 0) + (pcall(pairs({}), t, 'tried') and 1 or 0)
                      visit(getmetatable(t), select(2, pairs(t)), select(2, ipairs(t)))
                      for key, value in pairs(t) do visit(key, value, rawget(t, key)) end
                      pcall(rawset, t, 'mark', true)
                      pcall(function() t.tried = true end)
                    end
                  end
                end
                visit(_G, getmetatable(''), cjson.new())
                return marked""";
        assertEquals("0", run(script));
        assertEquals("0", run(script));
    }

    @Test
    void functionsThatAreTooLargeForTheSandboxAreRefused() throws IOException {
        String registers = "local k = 1 return {select(1" + ", k".repeat(242) + ", k ^ k)}";
        assertTrue(failure(registers).contains("function or expression too complex"));
        assertEquals("function or expression too complex", run("return (select(2, loadstring('" + registers + "')))"));
        assertTrue(failure("local t, k = {}, 1 if k then " + "t[k] = k ".repeat(10_000) + "end")
                .contains("control structure too long"));
        assertTrue(failure("local a = 1 return a" + " % a".repeat(300_000)).contains("function too long"));
    }

    /** Each function takes several hundred bytes after instrumentation. */
    @Test
    void scriptWithTooMuchCodeIsRefused() throws IOException {
        try (Lua lua = NativeLuaLoader.open()) {
            lua.load("local f " + "f = function() end ".repeat(3_000));
            ByteBuffer dump = Objects.requireNonNull(lua.dump());
            assertTrue(LuaBytecodeRewriter.prepare(dump.duplicate(), 2 << 20).remaining() > 1 << 20);
            assertEquals(
                    "script too long: more than 1 MB of code",
                    assertThrows(
                                    LuaFunctionInstrumenter.CodeTooLargeException.class,
                                    () -> LuaBytecodeRewriter.prepare(dump, 1 << 20))
                            .getMessage());
        }
    }

    @Test
    void coroutineErrorNamesItsLineInTheScript() throws IOException {
        assertEquals(
                "user_script:2: bad argument #1 to 'select' (index out of range)",
                run("return (select(2, coroutine.resume(coroutine.create(function()\n select(0) end))))"));
    }

    @Test
    void errorForAMissingGlobalShowsNoAddress() {
        String failure = failure("return _G[{}]");
        assertTrue(failure.contains("'table: 0x000000000000'"), failure);
        Script library = new Script("library", "local _ = redis[{}]".getBytes(StandardCharsets.UTF_8));
        failure = assertThrows(CommandException.class, () -> engine.functions(library))
                .getMessage();
        assertTrue(failure.contains("'table: 0x000000000000'"), failure);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "error, 'x' | x",
                "error, 'x', 2 | user_script:1: x",
                "assert, false, 'x' | x",
                "function() error('x') end | user_script:1: x",
                "function() error('x', 2) end, 1 | x",
                "function() error('x', 3) end, 1 | user_script:1: x",
                "unpack, {}, 1, 1e6 | too many results to unpack",
                "nil, 1 | attempt to call a nil value"
            })
    void pcallDoesNotAppearAsErrorLocation(String arguments, String message) throws IOException {
        assertEquals(message, run("return (select(2, pcall(" + arguments + ")))"));
    }

    @Test
    void smallTableThatExpandsToHugeReplyIsRefused() {
        assertTrue(failure("local t = {} t[1], t[2] = t, t return t").contains("too many steps"));
        assertTrue(failure("local t, s = {}, ('x'):rep(2 ^ 20) for i = 1, 600 do t[i] = {map = {a = s}} end return t")
                .contains("longer than 512 MB"));
        assertTrue(failure(
                        "local t, s = {}, ('x'):rep(2 ^ 20) for i = 1, 600 do t[i] = {verbatim_string = {string = s}} end"
                                + " for i = 1, 998 do t = {t} end return t")
                .contains("longer than 512 MB"));
    }

    @Test
    void largeTableConstructorKeepsAllElements() throws IOException {
        assertEquals("30000", run("local x = 1 return #{" + "x .. x, ".repeat(30_000) + "}"));
    }

    @Test
    void tostringIgnoresTheMetatableFieldOfProtectedMetatable() throws IOException {
        assertEquals(
                "table: 0x000000000000", run("return tostring(setmetatable({}, {__metatable = {__tostring = true}}))"));
        assertEquals(
                "mine",
                run("return tostring(setmetatable({}, {__metatable = 1, __tostring = function() return 'mine' end}))"));
    }

    @Test
    void scriptCannotDistinguishNodes() throws IOException {
        String script = "local t = {} return {tostring(t), tostring(pcall), tostring(coroutine.create(pcall)),"
                + " tostring(0 / 0), tostring(-(0 / 0)), collectgarbage('count'), math.random(1000000)}";
        String first = run(script);
        try (ScriptEngine other = new LuaEngineProvider().open()) {
            TextRecordingReply reply = new TextRecordingReply();
            run("local t = {} for i = 1, 1e5 do t[i] = {} end");
            other.run(new Script("other", script.getBytes(StandardCharsets.UTF_8)), new FakeScriptRun(), reply);
            assertEquals(first, reply.text());
        }
    }

    @Test
    void scriptCannotCatchInternalFailureOfCommand() {
        assertThrows(IllegalStateException.class, () -> run("pcall(redis.call, 'break') redis.pcall('next') return 1"));
        assertEquals(List.of("break"), called);
    }

    @Test
    void binaryArgumentsReachScriptUnchanged() throws IOException {
        assertEquals(
                "[3, 0, 255, 120, \0\u00ffx]",
                run("return {#ARGV[1], ARGV[1]:byte(1), ARGV[1]:byte(2), ARGV[1]:byte(3), ARGV[1]}"));
    }

    @Test
    void precompiledBytecodeIsRefused() {
        assertTrue(failure("\u001bLua").contains("compiled code is not accepted"));
        assertTrue(failure("return loadstring('\\27Lua')()").contains("attempt to call a nil value"));
    }
}
