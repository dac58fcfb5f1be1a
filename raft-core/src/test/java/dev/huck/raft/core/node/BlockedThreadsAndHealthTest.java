package dev.huck.raft.core.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.machine.StuckCommandDetector;
import java.io.DataInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests what a node does and reports when the application blocks the node's threads, or when snapshots fail. */
class BlockedThreadsAndHealthTest {
    private final AtomicLong clockOffset = new AtomicLong();
    private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private volatile String failingSnapshotStep = "";
    private RaftNode node;
    private Client client;

    private final class PublishingMachine implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            applier.write(
                    context -> {
                        if (command.name().equals("hang")) {
                            block();
                        }
                        context.publish(command.name().getBytes(StandardCharsets.UTF_8), new byte[0]);
                        return 1L;
                    },
                    Reply::integer);
        }

        @Override
        public Snapshot snapshot() {
            if (failingSnapshotStep.equals("capture")) {
                throw new IllegalStateException("can't capture");
            }
            return out -> {
                if (failingSnapshotStep.equals("write")) {
                    throw new IOException("can't write");
                }
            };
        }

        @Override
        public void restore(DataInput in) {}
    }

    @BeforeEach
    void open() throws Exception {
        NodeTestEnvironment environment = new NodeTestEnvironment(store -> store) {
            @Override
            public long nanoTime() {
                return super.nanoTime() + clockOffset.get();
            }
        };
        node = RaftNode.open(
                environment, Options.builder().address("127.0.0.1:1").build(), PublishingMachine::new);
        client = node.client();
        write("first");
    }

    @AfterEach
    void close() {
        released.complete(true);
        node.close();
    }

    private static <T> T resultOf(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private void write(String name) throws Exception {
        assertEquals(1, resultOf(client.send(name)).asLong());
    }

    private void block() {
        blocked.complete(true);
        released.join();
    }

    /** Leaves out the problems, among which the node reports after some seconds that this test's time of day stands still. */
    private List<String> failedChecks() {
        return node.health().without(Health.PROBLEMS).checks().stream()
                .filter(check -> !check.passed())
                .map(Health.Check::name)
                .toList();
    }

    private void assertChecksFailWhileBlocked(String... names) throws Exception {
        resultOf(blocked);
        assertEquals(List.of(), failedChecks());
        clockOffset.addAndGet(TimeUnit.SECONDS.toNanos(StuckCommandDetector.STUCK_AFTER_SECONDS));
        // A thread that was in the middle of a task when the clock jumped looks stuck until that task ends.
        await().pollInterval(Duration.ofMillis(1)).untilAsserted(() -> {
            if (failedChecks().isEmpty()) {
                // The node times a command from when it first notices it, which may have been after the jump.
                clockOffset.addAndGet(TimeUnit.SECONDS.toNanos(StuckCommandDetector.STUCK_AFTER_SECONDS));
            }
            assertEquals(List.of(names), failedChecks());
            assertFalse(node.health().isReady());
        });
    }

    private void assertNodeRecovers() {
        released.complete(true);
        await().pollInterval(Duration.ofMillis(1)).until(() -> failedChecks().isEmpty());
    }

    /** Returns the result of a call in a message listener, or the exception that the call threw. */
    private Object callInListener(Callable<Object> call) throws Exception {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        node.listen("notify", message -> {
            try {
                outcome.complete(call.call());
            } catch (Exception e) {
                outcome.complete(e);
            }
        });
        write("notify");
        return resultOf(outcome);
    }

    @ParameterizedTest
    @ValueSource(strings = {"join", "get", "timed get", "dependent stage", "snapshot", "exactly once", "awaitClose"})
    void waitingForTheNodeInAListenerFailsAtOnce(String wait) throws Exception {
        Object outcome = callInListener(() -> switch (wait) {
            case "join" -> client.send("other").toCompletableFuture().join();
            case "get" -> client.send("other").toCompletableFuture().get();
            case "timed get" -> resultOf(client.send("other"));
            case "dependent stage" -> resultOf(client.send("other").thenApply(Result::asLong));
            case "snapshot" -> resultOf(node.snapshot());
            case "exactly once" -> new ExactlyOnceClient(leader -> node.client()).send("other");
            default -> {
                node.awaitClose();
                yield "closed";
            }
        });
        String reason = assertInstanceOf(IllegalStateException.class, outcome).getMessage();
        assertTrue(reason.contains("test-machine") && reason.contains("another thread"), reason);
        write("afterwards");
    }

    @Test
    void listenerMayWaitForAReplyThatNeedsNoOtherThread() throws Exception {
        assertEquals(
                "PONG",
                callInListener(() -> resultOf(node.client().send("ping")).asString()));
    }

    @Test
    void waitingInACallbackFailsAtOnce() throws Exception {
        CompletionStage<Result> nested = client.send("hang")
                .thenApply(first -> client.send("other").toCompletableFuture().join());
        released.complete(true);
        ExecutionException failure = assertThrows(ExecutionException.class, () -> resultOf(nested));
        assertInstanceOf(IllegalStateException.class, failure.getCause());
        write("afterwards");
    }

    @Test
    void waitingInACallbackOnTheEventLoopFailsAtOnce() throws Exception {
        client.send("hang");
        resultOf(blocked);
        CompletionStage<Void> nested = node.snapshot()
                .thenRun(() -> node.shrinkLog().toCompletableFuture().join());
        released.complete(true);
        ExecutionException failure = assertThrows(ExecutionException.class, () -> resultOf(nested));
        assertInstanceOf(IllegalStateException.class, failure.getCause());
        write("afterwards");
    }

    @Test
    void waitingInACallbackOfShrinkLogFailsAtOnce() throws Exception {
        CompletableFuture<CompletionStage<Result>> nested = new CompletableFuture<>();
        client.send("hang");
        resultOf(blocked);
        // The snapshot's callback holds up the event loop, so the log can't be shrunk before its callback is set.
        node.snapshot()
                .thenRun(() -> nested.complete(node.shrinkLog()
                        .thenApply(done ->
                                client.send("other").toCompletableFuture().join())));
        released.complete(true);
        ExecutionException failure = assertThrows(ExecutionException.class, () -> resultOf(resultOf(nested)));
        assertInstanceOf(IllegalStateException.class, failure.getCause());
    }

    @Test
    void listenerCanCloseItsNode() throws Exception {
        node.listen("notify", message -> node.close());
        client.send("notify");
        resultOf(node.closed());
        assertTrue(node.health().hasFailed("node"));
    }

    @Test
    void stuckCommandFailsReadinessButAsksForNoRestart() throws Exception {
        client.send("hang");
        assertChecksFailWhileBlocked("machine");
        assertNodeRecovers();
    }

    @Test
    void stuckListenerAsksForARestartAndTheLogDoesNotBlameTheCommand() throws Exception {
        CompletableFuture<String> logged = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                logged.complete(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(StuckCommandDetector.class);
        logger.addAppender(appender);
        try {
            node.listen("notify", message -> block());
            client.send("notify");
            assertChecksFailWhileBlocked("machine", Health.THREADS);
            String advice = resultOf(logged);
            assertTrue(advice.startsWith("a listener or callback") && !advice.contains("force-config"), advice);
        } finally {
            logger.detachAppender(appender);
        }
        assertNodeRecovers();
    }

    @Test
    void blockedEventLoopAsksForARestart() throws Exception {
        node.listen("notify", message -> {
            // The snapshot needs this thread, so the callback is registered before the event loop completes the stage.
            node.snapshot().thenRun(this::block);
        });
        client.send("notify");
        resultOf(blocked);
        clockOffset.addAndGet(TimeUnit.SECONDS.toNanos(StuckCommandDetector.STUCK_AFTER_SECONDS));
        assertTrue(node.health().hasFailed(Health.THREADS), node.health().toString());
        assertNodeRecovers();
    }

    @ParameterizedTest
    @ValueSource(strings = {"capture", "write"})
    void failedSnapshotShowsInHealthAndMetricsUntilASnapshotSucceeds(String step) throws Exception {
        failingSnapshotStep = step;
        assertThrows(ExecutionException.class, () -> resultOf(node.snapshot()));
        assertEquals(List.of(Health.SNAPSHOTS), failedChecks());
        assertTrue(node.health().toString().contains("can't " + step));
        assertEquals(1, snapshotsFailingMetric());
        assertTrue(node.health().isReady());

        failingSnapshotStep = "";
        resultOf(node.snapshot());
        assertEquals(List.of(), failedChecks());
        assertEquals(0, snapshotsFailingMetric());
    }

    private double snapshotsFailingMetric() {
        return node.measurements().stream()
                .filter(metric -> metric.name().equals("huck_snapshots_failing"))
                .findFirst()
                .orElseThrow()
                .samples()
                .get(0)
                .value();
    }
}
