package dev.huck.example.timeseries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the time series server on a real cluster whose leader is killed. */
@Tag("ci")
class TimeSeriesClusterTest {
    private final CountDownLatch ticked = new CountDownLatch(2);

    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(3, TickCountingTimeSeries::new).options(options -> options.logTailBytes(0));

    @TempDir
    Path folder;

    private final class TickCountingTimeSeries extends TimeSeries {
        @Override
        public void tick(WriteContext context) {
            super.tick(context);
            ticked.countDown();
        }
    }

    private static Result send(Node node, ReadOptions options, String name, Object... arguments) {
        try (Client client = node.client()) {
            return client.send(options, Command.of(name, arguments))
                    .toCompletableFuture()
                    .join()
                    .orThrow();
        }
    }

    /** Returns the highest index that any node has applied, which covers all acknowledged writes. */
    private long applied() {
        return IntStream.range(0, 3)
                .mapToLong(number -> cluster.node(number).status().appliedIndex())
                .max()
                .orElseThrow();
    }

    private static void await(Node node, Predicate<NodeStatus> condition) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.test(node.status())) {
            assertTrue(System.nanoTime() - end < 0, () -> "the node gets no further than " + node.status());
            Thread.sleep(5);
        }
    }

    private void write(Random random, int points) {
        for (int i = 0; i < points; i++) {
            cluster.send("write", "a", random.nextInt(100), random.nextInt(1_000));
        }
    }

    @Test
    void restartedAndNewlyJoinedNodesHaveTheSamePoints() throws InterruptedException {
        Random random = new Random(1);
        write(random, 200);
        int killed = cluster.killLeader();
        write(random, 200);
        Node leader = cluster.node(cluster.leader());
        // Two snapshots delete the log up to the first of them, so lagging nodes must install a snapshot, whichever
        // node leads.
        for (int i = 0; i < 2; i++) {
            long written = applied();
            for (Node node : List.of(cluster.node((killed + 1) % 3), cluster.node((killed + 2) % 3))) {
                await(node, status -> status.appliedIndex() >= written);
                send(node, ReadOptions.DEFAULT, "raft", "snapshot", "now");
            }
            write(random, 1);
        }
        Options late = Options.builder()
                .address("127.0.0.1:0")
                .directory(folder)
                .join(leader.address())
                .build();
        try (Node joined = Node.open(late, TimeSeries::new)) {
            cluster.restart(killed);
            Result expected = cluster.send("query", "a", "-", "+");
            long index = applied();
            ReadOptions local = ReadOptions.at(Consistency.LOW).minIndex(index);
            for (Node node : List.of(cluster.node(0), cluster.node(1), cluster.node(2), joined)) {
                await(
                        node,
                        status -> status.appliedIndex()
                                >= index); // A read with a minimum index waits only briefly, so wait here first.
                assertEquals(expected, send(node, local, "query", "a", "-", "+"));
            }
            await(joined, status -> status.snapshotIndex() > 0);
        }
    }

    @Test
    void newLeaderRemovesExpiredPoints() throws InterruptedException {
        cluster.send("retain", "a", 1);
        cluster.send("write", "a", 5);
        cluster.killLeader();
        assertTrue(ticked.await(30, TimeUnit.SECONDS));
        assertEquals(new Result.Array(List.of()), cluster.send("query", "a", "-", "+"));
    }

    @Test
    void lineProtocolIsServedOnTheClientPort() throws IOException {
        String[] address = cluster.node(cluster.leader()).address().split(":");
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.getOutputStream().write("put a 1.5 10\nput a x\nput a 2.5\n".getBytes(StandardCharsets.US_ASCII));
            BufferedReader answers =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            assertEquals("OK", answers.readLine());
            assertEquals("ERR a value must be a number such as 21.5 or -3e8", answers.readLine());
            assertEquals("OK", answers.readLine());
        }
        Result.Array points = (Result.Array) cluster.send("query", "a", "-", "+");
        assertEquals(2, points.elements().size());
    }
}
