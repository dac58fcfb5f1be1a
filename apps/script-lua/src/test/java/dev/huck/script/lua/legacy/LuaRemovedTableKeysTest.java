package dev.huck.script.lua.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the string keys of removed table entries, which {@code next} compares by address. */
class LuaRemovedTableKeysTest extends LegacyLuaEngineTestBase {
    /** A cached script that contains the key as a literal keeps that string alive. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "t[key()] = 1 t[key()] = nil",
                "t[key()] = nil",
                "rawset(t, key(), 1) rawset(t, key(), nil)",
                "setmetatable({}, {__newindex = t})[key()] = nil",
                "setmetatable(t, {__newindex = function() end})[key()] = 1",
                "setmetatable(t, {__mode = 'v'})[key()] = {}",
                "rawset(setmetatable(t, {__mode = 'v'}), key(), {})",
                "t[key()] = {} local meta = {} setmetatable(t, meta) meta.__mode = 'v'",
                "loadstring('local t = ... t.' .. key() .. ' = 1')(setmetatable(t, {__newindex = function() end}))",
                "t = cmsgpack.unpack('\\129\\162' .. key() .. '\\192')",
                "redis.setresp(3) t = redis.call('nulls').map"
            })
    void nextRecognizesRemovedKeyRegardlessOfEarlierScripts(String remove) throws IOException {
        String script = "local t = {} local function key() return 'k' .. 4 end"
                + " coroutine.wrap(function() " + remove + " end)()"
                + " for i = 1, 3e6 do end local others = {} for i = 1, 500 do others[i] = 'j' .. i end"
                + " return tostring((pcall(next, t, key())))";
        String first = run(script);
        run("return 'k4'");
        assertEquals(first, run(script));
    }

    @Test
    void loopThatRemovesEntriesContinuesAfterCollection() throws IOException {
        assertEquals(
                "40",
                run(
                        "local t, visits = {}, 0 for i = 1, 40 do t['k' .. i] = i end"
                                + " for k in pairs(t) do t[k] = nil visits = visits + 1 for i = 1, 1e5 do end end return visits"));
    }

    @Test
    void removedKeysCountAsRetainedUntilScriptEnds() throws IOException {
        String script = "local t = {} for i = 1, %d do t[redis.call('long')] = nil end for i = 1, 5e6 do end return 1";
        assertTrue(failure(script.formatted(300)).contains("keeps more than 256 MB"));
        assertEquals("1", run(script.formatted(10)));
    }
}
