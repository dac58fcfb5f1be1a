package dev.huck.script.lua.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a Lua instruction that takes much time or memory is charged as many steps. */
class LuaStepAccountingTest extends LegacyLuaEngineTestBase {
    private static final String LONG = "local text = ('0'):rep(40000) .. 1 local other = text .. 0";
    private static final String EMPTIED = "local t = {} for i = 1, 10000 do t[i] = i end";

    /**
     * Returns how often the work runs within the first million steps, which end when the collector empties a weak
     * table.
     */
    private int iterationsUntilCollection(String before, String work, int maxIterations) throws IOException {
        return Integer.parseInt(
                run(before + " local weak, turns = setmetatable({{}}, {__mode = 'v'}), 0" + " for i = 1, "
                        + maxIterations + " do if #weak == 0 then break end turns = i " + work + " end return turns"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local _ = text < other",
                "local _ = text >= other",
                "local _ = 'LONG' <= text",
                "local _ = 'LONG' < 'LONG'",
                "local _ = text + 1",
                "local _ = 1 - text",
                "local _ = i * 'LONG'",
                "local _ = i / text",
                "local _ = i % text",
                "local _ = text ^ 1",
                "local _ = -text",
                "for j = text, 0 do end",
                "for j = 2, text do end",
                "for j = 2, 1, text do end",
                "math.floor(text)",
                "math.max(1, 2, text)",
                "math.sin(text)",
                "math.ldexp(1, text)",
                "math.randomseed(text)",
                "bit.bor(1, text)",
                "struct.pack('b', text)",
                "struct.unpack('b', 'x', text)",
                "select(text, 1)",
                "pcall(error, 'x', text)",
                "ipairs({})({}, text)",
                "pcall(table.sort, {text, text, other, 1, other})",
                "pcall(function() return nil .. text .. i end)",
                "pcall(table.concat, {text, i, {}})",
                "pcall(string.format, 'LONG%d')",
                "pcall(struct.unpack, 's', text)",
                "pcall(struct.size, 'cLONG')",
                "pcall(cjson.encode, {text, type})",
                "redis.log(redis.LOG_DEBUG, text)",
                "cjson.decode(text)"
            })
    void readingLongStringIsCharged(String work) throws IOException {
        int iterations = iterationsUntilCollection(LONG, work.replace("LONG", "0".repeat(40_000)), 200);
        assertTrue(iterations < 200, "" + iterations);
    }

    /** Lua interns all strings, so it tests equality and looks up keys by address. */
    @ParameterizedTest
    @ValueSource(strings = {"local _ = text == other", "local _ = ({[text] = 1})[other]", "local _ = text < 'a'"})
    void operationThatDoesNotReadLongStringIsNotCharged(String work) throws IOException {
        assertEquals(1000, iterationsUntilCollection(LONG, work, 1000));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "t[i] = nil          | next(t)",
                "local v t[i] = v    | next(t)",
                "rawset(t, i, nil)   | next(t)",
                "table.remove(t)     | next(t)",
                "t[i + 1] = nil      | next(t, 1)",
                "t[i] = nil          | for _ in pairs(t) do end",
                "t[i] = nil          | pairs(t)(t)",
                "t[i] = nil          | table.maxn(t)",
                "t[i] = nil          | cjson.encode(t)",
                "t[i] = nil          | cmsgpack.pack(t)"
            })
    void iteratingOverRemovedEntriesIsCharged(String remove, String work) throws IOException {
        int iterations = iterationsUntilCollection(EMPTIED + " for i = 1, 10000 do " + remove + " end", work, 3500);
        assertTrue(iterations < 3500, "" + iterations);
    }

    @ParameterizedTest
    @ValueSource(strings = {"for k in next, t do t[k] = nil end", "while next(t) do table.remove(t) end"})
    void emptyingATableInOnePassIsCheap(String work) throws IOException {
        assertEquals(2, iterationsUntilCollection(EMPTIED.replace("10000", "7000"), work, 2));
    }

    /** A table with 4,095 entries and one new key is exactly full; with 3,000 entries it has free slots. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "t[-i - size] = 1 t[-i] = nil",
                "rawset(t, -i - size, 1) rawset(t, -i, nil)",
                "t['k' .. i] = 1 t[-i] = nil"
            })
    void tableThatIsRehashedForEachNewKeyIsCharged(String slide) throws IOException {
        String window = "local t, size = {}, %d for i = 1, size do t[-i] = 1 end";
        assertTrue(iterationsUntilCollection(window.formatted(4095), slide, 2000) < 1000);
        assertEquals(2000, iterationsUntilCollection(window.formatted(3000), slide, 2000));
    }

    /** Lua traverses the array part whenever the hash part runs out of free slots. */
    @Test
    void rehashCausedByOtherKeysIsChargedForArrayPart() throws IOException {
        String others = "local t = {name = 1, kind = 2, size = 3}";
        String work = "t[-i] = 1 t[-i] = nil";
        assertEquals(2000, iterationsUntilCollection(others, work, 2000));
        assertTrue(iterationsUntilCollection(others + " for i = 1, 20000 do t[i] = 1 end", work, 2000) < 1000);
    }

    @Test
    void rehashesAfterManyRemovalsAreCharged() throws IOException {
        String before = "local t = {} for i = 1, 4100 do t.x = nil end for i = 1, 4095 do t[-i] = 1 end";
        assertTrue(iterationsUntilCollection(before, "t[-i - 4095] = 1 t[-i] = nil", 2000) < 1000);
    }

    /** Lua reports a length of a billion for this table of 31 entries. */
    @Test
    void sparseTableIsNotChargedAsLongArray() throws IOException {
        String flags = "local t = {} for i = 0, 30 do t[2 ^ i] = 1 end";
        assertEquals(2000, iterationsUntilCollection(flags, "t[-i] = 1 t[-i] = nil", 2000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pairs(t)", "next, t"})
    void loopOverTableTakesOneStepPerEntry(String loop) throws IOException {
        assertEquals(70, iterationsUntilCollection(EMPTIED, "for _ in " + loop + " do end", 70));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "t[-i] = 1 | t[-i] = nil",
                "t[-i] = 1 | t[-i] = nil t[-i] = 2",
                "t[-i] = 1 | t[-1] = nil t[-1] = 2",
                "t[-i] = 1 | t[i] = nil",
                "t[i] = 1  | t[-i] = 1 t[-i] = nil"
            })
    void removingFromAFullTableIsCheapWithoutNewKeys(String fill, String work) throws IOException {
        assertEquals(2000, iterationsUntilCollection("local t = {} for i = 1, 4096 do " + fill + " end", work, 2000));
    }

    @Test
    void refusedCommandIsCharged() throws IOException {
        assertTrue(iterationsUntilCollection("", "redis.pcall('get', nil)", 20_000) < 20_000);
    }

    @Test
    void concatenatingShortStringsIsCharged() throws IOException {
        assertTrue(iterationsUntilCollection("", "local _ = 'user:' .. i", 20_000) < 20_000);
    }

    @Test
    void replyThatRepeatsOneEmptiedTableIsStopped() {
        assertTrue(failure("local t, all = {}, {} for i = 1, 1e5 do t.x = nil all[i] = t end return all")
                .contains("too many steps"));
    }

    @Test
    void removalsAttemptedByEarlierScriptAreNotCharged() throws IOException {
        int first = iterationsUntilCollection("", "next(KEYS) next(math)", 100_000);
        run("for i = 1, 5000 do pcall(function() math.x = nil end) KEYS.x = nil end");
        assertEquals(first, iterationsUntilCollection("", "next(KEYS) next(math)", 100_000));
    }

    /**
     * Each statement leaves the given bytes of slots holding nil, which a script could retain. A hundred million steps
     * must not allocate a gigabyte.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "256  | local t = {nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil}",
                "320  | local t = {a = 1, a = 1, a = 1, a = 1, a = 1}",
                "320  | local t = {} t.a, t.b, t.c, t.d, t.e = 1, 1, 1, 1, 1 t.a, t.b, t.c, t.d, t.e = nil",
                "16000 | local t = {unpack({}, 1, 1000)}",
                "6400 | many(NILS)"
            })
    void allocatingSlotsForNilIsCharged(int bytes, String work) throws IOException {
        int iterations = iterationsUntilCollection(
                "local function many(...) return (...) end",
                work.replace("NILS", "nil" + ", nil".repeat(199)),
                100_000);
        assertTrue(iterations * bytes < 9_000_000, "" + iterations);
    }

    @Test
    void megabyteOfJsonStaysWellWithinStepLimit() throws IOException {
        assertEquals(
                "3",
                run("local text = '[' .. ('{\"id\":12345,\"name\":\"' .. ('x'):rep(80) .. '\"},'):rep(10000) .. '1]'"
                        + " local same = 0 for i = 1, 3 do local again = cjson.encode(cjson.decode(text))"
                        + " if #again == #text and (again <= text or again > text) then same = same + 1 end end"
                        + " return same"));
    }
}
