package dev.huck.example.clone;

import static dev.huck.harness.ClusterProcesses.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills a node while most of the reply to a pop is still unsent. */
@Timeout(180)
@Tag("long")
class UnsentPopReplyCrashIT {
    /** An element that is much larger than the socket buffers. */
    static final String JOB = "x".repeat(12 << 20);

    @TempDir
    Path folder;

    ClusterProcesses cluster() {
        return ClusterProcesses.withStableLeader(folder);
    }

    /** The client waits, so its node must claim the element before it replies. The node dies before it can confirm the delivery. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void elementThatAClientHasBegunToReceiveDoesNotReturnByDefault(boolean atLeader) throws Exception {
        try (ClusterProcesses cluster = cluster()) {
            NodeProcess leader = cluster.grow(3).awaitLeader();
            NodeProcess killed = atLeader ? leader : cluster.others(leader).get(0);
            NodeProcess other = cluster.others(leader).get(1);
            try (Socket stuck = new Socket()) {
                sendPop(stuck, killed);
                Await.until(
                        "the client waits", () -> "1".equals(other.info("raft").get("raft_waiting_commands")));
                assertEquals(1L, other.askWithRetry("RPUSH", "jobs", JOB));
                assertEquals('*', stuck.getInputStream().read());
                killed.kill();
            }
            cluster.awaitLeader(cluster.alive());
            redeliverAfter(other, 1000); // This shortens the wait for the claim too.
            Await.until(
                    "the pop is settled",
                    () -> String.valueOf(other.ask("INFO")).contains("unconfirmed_pops:0"));
            assertEquals(0L, other.askWithRetry("LLEN", "jobs"));
        }
    }

    @Test
    void elementOfAnUnsentReplyReturnsWithRedelivery() throws Exception {
        try (ClusterProcesses cluster = cluster()) {
            NodeProcess leader = cluster.grow(3).awaitLeader();
            NodeProcess killed = cluster.others(leader).get(0);
            NodeProcess other = cluster.others(leader).get(1);
            redeliverAfter(other, 3_600_000);
            assertEquals(1L, other.askWithRetry("RPUSH", "jobs", JOB));
            try (Socket stuck = new Socket()) {
                beginPop(stuck, killed);
                killed.kill();
            }
            cluster.awaitLeader(cluster.alive());
            assertEquals(0L, other.askWithRetry("LLEN", "jobs"));
            redeliverAfter(other, 1000);
            awaitJob(other);
        }
    }

    static void killDuringPop(NodeProcess node) throws Exception {
        try (Socket stuck = new Socket()) {
            beginPop(stuck, node);
            node.kill();
        }
    }

    /** Connects, sends a pop, and reads only the first byte of the reply. */
    static void beginPop(Socket stuck, NodeProcess node) throws IOException {
        sendPop(stuck, node);
        assertEquals('*', stuck.getInputStream().read());
    }

    private static void sendPop(Socket stuck, NodeProcess node) throws IOException {
        stuck.setReceiveBufferSize(4096);
        stuck.connect(new InetSocketAddress(node.host(), node.port()));
        stuck.getOutputStream().write("BLPOP jobs 0\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    static void awaitJob(NodeProcess node) throws Exception {
        await("the element", () -> node.ask("LLEN", "jobs").equals(1L) ? true : null);
        assertTrue(JOB.equals(node.askWithRetry("LINDEX", "jobs", 0)), "another element has come back");
    }

    static void redeliverAfter(NodeProcess node, int millis) throws Exception {
        await("the setting", () -> "OK".equals(node.ask("CONFIG", "SET", "redeliver-after", millis)) ? true : null);
    }
}
