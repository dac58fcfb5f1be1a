package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.command.script.ReplicatedScriptCache;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.MemorySharing.Grant;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a shard gets from the default group and from its nodes. */
class CloneShardingTest {
    private static final long MB = 1 << 20;

    private final CloneMachine homeMachine = new CloneMachine();
    private final CloneMachine shardMachine = new CloneMachine(64 * MB);
    private final CloneSharding homeSharding = (CloneSharding) homeMachine.sharding();
    private final CloneSharding sharding = (CloneSharding) shardMachine.sharding();
    private final SynchronousTestNode home = new SynchronousTestNode(homeMachine);
    private final SynchronousTestNode shard = new SynchronousTestNode(shardMachine);

    @BeforeEach
    void useTheNewestCommands() {
        home.version(CommandVersionGate.NODE_LIMITS_VERSION);
        shard.version(CommandVersionGate.NODE_LIMITS_VERSION);
    }

    /** Updates the shard until it has the whole shared state, and returns the lengths of the commands. */
    private List<Long> update() {
        List<Long> lengths = new ArrayList<>();
        Command update;
        do {
            assertTrue(lengths.size() < 100, "the updates do not end");
            update = homeSharding.sharedStateUpdate(0, 1, sharding.sharedParts());
            lengths.add((long) update.encodedLength());
        } while (shard.send(update).asLong() == 0);
        assertEquals(homeSharding.sharedParts(), sharding.sharedParts());
        return lengths;
    }

    private String load(int number) {
        return home.send("SCRIPT", "LOAD", "return " + number + " --" + "x".repeat(100_000))
                .asString();
    }

    private void loadLibrary(String name, int result) {
        String source = "#!lua name=" + name + "\nredis.register_function('f', function() return " + result + " end)";
        assertEquals(name, home.send("FUNCTION", "LOAD", "REPLACE", source).asString());
    }

    private static void assertRefused(String words, Result result) {
        assertTrue(result instanceof Result.Error error && error.message().contains(words), result::toString);
    }

    @Test
    void shardIsSentOnlyWhatItLacksInCommandsOfLimitedLength() {
        for (int i = 0; i < 10; i++) {
            load(i);
        }
        assertTrue(update().stream().allMatch(length -> length < 300_000));
        String name = load(10);
        assertTrue(update().stream().mapToLong(Long::longValue).sum() < 101_000);
        assertEquals(10, shard.send("EVALSHA", name, 0).asLong());
        home.line("config-set maxmemory 60mb");
        assertTrue(update().get(0) < 1_000);
        assertEquals(60 * MB, shardMachine.database().settings().maxMemory());
    }

    @Test
    void scriptsOfEvalSurviveALoadButNotAFlushThatTheShardHasMissed() {
        String evaluated = ReplicatedScriptCache.name("return 7".getBytes(StandardCharsets.US_ASCII));
        shard.send("EVAL", "return 7", 0);
        String flushed = load(1);
        loadLibrary("old", 1);
        update();
        assertEquals(7, shard.send("EVALSHA", evaluated, 0).asLong());

        home.line("SCRIPT FLUSH");
        home.line("FUNCTION DELETE old");
        loadLibrary("other", 2);
        load(2);
        update();
        assertRefused("NOSCRIPT", shard.send("EVALSHA", evaluated, 0));
        assertRefused("NOSCRIPT", shard.send("EVALSHA", flushed, 0));
        assertEquals(2, shard.line("FCALL f 0").asLong());
    }

    @Test
    void updateForOutdatedPartsAsksForAnother() {
        load(1);
        Command delayed = homeSharding.sharedStateUpdate(0, 1, sharding.sharedParts());
        home.line("SCRIPT FLUSH");
        Command later = homeSharding.sharedStateUpdate(0, 1, sharding.sharedParts());
        shard.send(delayed);
        assertEquals(0, shard.send(later).asLong());
    }

    @Test
    void stateMachinesOfAProcessHoldOneCopyOfAScript() {
        String name = load(1);
        update();
        assertSame(
                homeMachine.scripts().parts().part(name),
                shardMachine.scripts().parts().part(name));
    }

    @Test
    void writeKeepsWithinTheSmallestReservationAlsoAfterASnapshot() throws IOException {
        shard.send(sharding.grant("n1", new Grant(30 * MB, 20 * MB, false, 0, "")));
        shard.send(sharding.grant("n2", new Grant(20 * MB, 4 * MB, false, 0, "")));
        SynchronousTestNode restored = SynchronousTestNode.restored(shard.snapshot());
        for (SynchronousTestNode node : List.of(shard, restored)) {
            assertRefused("try again", node.line("SETRANGE a 2000000 x"));
            assertRefused("all shards and groups", node.line("SETRANGE a 8000000 x"));
            assertFalse(node.line("SETRANGE a 1000000 x").isError());
            assertRefused("try again", node.send("EVAL", "for i = 1, 9 do redis.call('COPY', 'a', i) end", 0));
        }
        shard.send(sharding.grant("n2", null));
        assertFalse(shard.line("SETRANGE b 2000000 x").isError());
    }

    @Test
    void shareOfMaxmemoryHoldsOnlyForTheSettingsItWasMadeFor() {
        shard.line("config-set maxmemory 1mb");
        shard.send(sharding.grant(
                "n1", new Grant(0, 0, false, 100, sharding.memoryUsage().evictionSettings())));
        shard.send("SET", "a", "x".repeat(200));
        assertRefused("OOM", shard.line("SET b 1"));
        shard.line("config-set maxmemory 2mb");
        assertFalse(shard.line("SET b 1").isError());
    }

    @Test
    void fullHeapOfAnyNodeRefusesWritesButNotDeletions() {
        shard.line("SET a 1");
        shard.send(sharding.grant("n1", new Grant(0, 0, true, 0, "")));
        assertRefused("'maxmemory'. A node's heap is full", shard.line("SET b 1"));
        assertEquals(1, shard.line("DEL a").asLong());
    }

    @Test
    void newFormsFailUnderTheEarlierCommandVersion() {
        shard.version(CommandVersionGate.REDIS_7_4_VERSION);
        assertRefused("not an integer", shard.send(sharding.grant("n1", new Grant(0, 0, true, 0, ""))));
        assertRefused("not an integer", shard.send(homeSharding.sharedStateUpdate(0, 1, sharding.sharedParts())));
    }

    @Test
    void groupWithoutWritesShowsTheHeapOfItsNode() {
        assertEquals(Long.toString(64 * MB), shardMachine.settings().get("heap-size"));
    }
}
