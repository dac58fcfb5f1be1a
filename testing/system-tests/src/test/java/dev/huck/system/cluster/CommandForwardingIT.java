package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that connect only to followers, which forward commands to the leader or answer reads themselves. */
@Timeout(180)
@Tag("long")
class CommandForwardingIT {
    private static final int CLIENTS = 4;
    private static final int PIPELINE_DEPTH = 8;

    /** The cluster is shared, so each test restarts the nodes that it kills. */
    @AutoClose
    private static ClusterProcesses cluster;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicLong answered = new AtomicLong();

    /** How many of a client's increments were acknowledged, and how many have an unknown outcome. */
    private record IncrementCounts(long acknowledged, long unknown) {}

    @BeforeAll
    static void startCluster(@TempDir Path folder) throws Exception {
        cluster = new ClusterProcesses(folder, "--forward", "--follower-reads");
        cluster.grow(3);
    }

    @BeforeEach
    void deleteKeys() throws Exception {
        assertEquals("OK", cluster.awaitLeader().askWithRetry("FLUSHALL"));
        cluster.awaitCaughtUp();
    }

    @Test
    void forwardedCommandsRunAtMostOnceAndAreAnsweredInOrderWhileLeadersAreKilled() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Future<IncrementCounts>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int number = i;
                clients.add(threads.submit(() -> increments(number)));
            }
            for (int kill = 0; kill < 3; kill++) {
                awaitAnswered(300);
                NodeProcess leader = cluster.awaitLeader();
                leader.kill();
                awaitAnswered(300); // The surviving nodes answer these commands.
                leader.start();
            }
            stopped.set(true);
            IncrementCounts all = new IncrementCounts(0, 0);
            for (Future<IncrementCounts> client : clients) {
                IncrementCounts one = client.get();
                all = new IncrementCounts(all.acknowledged + one.acknowledged, all.unknown + one.unknown);
            }
            long counter = Long.parseLong((String) cluster.awaitLeader().askWithRetry("GET", "counter"));
            System.out.printf(
                    "%d forwarded increments acknowledged, %d unknown, the counter is %d%n",
                    all.acknowledged, all.unknown, counter);
            assertTrue(counter >= all.acknowledged, counter + " of " + all + ": an acknowledged increment is lost");
            assertTrue(counter <= all.acknowledged + all.unknown, counter + " of " + all + ": an increment ran twice");
            KeyAssertions.assertSameDataOnAllNodes(cluster);
        } finally {
            stopped.set(true);
            threads.shutdownNow();
        }
    }

    private void awaitAnswered(int more) throws Exception {
        long goal = answered.get() + more;
        ClusterProcesses.await(more + " more answers", () -> answered.get() >= goal ? true : null);
    }

    /**
     * Sends pipelines of increments to followers, with a unique ECHO after each increment to check the order of
     * replies.
     */
    private IncrementCounts increments(int client) throws Exception {
        long acknowledged = 0;
        long unknown = 0;
        long mark = 0;
        while (!stopped.get()) {
            List<NodeProcess> followers = followers();
            if (followers.isEmpty()) {
                Thread.sleep(10);
                continue;
            }
            int replies = 0;
            try (RespTestClient wire =
                    new RespTestClient(followers.get(client % followers.size()).port())) {
                for (boolean whole = true; whole && !stopped.get(); ) {
                    replies = 0;
                    for (int i = 0; i < PIPELINE_DEPTH; i++) {
                        wire.send("INCR", "counter");
                        wire.send("ECHO", "mark " + client + " " + mark + " " + i);
                    }
                    long before = 0;
                    for (int i = 0; i < PIPELINE_DEPTH; i++) {
                        Object reply = wire.receive();
                        replies++;
                        if (reply instanceof Long value) {
                            assertTrue(value > before, value + " was answered after " + before);
                            before = value;
                            acknowledged++;
                            answered.incrementAndGet();
                        } else {
                            String problem = String.valueOf(reply);
                            unknown += problem.contains("UNKNOWN") ? 1 : 0;
                            whole = false;
                        }
                        assertEquals("mark " + client + " " + mark + " " + i, wire.receive());
                    }
                    mark++;
                }
            } catch (IOException killed) {
                unknown += PIPELINE_DEPTH - replies;
                Thread.sleep(20);
            }
        }
        return new IncrementCounts(acknowledged, unknown);
    }

    private static List<NodeProcess> followers() {
        return cluster.alive().stream()
                .filter(node -> node.stats().getOrDefault("state", "").equals("Follower"))
                .toList();
    }

    @Test
    void followerReadSeesAllPreviouslyAcknowledgedWrites() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(1);
        try {
            AtomicLong written = new AtomicLong();
            Future<Long> writer = threads.submit(incrementAtLeader(written));
            long reads = 0;
            long refused = 0;
            for (int round = 0; round < 3; round++) {
                NodeProcess leader = cluster.awaitLeader();
                NodeProcess follower = cluster.others(leader).get(round % 2);
                try (RespTestClient wire = new RespTestClient(follower.port())) {
                    for (int i = 0; i < 200; i++) {
                        long before = written.get();
                        Object reply = wire.call("GET", "counter");
                        if (reply instanceof String value) {
                            assertTrue(Long.parseLong(value) >= before, value + " was read after " + before);
                            reads++;
                        } else {
                            refused++;
                        }
                    }
                }
                leader.kill();
                long seen = written.get();
                ClusterProcesses.await("writes after the leader's kill", () -> written.get() > seen ? true : null);
                leader.start();
                cluster.awaitCaughtUp();
            }
            stopped.set(true);
            System.out.printf("%d reads on followers, %d refused, %d writes%n", reads, refused, writer.get());
            assertTrue(reads > 300, reads + " reads, " + refused + " refused");
        } finally {
            stopped.set(true);
            threads.shutdownNow();
        }
    }

    /** Sends increments to the current leader one at a time, and records the last acknowledged value. */
    private Callable<Long> incrementAtLeader(AtomicLong written) {
        return () -> {
            while (!stopped.get()) {
                try (RespTestClient wire =
                        new RespTestClient(cluster.awaitLeader().port())) {
                    while (!stopped.get() && wire.call("INCR", "counter") instanceof Long value) {
                        written.set(value);
                    }
                } catch (IOException killed) {
                    Thread.sleep(20);
                }
            }
            return written.get();
        };
    }
}
