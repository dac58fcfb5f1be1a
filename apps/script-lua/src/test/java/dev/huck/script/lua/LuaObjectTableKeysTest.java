package dev.huck.script.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.redis.ScriptEngine.Script;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that tables, functions and coroutines behave deterministically as table keys. The clone's tests compare their
 * behaviour with Redis.
 */
class LuaObjectTableKeysTest extends LuaEngineTestBase {
    /**
     * Returns a script that fills a table with 30 object keys and 30 string keys, using the given statement to store
     * each object key.
     */
    private static String filled(String store) {
        return "local t, keys = {}, {} for i = 1, 30 do"
                + " local k = i % 3 == 0 and {i} or i % 3 == 1 and function() return i end or coroutine.create(pcall)"
                + " keys[i] = k " + store + " t['k' .. i] = -i end ";
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "t[k] = i",
                "rawset(t, k, i)",
                "setmetatable({}, {__newindex = t})[k] = i",
                "loadstring('local t, k, i = ... t[k] = i')(t, k, i)"
            })
    void objectKeysAreIteratedInSameOrderOnEveryNode(String store) throws IOException {
        String order = sameReplyOnAllNodes(
                8,
                filled(store) + "local order = {} for k, v in pairs(t) do"
                        + " assert(k == (keys[v] or 'k' .. -v)) order[#order + 1] = v end return order");
        assertEquals(60, order.split(",").length);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local order = {} for k, v in next, t do order[#order + 1] = v end return order",
                "local order = {} pcall(function() for k, v in next, t do order[#order + 1] = v end end) return order",
                "local order = {} table.foreach(t, function(k, v) order[#order + 1] = v end) return order",
                "return cmsgpack.pack(t)",
                "return cmsgpack.pack(cmsgpack.unpack('\\132\\145\\1\\1\\145\\2\\2\\145\\3\\3\\145\\4\\4'))",
                "return {pcall(cjson.encode, t)}",
                "return {map = t}",
                "return {set = t}",
                "redis.setresp(3) return redis.call('flags')",
                "for i = 1, 30 do t[keys[i]] = nil end return cjson.encode(t)"
            })
    void noResultDependsOnAddressesOfObjectKeys(String script) throws IOException {
        String reply = sameReplyOnAllNodes(8, filled("t[k] = i") + script);
        assertTrue(!reply.startsWith("-"), reply);
    }

    /** Whether a key finds a free hash slot decides when Lua moves a table's integer keys into its array part. */
    @Test
    void objectKeysDoNotAffectLengthOfTableWithGaps() throws IOException {
        sameReplyOnAllNodes(
                8,
                "local lengths = {} for i = 1, 200 do local t, k = {a = 1, [2] = 1, [3] = 1, [4] = 1}, {}"
                        + " t.a = nil t[k] = 1 t[k] = nil lengths[i] = #t end return table.concat(lengths)");
    }

    @Test
    void replyContainsOriginalKeysInsteadOfHandles() throws IOException {
        assertEquals("[[1, 2], 3]", run("return {map = {[{1, 2}] = 3}}"));
    }

    @Test
    void loadingLibrariesDoesNotChangeOrderOfGlobals() throws IOException {
        String names = "local names = {} for name in pairs(_G) do names[#names + 1] = name end return names";
        String first = run(names);
        for (int i = 0; i < 20; i++) {
            engine.functions(new Script("spin", "for i = 1, 1.1e6 do end".getBytes(StandardCharsets.UTF_8)));
            assertEquals(first, run(names));
        }
    }
}
