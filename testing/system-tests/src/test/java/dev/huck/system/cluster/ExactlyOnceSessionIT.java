package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each increment is applied exactly once when session clients retry while leaders are killed. */
@Tag("long")
class ExactlyOnceSessionIT {
    /** The minimum number of increments; the clients continue until the last killed leader has restarted. */
    private static final int INCREMENTS = Integer.getInteger("huck.it.increments", 1_000);

    private static final int CLIENTS = 4;
    private static final int KILLS = 3;

    @TempDir
    Path folder;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger lost = new AtomicInteger();

    /** A connection to a real node that discards some replies, as if the network had lost them. */
    private final class LossyConnection implements Client {
        private final RespTestClient wire;
        private final BooleanSupplier loses;

        LossyConnection(int port, BooleanSupplier loses) throws IOException {
            this.wire = new RespTestClient(port);
            this.loses = loses;
        }

        @Override
        public CompletionStage<Result> send(Command command) {
            Object[] words = new Object[command.count() + 1];
            words[0] = command.typedName();
            for (int i = 0; i < command.count(); i++) {
                words[i + 1] = command.string(i);
            }
            try {
                attempts.incrementAndGet();
                Object reply = wire.call(words);
                if (loses.getAsBoolean()) {
                    lost.incrementAndGet();
                    return CompletableFuture.failedFuture(new IOException("lost by the test"));
                }
                return CompletableFuture.completedFuture(result(reply));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public CompletionStage<Result> send(ReadOptions options, Command command) {
            return send(command);
        }

        @Override
        public long lastIndex() {
            return 0;
        }

        @Override
        public void close() {
            try {
                wire.close();
            } catch (IOException e) {
                // The connection is dropped either way.
            }
        }
    }

    private static Result result(Object reply) {
        return reply instanceof Long number
                ? new Result.Int(number)
                : reply instanceof RespTestClient.ErrorReply failure
                        ? new Result.Error(failure.message())
                        : new Result.Simple(String.valueOf(reply));
    }

    @Test
    @Timeout(value = 12, unit = TimeUnit.MINUTES)
    void eachIncrementIsAppliedOnceDespiteLostRepliesAndLeaderKills() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(3)) {
            List<Future<Long>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                Random random = new Random(i);
                clients.add(threads.submit(increments(cluster, random)));
            }
            for (int kill = 1; kill <= KILLS; kill++) {
                int mark = INCREMENTS * kill / (KILLS + 1);
                awaitDone(mark, clients);
                NodeProcess leader = cluster.awaitLeader();
                leader.kill();
                int seen = done.get();
                // The other nodes continue without the killed leader, so its log is behind when it restarts.
                awaitDone(seen + 1, clients);
                leader.start();
                cluster.awaitCaughtUp();
            }
            awaitDone(INCREMENTS, clients);
            stopped.set(true);
            long highest = 0;
            for (Future<Long> client : clients) {
                highest = Math.max(highest, client.get());
            }
            System.out.printf(
                    "%d increments by %d attempts, %d replies thrown away, %d leaders killed%n",
                    done.get(), attempts.get(), lost.get(), KILLS);

            assertEquals(done.get(), highest, "the last reply");
            assertEquals(String.valueOf(done.get()), cluster.awaitLeader().askWithRetry("GET", "counter"));
            assertTrue(lost.get() > 0);
            KeyAssertions.assertSameDataOnAllNodes(cluster);
        } finally {
            stopped.set(true);
            threads.shutdownNow();
        }
    }

    /** Waits without a timeout for the given number of increments; fails if a client has failed. */
    private void awaitDone(int count, List<Future<Long>> clients) throws Exception {
        while (done.get() < count) {
            for (Future<Long> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            Thread.sleep(5);
        }
    }

    /**
     * Returns a task that increments the counter, with retries, until it is stopped, and then returns the last reply.
     */
    private Callable<Long> increments(ClusterProcesses cluster, Random random) {
        ExactlyOnceClient.Nodes nodes = leader -> connect(cluster, leader, random);
        return () -> {
            try (ExactlyOnceClient client = new ExactlyOnceClient(nodes, Duration.ofMinutes(2))) {
                long last = 0;
                while (!stopped.get()) {
                    long now = client.send("INCR", "counter").asLong();
                    assertTrue(now > last, () -> "the counter did not increase");
                    last = now;
                    done.incrementAndGet();
                }
                return last;
            }
        };
    }

    private LossyConnection connect(ClusterProcesses cluster, Optional<String> leader, Random random)
            throws IOException {
        int port = leader.map(address -> Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)))
                .orElseGet(() -> cluster.nodes().get(random.nextInt(3)).port());
        return new LossyConnection(port, () -> random.nextInt(10) == 0);
    }
}
