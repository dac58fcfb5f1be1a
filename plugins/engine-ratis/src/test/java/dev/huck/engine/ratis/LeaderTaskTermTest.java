package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the term of a leader task stays a fencing token when its group is replaced, on both engines. */
@Tag("long")
class LeaderTaskTermTest {
    @TempDir
    Path folder;

    private final ShiftedClock clock = new ShiftedClock();
    private final Map<String, BlockingQueue<Long>> terms = new ConcurrentHashMap<>();
    private final Map<String, Long> highest = new ConcurrentHashMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void termRisesWhenAGroupIsCreatedAgainWhateverTheClockDoes(String engine) throws Exception {
        try (Node node = open(options(engine, "a"))) {
            for (Duration shift : List.of(Duration.ZERO, Duration.ofHours(1), Duration.ZERO, Duration.ofDays(-3))) {
                clock.shift = shift;
                create(node);
                assertRises("g");
                node.groups().drop("g").toCompletableFuture().join();
                Await.until(
                        "the replica has stopped",
                        () -> node.groups().replica("g").isEmpty());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void termRisesAfterARestoreOfAnOldBackup(String engine) throws Exception {
        Options.Builder old = options(engine, "old");
        Path withoutGroup;
        Path withGroup;
        try (Node node = open(old)) {
            withoutGroup = backUp(node);
            create(node);
            withGroup = backUp(node);
            assertRises("default", "g");
        }
        for (int start = 0; start < 2; start++) {
            assertRisesInANewRun(old, "default", "g");
        }

        assertRisesInANewRun(options(engine, "a").restore(withGroup).restoreRelease(true), "default", "g");
        try (Node node = open(options(engine, "b").restore(withoutGroup).restoreRelease(true))) {
            create(node);
            assertRises("default", "g");
            ask(
                    node,
                    "raft",
                    "group",
                    "restore",
                    "g",
                    "from",
                    withGroup.resolve("g.backup").toString(),
                    "replace");
            assertRises("g");
        }
    }

    @Test
    void termRisesAboveThoseOfLostNodesAfterAForcedConfiguration() throws Exception {
        Options.Builder survivor = options("raft", "survivor");
        assertRisesInANewRun(survivor, "default");
        highest.put("default", 1_000_000L);

        try (NodeDirectory directory = NodeDirectory.open(folder.resolve("survivor"))) {
            directory.forceConfiguration().carryOut();
        }

        assertRisesInANewRun(survivor, "default");
    }

    private Options.Builder options(String engine, String id) {
        return RatisTestNodes.options(folder.resolve(id))
                .engine(engine)
                .id("n")
                .clock(clock)
                .maxCommandBytes(1 << 20)
                .whileLeader(
                        "default", group -> (client, term) -> termsOf(group).add(term));
    }

    private BlockingQueue<Long> termsOf(String group) {
        return terms.computeIfAbsent(group, absent -> new LinkedBlockingQueue<>());
    }

    private static Node open(Options.Builder options) {
        Node node = Node.open(options.build(), RatisNodeTest.CounterState::machine);
        ask(node, "add");
        return node;
    }

    private static void create(Node node) {
        node.groups().create("g", "default", 1).toCompletableFuture().join();
    }

    private static Path backUp(Node node) {
        return Path.of(ask(node, "raft", "group", "backup").asString());
    }

    private static Result ask(Node node, String name, Object... arguments) {
        return node.client().send(name, arguments).toCompletableFuture().join().orThrow();
    }

    private void assertRisesInANewRun(Options.Builder options, String... groups) throws InterruptedException {
        Node node = open(options);
        try (node) {
            assertRises(groups);
        }
    }

    private void assertRises(String... groups) throws InterruptedException {
        for (String group : groups) {
            Long term = termsOf(group).poll(RatisTestNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertNotNull(term, "no task has run in " + group);
            long before = highest.getOrDefault(group, 0L);
            assertTrue(term > before, group + " has the term " + term + " after " + before);
            highest.put(group, term);
        }
    }
}
