package dev.huck.example.clone;

import static dev.huck.harness.ClusterProcesses.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code redeliver-after} with queue workers on a cluster of real processes. */
@Timeout(180)
@Tag("long")
class PopRedeliveryIT {
    private static final int JOBS = 100_000;
    private static final int WORKERS = 8;

    @AutoClose
    private static ClusterProcesses shared;

    @TempDir
    Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Object> received = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void createCluster(@TempDir Path folder) {
        shared = ClusterProcesses.withStableLeader(folder);
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void noJobIsLostWhenTheLeaderThatServesTheWorkersIsKilled() throws Exception {
        NodeProcess leader = SharedTestCluster.reset(shared);
        NodeProcess follower = shared.others(leader).get(0);
        UnsentPopReplyCrashIT.redeliverAfter(leader, 3_600_000);
        List<Future<?>> workers = startWork(leader, leader);
        leader.kill();
        for (Future<?> worker : workers) {
            worker.get();
        }
        assertTrue(received.size() < JOBS, "the leader was killed too late");

        UnsentPopReplyCrashIT.redeliverAfter(shared.awaitLeader(), 1000);
        await("the rest", () -> takeAll(follower));
        Set<Object> distinct = new HashSet<>(received);
        System.out.printf("%d of %d jobs were given out twice%n", received.size() - distinct.size(), JOBS);
        assertEquals(JOBS, distinct.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noJobIsDeliveredTwiceWhenTheWorkersNodeShutsDownCleanly(boolean atLeader) throws Exception {
        SharedTestCluster.reset(shared);
        stopUnderWorkers(shared, atLeader);
    }

    @Test
    void stoppingLeaderSendsDeliveryAcksToItsSuccessorEvenWithoutForwarding() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder, "--redirect", "try")) {
            stopUnderWorkers(cluster.grow(3), true);
        }
    }

    private void stopUnderWorkers(ClusterProcesses cluster, boolean atLeader) throws Exception {
        NodeProcess leader = cluster.awaitLeader();
        NodeProcess stopped = atLeader ? leader : cluster.others(leader).get(0);
        UnsentPopReplyCrashIT.redeliverAfter(leader, 3_600_000);
        List<Future<?>> workers = startWork(leader, stopped);
        assertEquals(0, stopped.terminate(), stopped.stderr());
        for (Future<?> worker : workers) {
            worker.get();
        }
        assertTrue(received.size() < JOBS, "the node was stopped too late");

        NodeProcess next = cluster.awaitLeader(cluster.alive());
        UnsentPopReplyCrashIT.redeliverAfter(next, 1000);
        await("the rest", () -> takeAll(next));
        assertEquals(JOBS, new HashSet<>(received).size());
        assertEquals(JOBS, received.size());
    }

    private List<Future<?>> startWork(NodeProcess leader, NodeProcess ofWorkers) throws Exception {
        List<Object> push = new ArrayList<>(List.of("RPUSH", "jobs"));
        for (int job = 0; job < JOBS; job++) {
            push.add(job);
        }
        assertEquals((long) JOBS, leader.ask(push.toArray()));
        List<Future<?>> workers = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            workers.add(threads.submit(() -> work(ofWorkers)));
        }
        await("the first jobs", () -> received.size() > 500 ? true : null);
        return workers;
    }

    /** Pops jobs until the worker's node goes down. */
    private void work(NodeProcess node) {
        try (RespTestClient wire = new RespTestClient(node.port())) {
            while (wire.call("BLPOP", "jobs", 0) instanceof List<?> popped) {
                received.add(popped.get(1));
            }
        } catch (IOException e) {
            // The node has gone down.
        }
    }

    /** Pops all remaining jobs. Returns null while a job may still be redelivered. */
    private Boolean takeAll(NodeProcess node) throws IOException {
        if (node.askWithRetry("LPOP", "jobs", JOBS) instanceof List<?> popped) {
            received.addAll(popped);
        }
        boolean isAllBack = node.info("stats").get("unconfirmed_pops").equals("0");
        return (isAllBack && node.askWithRetry("LLEN", "jobs").equals(0L)) ? true : null;
    }

    /** The reply is much larger than the socket buffers. */
    @Test
    void popIsNotConfirmedWhileItsReplyIsStillBufferedInTheNode() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder)) {
            NodeProcess node = cluster.grow(1).awaitLeader();
            UnsentPopReplyCrashIT.redeliverAfter(node, 1000);
            assertEquals(1L, node.ask("RPUSH", "jobs", "x".repeat(20 << 20)));
            try (Socket stuck = new Socket()) {
                UnsentPopReplyCrashIT.beginPop(stuck, node);
                await("the element", () -> node.ask("LLEN", "jobs").equals(1L) ? true : null);
            }
        }
    }

    @Test
    void nodeRedeliversAnUnconfirmedPopThatItKnowsOnlyFromASnapshot() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder, "--log-tail", "0")) {
            NodeProcess first = cluster.grow(1).awaitLeader();
            UnsentPopReplyCrashIT.redeliverAfter(first, 3_600_000);
            assertEquals(1L, first.ask("RPUSH", "jobs", UnsentPopReplyCrashIT.JOB));
            UnsentPopReplyCrashIT.killDuringPop(first);
            first.start();
            KeyAssertions.compactLog(cluster.awaitLeader());

            NodeProcess second = cluster.grow(2).others(first).get(0);
            assertTrue(Long.parseLong(second.stats().get("last_snapshot_index")) > 0, "it has got no snapshot");
            assertEquals("OK", cluster.awaitLeader().ask("RAFTREMOVEPEER", first.address()));
            cluster.awaitLeader(List.of(second));
            assertEquals(0L, second.askWithRetry("LLEN", "jobs"));
            UnsentPopReplyCrashIT.redeliverAfter(second, 1000);
            UnsentPopReplyCrashIT.awaitJob(second);
        }
    }

    @Test
    void everyNodeConfirmsThePopsThatItsClientsReceived() throws Exception {
        NodeProcess leader = SharedTestCluster.reset(shared);
        UnsentPopReplyCrashIT.redeliverAfter(leader, 3_600_000);
        for (NodeProcess node : shared.nodes()) {
            try (RespTestClient wire = new RespTestClient(node.port())) {
                for (int i = 0; i < 20; i++) {
                    List<Object> replies = wire.pipeline(List.of(
                            new Object[] {"RPUSH", "jobs", i},
                            new Object[] {"BLPOP", "jobs", 0},
                            new Object[] {"RPUSH", "jobs", i},
                            new Object[] {"LMPOP", 1, "jobs", "LEFT"},
                            new Object[] {"MULTI"},
                            new Object[] {"RPUSH", "jobs", i},
                            new Object[] {"BLPOP", "jobs", 0},
                            new Object[] {"EXEC"}));
                    assertEquals(List.of("jobs", Integer.toString(i)), replies.get(1));
                }
            }
        }
        for (int i = 0; i < 100; i++) { // These clients disconnect as soon as they have the reply.
            leader.ask("RPUSH", "jobs", i);
            shared.nodes().get(i % 3).ask("BLPOP", "jobs", 0);
        }
        await("all receipts", () -> leader.info("stats").get("unconfirmed_pops").equals("0") ? true : null);
        assertEquals(0L, leader.ask("LLEN", "jobs"));
    }
}
