package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clients that block for jobs at all nodes while some disconnect and leaders are killed, transferred and paused.
 * No job may be lost or delivered twice, and clients must be served in arrival order.
 */
@Timeout(180)
@Tag("long")
class BlockingPopFailoverIT {
    private static final int CLIENTS = 6;
    private static final int BLOCKED_CLIENTS = 12;

    @AutoClose
    private static ClusterProcesses shared;

    @TempDir
    Path folder;

    private final AtomicBoolean stopped = new AtomicBoolean();
    /** The jobs that clients have received, in any order. */
    private final Queue<Integer> taken = new ConcurrentLinkedQueue<>();
    /** The number of pops with an unknown outcome, each of which may have removed a job. */
    private final AtomicInteger unknown = new AtomicInteger();

    private final Queue<Integer> pushed = new ConcurrentLinkedQueue<>();
    private final List<RespTestClient> wires = new ArrayList<>();

    @BeforeAll
    static void createCluster(@TempDir Path folder) {
        shared = ClusterProcesses.withStableLeader(folder, "--request-timeout", "60s", "--memory-budget", "8MB");
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RespTestClient wire : wires) {
            wire.close();
        }
    }

    /** Resets the shared cluster and returns its leader. */
    private static NodeProcess resetShared() throws Exception {
        NodeProcess leader = SharedTestCluster.reset(shared);
        for (NodeProcess node : shared.nodes()) {
            awaitBlocked(node, 0);
        }
        return leader;
    }

    @Test
    void everyJobIsPoppedOnceDespiteLeaderFailuresAndDisconnects() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--forward").grow(3)) {
            // The killed leader may have sent a reply without confirming it, and that job would be redelivered.
            UnsentPopReplyCrashIT.redeliverAfter(cluster.awaitLeader(), 3_600_000);
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                all.add(threads.submit(() -> work(cluster, client)));
            }
            Future<?> source = threads.submit(() -> push(cluster));

            awaitTaken(100);
            NodeProcess killed = cluster.awaitLeader();
            killed.kill();
            awaitTaken(100);
            killed.start();
            cluster.awaitCaughtUp();
            // The transfer is retried, because a leader aborts a transfer that does not complete within an election
            // timeout.
            ClusterProcesses.await(
                    "a hand-over", () -> "OK".equals(cluster.awaitLeader().ask("RAFT", "TRANSFER")) ? cluster : null);
            awaitTaken(100);
            NodeProcess paused = cluster.awaitLeader();
            paused.pause();
            cluster.awaitLeader(cluster.others(paused));
            paused.resume();
            awaitTaken(100);

            stopped.set(true);
            source.get();
            for (Future<?> one : all) {
                one.get();
            }
            check(cluster.awaitLeader());
            KeyAssertions.assertSameDataOnAllNodes(cluster);
        } finally {
            stopped.set(true);
            threads.shutdownNow();
        }
    }

    /**
     * With these election timeouts, the leader would keep a silent node's clients blocked for longer than the test
     * lasts.
     */
    @Test
    void noElementIsPoppedForTheClientsOfAKilledNode() throws Exception {
        String[] options = {"--forward", "--election-timeout-min", "100s", "--election-timeout-max", "200s"};
        try (ClusterProcesses cluster = new ClusterProcesses(folder, options).grow(1)) {
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess learner = cluster.add("--learner");
            ClusterProcesses.await("forwarding", () -> "OK".equals(learner.ask("SET", "k", "v")) ? learner : null);
            try (RespTestClient wire = new RespTestClient(learner.port())) {
                wire.send("BLPOP", "jobs", "0");
                awaitBlocked(leader, 1);
                learner.kill();
                awaitBlocked(leader, 0);
            }
            assertEquals(1L, leader.ask("RPUSH", "jobs", "job"));
            assertEquals("job", leader.ask("LPOP", "jobs"));
        }
    }

    /** The leader receives the push before it learns that the client has disconnected. */
    @Test
    void elementPushedJustAfterAFollowersClientDisconnectsIsNotLost() throws Exception {
        NodeProcess leader = resetShared();
        NodeProcess follower = shared.others(leader).get(0);
        try (RespTestClient pusher = new RespTestClient(leader.port())) {
            for (int job = 0; job < 20; job++) {
                String list = "jobs" + job;
                try (RespTestClient worker = new RespTestClient(follower.port())) {
                    worker.send("BLPOP", list, "0");
                    awaitBlocked(follower, 1);
                    worker.shutdownOutput();
                    assertEquals(1L, pusher.call("RPUSH", list, "job"));
                    int delivered = worker.readUntilClosed().contains("job\r") ? 1 : 0;
                    awaitBlocked(follower, 0);
                    ClusterProcesses.await(
                            "the job of " + list, () -> leader.ask("LLEN", list).equals(1L - delivered) ? list : null);
                }
            }
        }
    }

    @Test
    void poppedElementsArePushedBackWhenTheReplyIsTooLarge() throws Exception {
        NodeProcess leader = resetShared();
        for (int i = 0; i < 6; i++) {
            leader.ask("RPUSH", "jobs", "j".repeat(2 << 20));
        }
        for (NodeProcess node : shared.alive()) {
            Object reply = node.ask("BLMPOP", 0, 1, "jobs", "LEFT", "COUNT", 5);
            assertTrue(
                    assertInstanceOf(RespTestClient.ErrorReply.class, reply)
                            .message()
                            .startsWith("NOREPLY"),
                    "" + reply);
            ClusterProcesses.await("all jobs", () -> leader.ask("LLEN", "jobs").equals(6L) ? node : null);
        }
    }

    @Test
    void blockedClientsKeepTheirOrderAcrossALeadershipTransfer() throws Exception {
        NodeProcess leader = resetShared();
        List<RespTestClient> line = blockClientsInOrder(leader, shared.alive());
        assertEquals("OK", leader.ask("RAFT", "TRANSFER"));
        assertServedInOrder(line, leader);
    }

    /** The killed leader's own client never reconnects, and another client blocks during the election. */
    @Test
    void blockedClientsKeepTheirOrderWhenTheLeaderIsKilled() throws Exception {
        NodeProcess leader = resetShared();
        List<NodeProcess> others = shared.others(leader);
        List<RespTestClient> line = blockClientsInOrder(leader, others);
        pop(leader);
        awaitBlocked(leader, BLOCKED_CLIENTS + 1);
        leader.kill();
        line.add(pop(others.get(0)));
        shared.awaitLeader(others);
        assertServedInOrder(line, others.get(1));
    }

    private List<RespTestClient> blockClientsInOrder(NodeProcess leader, List<NodeProcess> nodes) throws Exception {
        List<RespTestClient> line = new ArrayList<>();
        for (int i = 0; i < BLOCKED_CLIENTS; i++) {
            line.add(pop(nodes.get(i % nodes.size())));
            awaitBlocked(leader, i + 1);
        }
        return line;
    }

    private RespTestClient pop(NodeProcess node) throws IOException {
        RespTestClient wire = new RespTestClient(node.host(), node.port(), (int) ClusterProcesses.TIMEOUT.toMillis());
        wires.add(wire);
        wire.send("BLPOP", "jobs", 0);
        return wire;
    }

    /** Pushes the jobs immediately, so they may arrive before the clients have blocked again under the new leader. */
    private static void assertServedInOrder(List<RespTestClient> line, NodeProcess node) throws Exception {
        List<String> jobs =
                IntStream.range(0, line.size()).mapToObj(Integer::toString).toList();
        node.askWithRetry(
                Stream.concat(Stream.of("RPUSH", "jobs"), jobs.stream()).toArray());
        List<Object> served = new ArrayList<>();
        for (RespTestClient wire : line) {
            Object reply = wire.receive();
            served.add(reply instanceof List<?> pair ? pair.get(1) : reply);
        }
        assertEquals(jobs, served);
    }

    private static void awaitBlocked(NodeProcess node, int commands) throws Exception {
        ClusterProcesses.await(
                commands + " waiting commands",
                () -> ("" + commands).equals(node.info("raft").get("raft_waiting_commands")) ? node : null);
    }

    private void check(NodeProcess leader) throws Exception {
        Set<Integer> once = new TreeSet<>(taken);
        assertEquals(taken.size(), once.size(), "a job was given to two clients");
        for (Object left = leader.ask("LPOP", "jobs"); left != null; left = leader.ask("LPOP", "jobs")) {
            assertTrue(once.add(Integer.parseInt(left.toString())), left + " was taken, and is still there");
        }
        Set<Integer> missing = new TreeSet<>(pushed);
        missing.removeAll(once);
        System.out.printf(
                "%d jobs taken, %d missing, %d answers unknown%n", taken.size(), missing.size(), unknown.get());
        assertTrue(missing.size() <= unknown.get(), missing + " are lost, and only " + unknown + " answers");
    }

    private void awaitTaken(int more) throws Exception {
        int goal = taken.size() + more;
        ClusterProcesses.await(more + " more jobs taken", () -> taken.size() >= goal ? true : null);
    }

    private Void push(ClusterProcesses cluster) throws Exception {
        for (int job = 0; !stopped.get(); job++) {
            for (NodeProcess node : cluster.alive()) {
                try (RespTestClient wire = new RespTestClient(node.port())) {
                    for (; !stopped.get(); job++) {
                        Object reply = wire.call("RPUSH", "jobs", job);
                        if (!(reply instanceof Long)) {
                            break; // The job is not pushed again, because the failed push may have taken effect.
                        }
                        pushed.add(job);
                        Thread.sleep(2);
                    }
                } catch (IOException killed) {
                    // Continue with the next node.
                }
                job++;
            }
        }
        return null;
    }

    /** Pops one job after another. After every twenty pops, the client disconnects while it is blocked. */
    private Void work(ClusterProcesses cluster, int client) throws Exception {
        for (int round = client; !stopped.get(); round++) {
            List<NodeProcess> alive = cluster.alive();
            boolean waits = false;
            try (RespTestClient wire =
                    new RespTestClient(alive.get(round % alive.size()).port())) {
                for (int i = 0; i < 20 && !stopped.get(); i++) {
                    waits = true;
                    Object reply = wire.call("BLPOP", "jobs", "0.5");
                    waits = false;
                    if (reply instanceof List<?> pair) {
                        taken.add(Integer.parseInt(pair.get(1).toString()));
                    } else if (reply instanceof RespTestClient.ErrorReply failure) {
                        unknown.addAndGet(failure.message().startsWith("UNKNOWN") ? 1 : 0);
                        Thread.sleep(20);
                    }
                }
                waits = true;
                wire.send("BLPOP", "jobs", "5");
            } catch (java.net.SocketTimeoutException e) {
                throw new AssertionError("a command waits for ever", e);
            } catch (IOException e) {
                Thread.sleep(20);
            }
            unknown.addAndGet(waits ? 1 : 0);
        }
        return null;
    }
}
