package dev.huck.script.lua.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.script.lua.LuaEngineTestBase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the step limit for long strings with the same hash. Each script here would terminate without the limit, so a
 * test passes only if the collisions are charged.
 */
class LuaHashCollisionCounterTest extends LegacyLuaEngineTestBase {
    private static final String REST = "local all, rest = {}, ('x'):rep(2000) ";
    /** Builds one string of 15,000 records, without creating a string for any single record. */
    private static final String TEXT = "local numbers = {} for i = 1, 15000 do numbers[i] = 1e6 + i end"
            + " local text = table.concat(numbers, rest .. ',') ";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "for i = 1, 20000 do all[i] = (1e6 + i) .. rest end",
                "for i = 1, 20000 do all[i] = string.format('%d%s', 1e6 + i, rest) end",
                "for i = 1, 20000 do all[i] = table.concat({1e6 + i, rest}) end",
                "rest = rest:sub(-600) for i = 1, 30000 do all[i] = (1e6 + i) .. rest end",
                "all = redis.call('records', 20000)",
                "all = {pcall(redis.call, 'records', 20000)}",
                "all = coroutine.wrap(function() return redis.call('records', 20000) end)()",
                "TEXT for i = 0, 14998 do all[i] = text:sub(2008 * i + 1, 2008 * i + 2007) end",
                "TEXT for record in text:gmatch('[^,]+') do all[record] = true end",
                "TEXT text:gsub('([^,]+)', '%1')"
            })
    void scriptWithTooManyCollidingStringsIsStopped(String script) throws IOException {
        String failure = failure(REST + script.replace("TEXT", TEXT) + " redis.call('after')");
        assertTrue(failure.contains("long strings that differ in only a few bytes"), failure);
        assertEquals(List.of(), called.stream().filter("after"::equals).toList());
        assertEquals("5000", run("return #redis.call('records', 5000)"));
    }

    @Test
    void replyTruncatedByCollisionLimitIsNotReturned() {
        assertTrue(failure("return #redis.call('records', 20000)[20000]")
                .contains("long strings that differ in only a few bytes"));
    }

    @Test
    void tooManyCollidingArgumentsAreRefused() {
        arguments =
                IntStream.range(0, 20_000).mapToObj(LuaEngineTestBase::record).toList();
        assertTrue(failure("return 1").contains("pass fewer"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'%s'", "[==[%s]==]", "\"\\\"\\065%s\""})
    void tooManyCollidingLiteralsAreRefused(String literal) {
        String script = IntStream.range(0, 15_000)
                .mapToObj(i -> literal.formatted(new String(record(i), StandardCharsets.UTF_8)))
                .collect(Collectors.joining(",", "return #{", "}"));
        assertTrue(failure(script).contains("split the script"));
    }

    @Test
    void scriptWithTooManyConditionsIsNotCompiled() {
        assertTrue(failure("return 1" + " or 1".repeat(41_000)).contains("too many conditions"));
        assertTrue(failure("loadstring('return 1' .. (' or 1'):rep(41000))").contains("too many steps"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "for i = 1, 20000 do all[i] = rest .. (i % 10) end",
                "for i = 1, 20000 do all[i] = rest:sub(-200) .. redis.sha1hex(i) end",
                "TEXT text = text:gsub('[^,]+', '') for i = 1, 20000 do all[i] = 0 end",
                // The garbage collector frees these strings, so few exist at a time.
                "for i = 1, 20000 do all[i] = #((1e6 + i) .. rest) for j = 1, 1000 do end end",
                "TEXT for record in text:gmatch('[^,]+') do for j = 1, 1000 do end end for i = 1, 20000 do all[i] = 0 end"
            })
    void equalDissimilarOrCollectedStringsAreNotChargedAsCollisions(String script) throws IOException {
        assertEquals("20000", run(REST + script.replace("TEXT", TEXT) + " return #all"));
    }

    @Test
    void stepsCostMoreOnlyWhileCollidingStringsAreTableKeys() throws IOException {
        String records = REST + "local records = redis.call('records', 4000) ";
        String keys = "for i, record in ipairs(records) do all[record] = i end ";
        String work = "for i = 1, 3e7 do end return 1";
        assertEquals("1", run(records + work));
        assertEquals("1", run(records + keys + "for i = 1, 2e6 do end all = nil " + work));
        assertTrue(failure(records + keys + work).contains("long strings that differ in only a few bytes"));
    }

    @Test
    void longCollidingKeysAreChargedEvenIfFirstSeenAsValues() {
        String script = "local rest, list = ('x'):rep(10000), {{}} for i = 2, 2500 do list[i] = (1e6 + i) .. rest"
                + " list[1][list[i]] = true end for i = 1, 5e7 do end";
        assertTrue(failure(script).contains("long strings that differ in only a few bytes"));
    }

    @Test
    void collisionLimitStopsScriptAtSameStepOnEveryNode() throws IOException {
        String script = REST + "for i = 1, 20000 do all[(1e6 + i) .. rest] = redis.call('next') end";
        failure(script);
        int commands = called.size();
        assertTrue(commands > 2_000 && commands < 20_000, "" + commands);
        run("return #redis.call('records', 3000) + #'" + new String(record(7), StandardCharsets.UTF_8) + "'");
        called.clear();
        failure(script);
        assertEquals(commands, called.size());
    }
}
