package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.metrics.MetricRegistries;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a stopped learner that lacks entries which the leader has purged. The state is in the heap. */
@Tag("long")
@Timeout(200)
class RatisSnapshotTransferTest {
    private static final int WRITES = 10;

    @TempDir
    Path folder;

    private Options leaderOptions;
    private Options learnerOptions;

    @BeforeEach
    void purgeWhatTheLearnerLacks() throws Exception {
        leaderOptions = RatisTestNodes.options(folder.resolve("leader")).build();
        learnerOptions =
                RatisTestNodes.options(folder.resolve("learner")).learner(true).build();
        try (Node leader = open(leaderOptions)) {
            try (Node learner =
                    open(learnerOptions.toBuilder().join(leader.address()).build())) {
                assertEquals(0, sendCommand(learner, "count"));
            }
            for (int i = 0; i < WRITES; i++) {
                sendCommand(leader, "add");
            }
        }
        // The restart closes the segment with those entries, which Ratis can then purge.
        try (Node leader = open(leaderOptions)) {
            assertEquals(WRITES, sendCommand(leader, "count"));
            leader.snapshot().toCompletableFuture().join();
            Await.until("the purge", () -> sendCommand(leader, "count") == WRITES && segmentsAtLeader() == 1);
        }
    }

    @Test
    void leaderSendsNoSnapshotToAStoppedMember() throws Exception {
        Node learner = open(learnerOptions);
        try (learner;
                Node leader = openLeaderWhoseTransfersFail();
                Client client = leader.client()) {
            // The leader now knows what the learner lacks.
            learner.close();
            Await.until(
                    "the learner's silence",
                    () -> client.send("CLUSTER", "NODES")
                            .toCompletableFuture()
                            .join()
                            .asString()
                            .contains("fail"));
            long before = transfers();
            long failedCalls = failedCalls();
            Await.until("further failed calls", () -> failedCalls() >= failedCalls + 10);
            assertEquals(before, transfers());

            Files.delete(transferFolder());
            try (Node restarted = open(learnerOptions)) {
                assertEquals(WRITES + 1, sendCommand(restarted, "count"));
            }
        }
    }

    @Test
    void leaderRepeatsAFailedTransferOnceASecond() throws Exception {
        try (Node learner = open(learnerOptions);
                Node leader = openLeaderWhoseTransfersFail()) {
            long began = System.nanoTime();
            long before = transfers();
            Await.until("five more transfers", () -> transfers() >= before + 5);
            Duration elapsed = Duration.ofNanos(System.nanoTime() - began);
            assertTrue(elapsed.toSeconds() >= 3, elapsed::toString);

            Files.delete(transferFolder());
            assertEquals(sendCommand(leader, "add"), sendCommand(learner, "count"));
        }
    }

    @Test
    void memberThatCannotStoreAReceivedSnapshotStopsAndStartsAgain() throws Exception {
        try (Node learner = open(learnerOptions)) {
            Path blocker = Files.createDirectory(folder.resolve("learner/ratis/snapshots/receive.tmp"));
            try (Node leader = open(leaderOptions)) {
                HuckException failure = assertThrows(HuckException.class, learner::awaitClose);
                assertTrue(failure.getMessage().contains("receive.tmp"), failure::toString);
                assertEquals(WRITES + 1, sendCommand(leader, "add"));

                Files.delete(blocker);
                try (Node restarted = open(learnerOptions)) {
                    assertEquals(WRITES + 1, sendCommand(restarted, "count"));
                }
            }
        }
    }

    private static Node open(Options options) {
        return Node.open(options, RatisNodeTest.CounterState::machine);
    }

    /** A file takes the place of the learner's folder for transfers. Returns after the first transfer. */
    private Node openLeaderWhoseTransfersFail() throws Exception {
        Files.createFile(transferFolder());
        Node leader = open(leaderOptions);
        assertEquals(WRITES + 1, sendCommand(leader, "add"));
        Await.until("a transfer", () -> transfers() > 0);
        return leader;
    }

    private Path transferFolder() throws IOException {
        return logFolder("learner").resolveSibling("tmp");
    }

    private long failedCalls() {
        return countAtLeader(GrpcServerMetrics.RATIS_GRPC_METRICS_REQUEST_RETRY_COUNT);
    }

    private long transfers() {
        return countAtLeader(GrpcServerMetrics.RATIS_GRPC_INSTALL_SNAPSHOT_COUNT);
    }

    private long countAtLeader(String counter) {
        String inMemberId = leaderOptions.address().replace(":", "%3A");
        return MetricRegistries.global().getMetricRegistries().stream()
                .filter(registry -> registry.getMetricRegistryInfo().getPrefix().contains(inMemberId))
                .mapToLong(registry -> registry.counter(counter).getCount())
                .sum();
    }

    private long segmentsAtLeader() throws IOException {
        try (Stream<Path> files = Files.list(logFolder("leader"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_"))
                    .count();
        }
    }

    private Path logFolder(String node) throws IOException {
        try (Stream<Path> groups = Files.list(folder.resolve(node).resolve("ratis/log"))) {
            return groups.findAny().orElseThrow().resolve("current");
        }
    }
}
