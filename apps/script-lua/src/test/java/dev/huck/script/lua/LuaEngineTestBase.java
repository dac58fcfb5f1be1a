package dev.huck.script.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A base class that runs scripts on a Lua engine, with a few fake commands for the scripts to call. */
public abstract class LuaEngineTestBase {
    protected ScriptEngine engine;
    protected final List<String> called = new ArrayList<>();
    protected long maxSteps = 5_000_000_000L;
    protected long maxMemory = 512 << 20;
    protected List<byte[]> arguments = List.of(new byte[] {0, -1, 'x'});

    /** Returns the revision of the engine that the tests run. */
    protected int revision() {
        return 2;
    }

    @BeforeEach
    void open() throws IOException {
        engine = new LuaEngineProvider().open(revision());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    public final class FakeScriptRun implements ScriptEngine.Run {
        @Override
        public List<byte[]> keys() {
            return List.of();
        }

        @Override
        public List<byte[]> arguments() {
            return arguments;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(7);
        }

        @Override
        public long longest() {
            return revision() == 1 ? Long.MAX_VALUE : 64 << 20;
        }

        @Override
        public long maxSteps() {
            return maxSteps;
        }

        @Override
        public long maxMemory() {
            return maxMemory;
        }

        @Override
        public void call(Command command, Reply reply) {
            called.add(command.name());
            switch (command.name()) {
                case "fail" -> throw new CommandException("ERR no");
                case "break" -> throw new IllegalStateException("broken");
                case "long" ->
                    reply.bulk(Arrays.copyOf(("" + called.size()).getBytes(StandardCharsets.UTF_8), 1 << 20));
                case "records" -> {
                    int count = Integer.parseInt(command.string(0));
                    reply.array(count);
                    for (int i = 0; i < count; i++) {
                        reply.bulk(record(i));
                    }
                }
                case "flags" -> {
                    reply.set(20);
                    for (int i = 0; i < 20; i++) {
                        reply.simple("flag" + i);
                    }
                }
                case "nulls" -> {
                    reply.map(1);
                    reply.text("k4");
                    reply.nil();
                }
                default -> reply.integer(called.size());
            }
        }
    }

    /** Returns one of a million strings that have the same hash in Lua 5.1. */
    protected static byte[] record(int number) {
        return ((1_000_000 + number) + "x".repeat(2_000)).getBytes(StandardCharsets.UTF_8);
    }

    protected String run(String script) throws IOException {
        TextRecordingReply reply = new TextRecordingReply();
        engine.run(new Script(script, script.getBytes(StandardCharsets.UTF_8)), new FakeScriptRun(), reply);
        return reply.text();
    }

    protected String failure(String script) {
        return assertThrows(CommandException.class, () -> run(script)).getMessage();
    }

    /**
     * Runs a script after varying amounts of garbage, as on nodes that started at different times. Asserts that the
     * reply is always the same, and returns it.
     */
    protected String sameReplyOnAllNodes(int nodes, String script) throws IOException {
        Set<String> replies = new TreeSet<>();
        for (int i = 0; i < nodes; i++) {
            run("local t = {} for i = 1, " + i * 777 + " do t[i] = {} end");
            called.clear();
            replies.add(run(script));
        }
        assertEquals(1, replies.size(), replies.toString());
        return replies.iterator().next();
    }
}
