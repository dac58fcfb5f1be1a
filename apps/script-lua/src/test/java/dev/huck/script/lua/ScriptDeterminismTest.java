package dev.huck.script.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that random scripts give the same results in the same number of steps on an interpreter that has run all
 * earlier scripts and on a new interpreter. {@code -Dhuck.history.scripts} and {@code -Dhuck.history.seed} set the
 * number of scripts and the seed.
 */
@Tag("ci")
class ScriptDeterminismTest extends LuaEngineTestBase {
    private static final int SCRIPTS = Integer.getInteger("huck.history.scripts", 60);
    private static final long SEED = Long.getLong("huck.history.seed", 1);

    /**
     * A script template that calls sandbox functions with all kinds of values, including their earlier results. The
     * script ends by counting loop iterations until the next garbage collection, which reveals how many steps it has
     * taken.
     */
    private static final String SCRIPT = """
            math.randomseed(%d)
            local function key() return 'k' .. math.random(6) end
            local functions, log = {}, {}
            for _, library in ipairs({_G, string, table, math, coroutine, cjson, cmsgpack, struct, bit, redis}) do
              for _, member in pairs(library) do
                if type(member) == 'function' and member ~= load and member ~= redis.log then functions[#functions + 1] = member end
              end
            end
            local values = {1, 2, -1, 0.5, 0 / 0, true, false, 'k1', '%%s %%d', '(.)', '[1,{"k2":null}]', 'return ...', ('x'):rep(99),
              {}, {3, 1, 2}, {k3 = {}}, {__mode = 'v'}, {__metatable = {__tostring = 1}}, {__newindex = type, __index = _G},
              _G, math, cjson, cjson.null, key, coroutine.create(key)}
            local function any() return values[math.random(#values)] end
            local function keep(...)
              for _, value in pairs({...}) do
                local text = tostring(value)
                log[#log + 1] = type(text) == 'string' and text:sub(1, 60) or ''
                if type(value) == 'table' or type(value) == 'function' then values[#values + 1] = value end
              end
            end
            local moves = {
              function() return functions[math.random(#functions)](unpack({any(), any(), any()}, 1, math.random(3))) end,
              function() return any()(any(), any()) end,
              function() return pairs(any()) end,
              function() return tostring(setmetatable(any(), any())) end,
              function() return next(any(), key()) end,
              function() any()[key()] = any() end,
              function() any()[any()] = any() end,
              function() local t = any() for i = 1, 40 do t[key()] = nil end end,
              function() for k, v in pairs(any()) do keep(k) end end,
              function() return any()[key()], redis.call('flags') end}
            local function work()
              for i = 1, 150 do pcall(keep, pcall(moves[math.random(2) == 1 and 1 or math.random(#moves)])) end
              for i = 1, %d do end
            end
            local function below(calls) if calls > 0 then below(calls - 1) else work() end end
            local function inside(calls) if calls > 0 then pcall(inside, calls - 1) else work() end end
            local function none() end
            local function full() if pcall(none) then full() end end
            local depth = 0 local function deeper() depth = depth + 1 deeper() end pcall(deeper)
            %s
            local weak, turns = setmetatable({{}}, {__mode = 'v'}), 0
            while #weak > 0 do turns = turns + 1 end
            return {'ended', depth, turns, table.concat(log, ' ')}""";

    @Test
    void scriptResultDoesNotDependOnEarlierScripts() throws IOException {
        RandomGenerator random = new SplittableRandom(SEED);
        int ended = 0;
        for (int i = 0; i < SCRIPTS; i++) {
            String script = script(random, 16_360);
            String reply = outcome(engine, script);
            try (ScriptEngine started = new LuaEngineProvider().open(revision())) {
                assertEquals(outcome(started, script), reply, "script " + i + ": " + script);
            }
            ended += reply.startsWith("[ended") ? 1 : 0;
        }
        assertTrue(ended > SCRIPTS / 2, "only " + ended + " scripts ran to their end");
    }

    /** The digest is that of the released build, whose log entries revision 1 must replay with the same results. */
    @Test
    void revisionOneGivesTheResultsAndStepCountsOfItsRelease() throws IOException {
        RandomGenerator random = new SplittableRandom(1);
        CRC32 digest = new CRC32();
        try (ScriptEngine released = new LuaEngineProvider().open()) {
            for (int i = 0; i < 12; i++) {
                digest.update(outcome(released, script(random, 19_975)).getBytes(StandardCharsets.UTF_8));
            }
        }
        assertEquals(1_485_232_228L, digest.getValue());
    }

    @Test
    void revisionTwoGivesTheResultsAndStepCountsOfItsRelease() throws IOException {
        RandomGenerator random = new SplittableRandom(2);
        CRC32 digest = new CRC32();
        for (int i = 0; i < 12; i++) {
            digest.update(outcome(engine, script(random, 16_360)).getBytes(StandardCharsets.UTF_8));
        }
        assertEquals(1_487_670_233L, digest.getValue());
    }

    /**
     * Builds a random script. Much of its work runs on a nearly full stack, so that the sandbox's own code fails
     * halfway.
     */
    private static String script(RandomGenerator random, int nearlyFullDepth) {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String part = List.of(
                            "work",
                            "work",
                            "below, " + (nearlyFullDepth + random.nextInt(20)),
                            "inside, " + random.nextInt(188, 198))
                    .get(random.nextInt(4));
            String call = "pcall(" + part + ")";
            parts.add(random.nextInt(4) == 0 ? "coroutine.wrap(function() " + call + " end)()" : call);
        }
        if (random.nextInt(3) == 0) { // return before the garbage collection, which would clean up
            parts.add(
                    (random.nextBoolean() ? "full()" : "") + " do return {'ended', depth, table.concat(log, ' ')} end");
        }
        return SCRIPT.formatted(random.nextInt(), random.nextBoolean() ? 0 : 1_000_000, String.join(" ", parts));
    }

    private String outcome(ScriptEngine on, String script) throws IOException {
        TextRecordingReply reply = new TextRecordingReply();
        called.clear();
        try {
            on.run(
                    new Script("script" + script.hashCode(), script.getBytes(StandardCharsets.UTF_8)),
                    new FakeScriptRun(),
                    reply);
        } catch (CommandException e) {
            return e.getMessage();
        }
        return reply.text();
    }
}
