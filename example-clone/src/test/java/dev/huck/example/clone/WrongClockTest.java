package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Expiry in clusters whose nodes each have a clock of their own. */
@Tag("ci")
class WrongClockTest {
    private static final Duration YEARS = Duration.ofDays(1_000);

    private final List<ShiftedClock> clocks = new ArrayList<>();

    private static final class ShiftedClock implements InstantSource {
        volatile Duration error = Duration.ZERO;

        @Override
        public Instant instant() {
            return Instant.now().plus(error);
        }
    }

    private TestCluster start(int nodes, Consumer<Options.Builder> more) {
        return TestCluster.of(nodes, CloneMachine::new)
                .options(options -> {
                    ShiftedClock clock = new ShiftedClock();
                    clocks.add(clock);
                    more.accept(options.clock(clock));
                })
                .start();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 0", "0, 6"})
    void oneWrongClockChangesNothingAndIsNamed(int shards, int protocolMax) throws Exception {
        // A cluster that a held node creates has only the first release's commands, and so no expiry.
        try (TestCluster cluster =
                start(3, options -> options.shards(shards).protocolMax(clocks.size() == 1 ? 0 : protocolMax))) {
            assertEquals(
                    protocolMax == 6, cluster.node(0).status().configuration().protocol() == 6);
            cluster.send("SET", "old", "v", "EX", 600);
            int wrong = cluster.leader();
            for (Duration error : List.of(YEARS, YEARS.negated())) {
                clocks.get(wrong).error = error;
                String named = cluster.node(wrong).status().id();
                String direction = error.isNegative() ? "behind" : "ahead";
                Await.until(
                        "the wrong clock is named",
                        () -> problems(cluster.node((wrong + 1) % 3)).stream()
                                .anyMatch(problem -> problem.kind() == NodeProblem.Kind.CLOCK
                                        && problem.node().equals(named)
                                        && problem.description().contains("1000 days " + direction)));
                assertTimeIsRight(cluster);
                assertTtl(cluster, "old", 600);
            }
            assertFalse(has(cluster.node(wrong), NodeProblem.Kind.TIME_AHEAD));
        }
    }

    @Test
    void clockBeyondTheRangeOfNanosecondsIsOutvotedToo() throws Exception {
        try (TestCluster cluster = start(3, options -> {})) {
            int wrong = cluster.leader();
            clocks.get(wrong).error = YEARS.multipliedBy(100);
            Await.until("the cluster has noticed the clock", () -> has(cluster.node(wrong), NodeProblem.Kind.CLOCK));
            assertTimeIsRight(cluster);
        }
    }

    @Test
    void nodeThatStartsWithAWrongClockBesideOneOtherNodeTakesThatNodesTime() {
        try (TestCluster cluster = start(3, options -> {})) {
            cluster.send("SET", "old", "v", "EX", 600);
            cluster.kill(2);
            for (Duration error : List.of(YEARS, YEARS.negated())) {
                cluster.kill(0);
                clocks.get(0).error = error;
                cluster.restart(0);
                assertTimeIsRight(cluster);
                if (cluster.leader() != 0) {
                    cluster.node(1).transferLeadership().toCompletableFuture().join();
                }
                assertEquals(0, cluster.leader());
                assertTimeIsRight(cluster);
                assertTtl(cluster, "old", 600);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"PT1H", "P1000D"})
    void absoluteTimesFollowTheCorrectedClockOfASingleNode(Duration error) throws Exception {
        try (TestCluster cluster = start(1, options -> {})) {
            clocks.get(0).error = error;
            cluster.send("SET", "during", "v");
            clocks.get(0).error = Duration.ZERO;
            assertTimeIsRight(cluster);
            assertStreamIdIsRight(cluster);
            Await.until("the lead is reported", () -> has(cluster.node(0), NodeProblem.Kind.TIME_AHEAD));

            cluster.send("SET", "old", "v", "EX", 600);
            cluster.send("HSET", "hash", "field", "v");
            cluster.send("HEXPIRE", "hash", 600, "FIELDS", 1, "field");
            cluster.node(0).snapshot().toCompletableFuture().join();
            cluster.kill(0);
            cluster.restart(0);
            assertTtl(cluster, "old", 600);
            assertEquals(1, cluster.send("HLEN", "hash").asLong());
            assertTimeIsRight(cluster);

            long keys = cluster.send("DBSIZE").asLong();
            long setAt = System.nanoTime();
            cluster.send("SET", "brief", "v", "PX", 300);
            Await.until("the key is removed", () -> cluster.send("DBSIZE").asLong() == keys);
            assertTrue(System.nanoTime() - setAt >= Duration.ofMillis(300).toNanos());
        }
    }

    @Test
    void idleGroupLogsThatTheClockWasSetBack() throws Exception {
        try (TestCluster cluster = start(1, options -> {})) {
            cluster.send("SET", "key", "v", "EX", 4_000);
            clocks.get(0).error = Duration.ofHours(1);
            cluster.send("SET", "during", "v");
            clocks.get(0).error = Duration.ZERO;
            Await.until(
                    "the cluster has noticed the clock",
                    () -> cluster.send("TTL", "key").asLong() > 3_600);
        }
    }

    @Test
    void keyIsRemovedOnTimeAfterTheLeadHasShrunkWithoutAWrite() throws Exception {
        try (TestCluster cluster = start(1, options -> {})) {
            clocks.get(0).error = Duration.ofHours(1);
            cluster.send("SET", "during", "v");
            clocks.get(0).error = Duration.ZERO;
            cluster.send("SET", "key", "v", "EX", 600);
            clocks.get(0).error = Duration.ofMinutes(11);
            Await.until("the key is removed", () -> cluster.send("DBSIZE").asLong() == 1);
        }
    }

    private static void assertTimeIsRight(TestCluster cluster) {
        long before = System.currentTimeMillis();
        cluster.send("SET", "session", "alice", "PXAT", before + 60_000);
        assertTtl(cluster, "session", 60);
    }

    private static void assertStreamIdIsRight(TestCluster cluster) {
        long before = System.currentTimeMillis();
        long id = Long.parseLong(
                cluster.send("XADD", "stream", "*", "a", "b").asString().split("-")[0]);
        assertTrue(
                id > before - 1_000 && id < System.currentTimeMillis() + 1_000, "an id " + (id - before) + " ms off");
    }

    private static void assertTtl(TestCluster cluster, String key, long set) {
        long left = cluster.send("TTL", key).asLong();
        assertTrue(left > set / 2 && left <= set + 1, key + " has a TTL of " + left);
    }

    private static List<NodeProblem> problems(Node node) {
        return node.clusterHealth().toCompletableFuture().join().problems();
    }

    private static boolean has(Node node, NodeProblem.Kind kind) {
        return problems(node).stream().anyMatch(problem -> problem.kind() == kind);
    }
}
