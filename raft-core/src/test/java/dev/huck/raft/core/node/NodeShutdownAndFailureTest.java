package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeListener;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.DelegatingLogStore;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a node stops, both on request and when its log store, disk, consensus core or state machine fails. */
@Timeout(60)
class NodeShutdownAndFailureTest {
    @Test
    void tooLongAdvertisedAddressFailsStartup() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        String address = "h".repeat(Member.MAX_ADDRESS_LENGTH) + ":1";
        HuckException refused = assertThrows(
                HuckException.StartFailed.class,
                () -> world.open(Options.builder().advertise(address)));
        assertTrue(String.valueOf(refused.getMessage()).contains("shorter --advertise"), refused.getMessage());
    }

    @Test
    void closedNodeRecordsCleanShutdown() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        RaftNode node = world.open();
        assertFalse(isMarkedClean(world));
        node.close();
        assertTrue(isMarkedClean(world));
    }

    /** The join fails long after {@code open} has returned. */
    @Test
    void nodeThatCannotJoinReportsCauseToListener() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        CompletableFuture<Optional<HuckException>> reported = new CompletableFuture<>();
        RaftNode node = world.open(Options.builder()
                .join("127.0.0.1:2")
                .joinTimeout(Duration.ofMillis(1))
                .listener(end(reported)));
        HuckException thrown = assertThrows(HuckException.StartFailed.class, node::awaitClose);
        assertEquals(Optional.of(thrown), reported.get(10, TimeUnit.SECONDS));
        assertTrue(String.valueOf(thrown.getMessage()).contains("127.0.0.1:2"), thrown.getMessage());
    }

    @Test
    void closedNodeReportsNoFailureToListener() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        CompletableFuture<Optional<HuckException>> reported = new CompletableFuture<>();
        world.open(Options.builder().listener(end(reported))).close();
        assertEquals(Optional.empty(), reported.get(10, TimeUnit.SECONDS));
    }

    private static NodeListener end(CompletableFuture<Optional<HuckException>> reported) {
        return new NodeListener() {
            @Override
            public void happened(NodeEvent event) {}

            @Override
            public void ended(Optional<HuckException> cause) {
                reported.complete(cause);
            }
        };
    }

    @Test
    void errorInLogStoreStopsNodeWithoutCleanShutdownMark() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void append(List<LogEntry> entries) throws IOException {
                if (entries.stream().anyMatch(entry -> LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS)) {
                    throw new OutOfMemoryError("planned");
                }
                super.append(entries);
            }
        });
        RaftNode node = world.open();
        awaitLeader(node);
        var answer = node.client().send("inc");
        HuckException stopped = assertThrows(HuckException.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("planned"), stopped.getMessage());
        assertFalse(isMarkedClean(world));
        String reported = answer.toCompletableFuture().get(10, TimeUnit.SECONDS).toString();
        assertTrue(reported.contains("UNKNOWN"), reported);
    }

    /** A joining node's first task for the log thread is to change from its own durability to the default. */
    @Test
    @Timeout(20)
    void logThreadThatFailsWhileTheNodeIsConstructedStopsTheNode() {
        CompletableFuture<EventThread> logThread = new CompletableFuture<>();
        NodeTestEnvironment world =
                new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
                    @Override
                    public void sync() throws IOException {
                        if (logThread.isDone()) {
                            throw new IOException("planned");
                        }
                        super.sync();
                    }
                }) {
                    @Override
                    public EventThread newThread(String name) {
                        EventThread thread = super.newThread(name);
                        if (name.equals("log")) {
                            logThread.complete(thread);
                        }
                        return thread;
                    }

                    // The constructor calls this method after it has posted that task.
                    @Override
                    public RandomGenerator random() {
                        if (logThread.isDone()) {
                            CompletableFuture.runAsync(() -> {}, logThread.join()::execute)
                                    .join();
                        }
                        return super.random();
                    }
                };
        RaftNode node = world.open(Options.builder()
                .join("127.0.0.1:2")
                .joinTimeout(Duration.ofHours(1))
                .durability(Durability.LOW));
        HuckException stopped = assertThrows(HuckException.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("planned"), stopped.getMessage());
    }

    @Test
    void lambdaLinkFailureCausedByFullHeapIsReportedAsOutOfMemory() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void append(List<LogEntry> entries) throws IOException {
                if (entries.stream().anyMatch(entry -> LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS)) {
                    throw new BootstrapMethodError("no link", new Exception(new OutOfMemoryError("planned")));
                }
                super.append(entries);
            }
        });
        RaftNode node = world.open();
        awaitLeader(node);
        node.client().send("inc");
        HuckException stopped = assertThrows(HuckException.class, node::awaitClose);
        assertTrue(
                stopped.getMessage().startsWith("ERR the node stopped: out of memory: planned. Give it a larger heap"),
                stopped.getMessage());
    }

    @Test
    void writeQueuedBehindFailingEntryIsReportedAsNotExecuted() throws Exception {
        CountDownLatch underWay = new CountDownLatch(1);
        CountDownLatch sent = new CountDownLatch(1);
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void append(List<LogEntry> entries) throws IOException {
                if (entries.stream().anyMatch(entry -> LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS)) {
                    underWay.countDown();
                    awaitUninterruptibly(sent);
                    throw new OutOfMemoryError("planned");
                }
                super.append(entries);
            }
        });
        // A write waits at most one heartbeat interval for the entry in flight.
        RaftNode node = world.open(Options.builder()
                .heartbeat(Duration.ofSeconds(20))
                .electionTimeoutMin(Duration.ofSeconds(60))
                .electionTimeoutMax(Duration.ofSeconds(61)));
        awaitLeader(node);
        node.client().send("inc");
        awaitUninterruptibly(underWay);
        // The event loop has finished its iteration.
        node.client().send("raftpeers").toCompletableFuture().get(10, TimeUnit.SECONDS);
        var answer = node.client().send("inc");
        sent.countDown();
        assertThrows(HuckException.class, node::awaitClose);
        String reported = answer.toCompletableFuture().get(10, TimeUnit.SECONDS).toString();
        assertTrue(reported.contains("nothing was done"), reported);
    }

    @ParameterizedTest
    @MethodSource("ofEveryKind")
    void failedFinalSyncIsReportedByAwaitClose(Throwable planned) throws Exception {
        CountDownLatch armed = new CountDownLatch(1);
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void sync() throws IOException {
                if (armed.getCount() == 0) {
                    raise(planned);
                }
                super.sync();
            }
        });
        RaftNode node = world.open(Options.builder().durability(Durability.MEDIUM));
        awaitLeader(node);
        armed.countDown();
        node.close();
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("planned"), stopped.getMessage());
        assertFalse(isMarkedClean(world));
    }

    @ParameterizedTest
    @MethodSource("exceptions")
    void logThatFailsToCloseDoesNotBlockShutdown(Throwable planned) throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void close() throws IOException {
                raise(planned);
            }
        });
        RaftNode node = world.open();
        node.close();
        assertTrue(world.transportClosed);
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("planned"), stopped.getMessage());
    }

    @ParameterizedTest
    @MethodSource("ofEveryKind")
    void diskErrorBelowHighDurabilityIsRecordedAsPossibleDataLoss(Throwable planned) throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void append(List<LogEntry> entries) throws IOException {
                if (entries.stream().anyMatch(entry -> LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS)) {
                    raise(planned);
                }
                super.append(entries);
            }
        });
        RaftNode node = world.open(Options.builder().durability(Durability.MEDIUM));
        awaitLeader(node);
        node.client().send("inc");
        assertThrows(HuckException.class, node::awaitClose);
        // A program error says nothing about the disk: the operating system still has the written data.
        boolean ofTheDisk = planned instanceof IOException || planned instanceof UncheckedIOException;
        assertEquals(
                ofTheDisk ? DataLossCause.POWER : DataLossCause.NONE,
                world.record().loss());
    }

    static Stream<Throwable> ofEveryKind() {
        return Stream.concat(exceptions(), Stream.of(new OutOfMemoryError("planned")));
    }

    static Stream<Throwable> exceptions() {
        return Stream.of(
                new IOException("planned"),
                new UncheckedIOException(new IOException("planned")),
                new IllegalStateException("planned"));
    }

    private static void raise(Throwable planned) throws IOException {
        if (planned instanceof IOException e) {
            throw e;
        } else if (planned instanceof RuntimeException e) {
            throw e;
        } else if (planned instanceof Error e) {
            throw e;
        }
        throw new AssertionError(planned);
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void failedAppendRecordsLastSyncedIndexAtEveryDurability(Durability level) throws Exception {
        long[] last = new long[1];
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void append(List<LogEntry> entries) throws IOException {
                if (entries.stream().anyMatch(entry -> LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS)) {
                    throw new IOException("planned");
                }
                super.append(entries);
            }

            @Override
            public void sync() throws IOException {
                super.sync();
                last[0] = last().index();
            }
        });
        RaftNode node = world.open(Options.builder().durability(level));
        awaitLeader(node);
        node.client().send("inc");
        assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertEquals(last[0], world.record().trusted());
        assertEquals(
                level == Durability.HIGH ? DataLossCause.NONE : DataLossCause.POWER,
                world.record().loss());
    }

    @Test
    void entriesOfFailedSyncAreRecordedAsUntrusted() throws Exception {
        AtomicBoolean armed = new AtomicBoolean();
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void sync() throws IOException {
                if (armed.get()) {
                    throw new IOException("planned");
                }
                super.sync();
            }
        });
        RaftNode node = world.open();
        awaitLeader(node);
        node.client().send("inc").toCompletableFuture().get(10, TimeUnit.SECONDS);
        long synced = node.raft().last().index();
        armed.set(true);
        node.client().send("inc");
        assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertEquals(synced, world.record().trusted());
    }

    @Test
    void pendingMembershipChangeFailsWithUnknownOutcomeWhenNodeStops() throws Exception {
        CountDownLatch armed = new CountDownLatch(1);
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public void append(List<LogEntry> entries) throws IOException {
                if (armed.getCount() == 0) {
                    throw new IOException("planned");
                }
                super.append(entries);
            }
        });
        RaftNode node = world.open();
        awaitLeader(node);
        NodeTestEnvironment.changeAddress(node, node.address());
        armed.countDown();
        assertUnknown(node.changeMembers(
                MembershipChange.builder().move(node.address(), "127.0.0.1:3").build()));
    }

    @Test
    void pendingLogShrinkFailsWithUnknownOutcomeWhenNodeStops() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public boolean shrink() throws IOException {
                throw new IOException("planned");
            }
        });
        assertUnknown(world.open().shrinkLog());
    }

    /** The shrink in this test would never finish if it blocked appends. */
    @Test
    void nodeAppendsEntriesWhileLogShrinks() throws Exception {
        long[] lastWhenItBegan = {-1};
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public boolean shrink() {
                if (lastWhenItBegan[0] < 0) {
                    lastWhenItBegan[0] = last().index();
                }
                return last().index() < lastWhenItBegan[0] + 2;
            }
        });
        RaftNode node = world.open();
        awaitLeader(node);
        CompletionStage<Void> shrunk = node.shrinkLog();
        NodeTestEnvironment.changeAddress(node, "127.0.0.1:2");
        NodeTestEnvironment.changeAddress(node, "127.0.0.1:3");
        shrunk.toCompletableFuture().get(10, TimeUnit.SECONDS);
        node.close();
    }

    private static void assertUnknown(CompletionStage<?> call) {
        ExecutionException end = assertThrows(
                ExecutionException.class, () -> call.toCompletableFuture().get(10, TimeUnit.SECONDS));
        assertInstanceOf(HuckException.OutcomeUnknown.class, end.getCause());
    }

    @Test
    void hangingDiskDoesNotBlockShutdownForever() throws Exception {
        CountDownLatch armed = new CountDownLatch(1);
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        ManualTimeoutEnvironment world =
                new ManualTimeoutEnvironment(store -> hangingSync(store, armed, entered, released));
        RaftNode node = world.open();
        awaitLeader(node);
        // The next sync is the final sync of the shutdown.
        node.client().send("inc").toCompletableFuture().get(10, TimeUnit.SECONDS);
        armed.countDown();
        node.shutdown();
        entered.await();
        world.fireShutdownTimeout();
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("disk has not answered"), stopped.getMessage());
        assertTrue(world.transportClosed);
        released.countDown();
    }

    @Test
    void failedNodeReportsNoClusterHealthWhileItWaitsForItsDisk() throws Exception {
        CountDownLatch armed = new CountDownLatch(1);
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        RaftNode node = new NodeTestEnvironment(store -> hangingSync(store, armed, entered, released)).open();
        awaitLeader(node);
        node.clusterHealth().toCompletableFuture().get(10, TimeUnit.SECONDS);
        armed.countDown();
        CompletionStage<?> write = node.client().send("inc");
        entered.await();
        node.kill();
        try {
            ExecutionException refused = assertThrows(
                    ExecutionException.class,
                    () -> node.clusterHealth().toCompletableFuture().get(10, TimeUnit.SECONDS));
            assertInstanceOf(HuckException.Stopped.class, refused.getCause());
            assertFalse(node.closed().toCompletableFuture().isDone());
        } finally {
            released.countDown();
            node.close();
        }
        assertTrue(
                write.toCompletableFuture().get(10, TimeUnit.SECONDS).toString().contains("UNKNOWN"));
    }

    private static LogStore hangingSync(
            LogStore store, CountDownLatch armed, CountDownLatch entered, CountDownLatch released) {
        return new DelegatingLogStore(store) {
            @Override
            public void sync() throws IOException {
                if (armed.getCount() == 0) {
                    entered.countDown();
                    awaitUninterruptibly(released);
                }
                super.sync();
            }
        };
    }

    @Test
    void violatedCoreInvariantStopsNodeWithoutSendingMessages() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        RaftNode node = world.open();
        awaitLeader(node);
        long self = node.raft().storeId();
        long term = node.raft().term();
        long cluster = world.record().clusterId();
        Append usurper = new Append(self + 1, self, term, 1, 1, LogPosition.START, List.of(), 0);
        world.receive(
                new PeerEnvelope(cluster, 0, self, "127.0.0.1:2", new DataDirectoryIncarnation(1, 1), 0, usurper));
        Append later = new Append(self + 1, self, term + 1, 2, 2, LogPosition.START, List.of(), 0);
        world.receive(new PeerEnvelope(cluster, 0, self, "127.0.0.1:2", new DataDirectoryIncarnation(1, 1), 0, later));
        HuckException stopped = assertThrows(HuckException.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("two leaders in term " + term), stopped.getMessage());
        assertEquals(List.of(), world.sent);
        assertEquals(term, node.raft().term());
    }

    @Test
    void corruptEntryStopsNodeWithoutRecordingDataLoss() throws Exception {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> new DelegatingLogStore(store) {
            @Override
            public boolean shrink() throws IOException {
                throw new CorruptLogException("log: entry 1: checksum", 1);
            }
        });
        RaftNode node = world.open();
        awaitLeader(node);
        node.shrinkLog(); // Any reader would do, because all log access goes through the same queue.
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("start this node again"), stopped.getMessage());
        assertEquals(DataLossCause.NONE, world.record().loss());
    }

    @Test
    void hangingMachineBlocksNeitherShutdownNorInProcessClients() throws Exception {
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        ManualTimeoutEnvironment world = new ManualTimeoutEnvironment(store -> store);
        RaftNode node = world.open(Options.builder(), () -> {
            entered.countDown();
            awaitUninterruptibly(released);
            return false;
        });
        awaitLeader(node);
        var answer = node.client().send("error");
        entered.await();
        node.shutdown();
        world.fireShutdownTimeout();
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("the machine has not answered"), stopped.getMessage());
        String reported = answer.toCompletableFuture().get(10, TimeUnit.SECONDS).toString();
        assertTrue(reported.contains("UNKNOWN"), reported);
        released.countDown();
    }

    @Test
    void nodeThatFailsDuringShutdownStillStops() throws Exception {
        NodeTestEnvironment world = new ManualTimeoutEnvironment(store -> store) {
            @Override
            void onTimeoutScheduled() {
                throw new IllegalStateException("planned");
            }
        };
        RaftNode node = world.open();
        node.close();
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("planned"), stopped.getMessage());
        assertTrue(world.transportClosed);
    }

    /**
     * An environment in which the test triggers the ten-second timeout for which a stopping node waits for its threads.
     */
    private static class ManualTimeoutEnvironment extends NodeTestEnvironment {
        private final CompletableFuture<Runnable> timeout = new CompletableFuture<>();

        ManualTimeoutEnvironment(UnaryOperator<LogStore> logStore) {
            super(logStore);
        }

        void onTimeoutScheduled() {}

        /** Waits until the shutdown timeout is scheduled, and then fires it. */
        void fireShutdownTimeout() throws Exception {
            timeout.get().run();
        }

        @Override
        public EventThread newThread(String name) {
            EventThread real = super.newThread(name);
            if (!name.equals("loop")) {
                return real;
            }
            return new EventThread() {
                @Override
                public void execute(Runnable task) {
                    real.execute(task);
                }

                @Override
                public Timer schedule(long delayNanos, Runnable task) {
                    if (delayNanos != TimeUnit.SECONDS.toNanos(10)) {
                        return real.schedule(delayNanos, task);
                    }
                    onTimeoutScheduled();
                    AtomicBoolean cancelled = new AtomicBoolean();
                    timeout.complete(() -> real.execute(() -> {
                        if (!cancelled.get()) {
                            task.run();
                        }
                    }));
                    return () -> cancelled.set(true);
                }

                @Override
                public void close() {
                    real.close();
                }
            };
        }
    }

    private static void awaitLeader(RaftNode node) throws InterruptedException {
        while (node.status().role() != Role.LEADER) {
            Thread.sleep(1);
        }
    }

    private static boolean isMarkedClean(NodeTestEnvironment world) throws IOException {
        return world.record().clean();
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        boolean interrupted = false;
        while (true) {
            try {
                latch.await();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
