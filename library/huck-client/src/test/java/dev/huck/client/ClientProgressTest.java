package dev.huck.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a proxy's calls complete when a session is full, or a node is stuck. */
@Timeout(180)
class ClientProgressTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Semaphore released = new Semaphore(0);

    public interface Texts {
        @Write
        CompletionStage<String> next(int length);

        @Read
        int block();
    }

    static final class Numbered implements Texts {
        private final transient Semaphore released;
        private int count;

        Numbered(Semaphore released) {
            this.released = released;
        }

        @Override
        public CompletionStage<String> next(int length) {
            return CompletableFuture.completedFuture(++count + " ".repeat(length));
        }

        @Override
        public int block() {
            released.acquireUninterruptibly();
            return count;
        }
    }

    private Machine machine() {
        return Machines.of(Texts.class, new Numbered(released));
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 200_000})
    void manyCallsWithLargeResultsRunOnceAndInOrder(int length) {
        try (TestCluster cluster = TestCluster.of(1, this::machine).start();
                HuckClient client = HuckClient.connect(cluster.node(0).address())) {
            Texts texts = client.as(Texts.class, TIMEOUT);
            List<CompletableFuture<String>> calls = Stream.generate(
                            () -> texts.next(length).thenApply(String::strip).toCompletableFuture())
                    .limit(200)
                    .toList();
            for (int i = 0; i < calls.size(); i++) {
                assertEquals(String.valueOf(i + 1), calls.get(i).join());
            }
        }
    }

    @Test
    @Tag("ci")
    void clientLeavesANodeWhoseStateMachineIsStuck() {
        try (TestCluster cluster = TestCluster.of(3, this::machine).start();
                HuckClient client =
                        HuckClient.connect(cluster.node(cluster.leader()).address())) {
            Texts texts = client.as(Texts.class, TIMEOUT);
            assertEquals("1", texts.next(0).toCompletableFuture().join());
            try {
                try (HuckClient careless =
                        HuckClient.connect(cluster.node(cluster.leader()).address())) {
                    careless.send("block");
                    await().atMost(TIMEOUT).until(released::hasQueuedThreads);
                }
                assertEquals("2", texts.next(0).toCompletableFuture().join());
                assertTrue(released.hasQueuedThreads());
            } finally {
                released.release(3);
            }
        }
    }
}
