package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RequiredPrograms;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts three nodes one at a time with the commands in docs/operations/upgrade.md, and asserts that no client sees
 * an error. Each client knows only one node and uses Lettuce's defaults, which reconnect and resend unanswered
 * commands.
 */
@Timeout(600)
@Tag("ci")
class RollingRestartIT {
    private static final int CLIENTS_PER_NODE = 3;

    /** How many rounds of SET and GET each client must complete between two restarts. */
    private static final int REPLIES_BETWEEN_RESTARTS = 50;

    @TempDir
    Path folder;

    private final AtomicBoolean stopped = new AtomicBoolean();

    /** A client thread that writes and reads its own key, and records the first error. */
    private final class LettuceClientThread extends Thread {
        private final NodeProcess node;
        private final AtomicLong answered = new AtomicLong();
        private volatile long longestNanos;
        private volatile Throwable error;

        LettuceClientThread(NodeProcess node, int number) {
            super("caller " + number + " of " + node.address());
            setDaemon(true);
            this.node = node;
        }

        @Override
        public void run() {
            RedisClient client = RedisClient.create("redis://" + node.address());
            try (StatefulRedisConnection<String, String> connection = client.connect()) {
                RedisCommands<String, String> commands = connection.sync();
                while (!stopped.get()) {
                    long began = System.nanoTime();
                    String value = "" + answered.get();
                    assertEquals("OK", commands.set(getName(), value));
                    assertEquals(value, commands.get(getName()));
                    longestNanos = Math.max(longestNanos, System.nanoTime() - began);
                    answered.incrementAndGet();
                }
            } catch (RuntimeException | AssertionError e) {
                error = e;
            } finally {
                client.shutdown();
            }
        }

        void check() {
            if (error != null) {
                throw new AssertionError(getName() + " saw an error after " + answered + " answers", error);
            }
        }
    }

    /** Waits until every client has received further replies. */
    private static void awaitMore(List<LettuceClientThread> callers) throws Exception {
        List<Long> goals = callers.stream()
                .map(caller -> caller.answered.get() + REPLIES_BETWEEN_RESTARTS)
                .toList();
        for (int i = 0; i < callers.size(); i++) {
            LettuceClientThread caller = callers.get(i);
            long goal = goals.get(i);
            ClusterProcesses.await("more answers for the " + caller.getName(), () -> {
                caller.check();
                return caller.answered.get() >= goal ? caller : null;
            });
        }
    }

    /**
     * Follows the manual's three lines: stop the node, start it with the same options, and poll until it has caught up.
     */
    private static void restart(NodeProcess node, ClusterProcesses cluster) throws Exception {
        List<String> lines = Files.readAllLines(RepositoryPaths.resolve("docs/operations/upgrade.md")).stream()
                .dropWhile(line -> !line.startsWith("kill $PID"))
                .limit(3)
                .toList();
        long appliedBefore = appliedIndex(cluster.awaitLeader());
        shell(lines.get(0), node);
        assertEquals(0, node.awaitExit(), node.stderr());
        node.start();
        ClusterProcesses.await("readiness", () -> shell(lines.get(2), node).equals("OK\n") ? node : null);
        assertTrue(appliedIndex(node) >= appliedBefore, "the node is ready before it has caught up");
    }

    private static long appliedIndex(NodeProcess node) throws Exception {
        return Long.parseLong(node.stats().get("applied_index"));
    }

    private static String shell(String line, NodeProcess node) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", line.replace("7481", "" + node.port()));
        shell.environment().put("PID", "" + node.pid());
        Process process = shell.redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), line + ": " + printed);
        return printed;
    }

    @Test
    void clientsOfEveryNodeSeeNoErrorDuringRollingRestart() throws Exception {
        RequiredPrograms.require("redis-cli");
        List<LettuceClientThread> callers = new ArrayList<>();
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder, "--redirect", "forward")
                .grow(3)) {
            for (NodeProcess node : cluster.nodes()) {
                for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                    LettuceClientThread caller = new LettuceClientThread(node, i);
                    callers.add(caller);
                    caller.start();
                }
            }
            awaitMore(callers);
            // The leader is restarted too, and possibly its successor as well.
            for (NodeProcess node : cluster.nodes()) {
                restart(node, cluster);
                awaitMore(callers);
            }
            stopped.set(true);
            for (LettuceClientThread caller : callers) {
                caller.join();
            }
        }
        for (LettuceClientThread caller : callers) {
            caller.check();
            System.out.printf(
                    "%s: %d answers, at most %d ms apart%n",
                    caller.getName(), caller.answered.get(), caller.longestNanos / 1_000_000);
        }
    }
}
