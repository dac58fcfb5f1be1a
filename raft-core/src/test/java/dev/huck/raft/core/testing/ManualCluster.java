package dev.huck.raft.core.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.GroupHost;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.FaultyCounterMachine;
import dev.huck.runtime.testing.ManualEventThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Runs whole nodes on the test's thread, with a manually advanced clock. Frames arrive at once. Unlike the simulator, it injects
 * no faults of its own, so a test can arrange one exact situation.
 */
public final class ManualCluster {
    private static final long STEP_MILLIS = 10;
    private static final long MAX_WAIT_MILLIS = 60_000;

    private final ManualEventThread thread = new ManualEventThread();
    private final Map<String, Gateway> gateways = new HashMap<>();

    /** Selects the messages of the default group that are lost. */
    public Predicate<PeerEnvelope> loses = envelope -> false;

    /** Returns the address of the node with the given number. */
    public static String address(int number) {
        return "127.0.0.1:" + number;
    }

    /** Starts the node with the given number on an empty disk. */
    public TestNode start(int number, Options.Builder options) {
        return new TestNode(number).start(options);
    }

    /** Starts a cluster of voters, numbered from 1, whose first node is the leader. */
    public List<TestNode> startVoters(int count, Supplier<Options.Builder> options) {
        List<TestNode> nodes = new ArrayList<>(List.of(start(1, options.get())));
        for (int number = 2; number <= count; number++) {
            TestNode joining = start(number, options.get().join(address(1)));
            runUntil(() -> joining.node.raft().configuration().isVoter(joining.storeId())
                    && !joining.node.raft().configuration().isJoint());
            nodes.add(joining);
        }
        run(100);
        return nodes;
    }

    /** Runs all tasks that become due within the given time. */
    public void run(long millis) {
        thread.run();
        for (long passed = 0; passed < millis; passed += STEP_MILLIS) {
            thread.advanceTime(TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS));
        }
    }

    public void runUntil(BooleanSupplier condition) {
        run(0);
        for (long passed = 0; !condition.getAsBoolean(); passed += STEP_MILLIS) {
            assertTrue(passed < MAX_WAIT_MILLIS, "the condition was not met within a simulated minute");
            run(STEP_MILLIS);
        }
    }

    /** Runs until a call has completed, and returns its result. */
    public <T> T await(CompletionStage<T> call) {
        CompletableFuture<T> future = call.toCompletableFuture();
        runUntil(future::isDone);
        return future.getNow(null);
    }

    /** Runs until a call has failed, and returns the cause. */
    public Throwable awaitFailure(CompletionStage<?> call) {
        return assertThrows(CompletionException.class, () -> await(call)).getCause();
    }

    /** One node with its disk, which outlasts a restart. */
    public class TestNode extends NodeTestEnvironment {
        /** The node's requests to its transport about clients, as text. */
        public final List<String> clientRedirects = new ArrayList<>();

        public RaftNode node;
        /** Runs when the node starts its transport, which it does before it starts its event loop. */
        public Consumer<RaftNode> onTransportStart = starting -> {};

        private final int number;
        private final SplittableRandom random;
        private final MemoryLogStore log = new MemoryLogStore();
        private final List<Runnable> delayedMachineTasks = new ArrayList<>();
        private boolean isMachineThreadOccupied;

        public TestNode(int number) {
            super(UnaryOperator.identity());
            this.number = number;
            this.random = new SplittableRandom(number);
        }

        public TestNode start(Options.Builder options) {
            return start(options, () -> new FaultyCounterMachine(() -> false));
        }

        public TestNode start(Options.Builder options, Supplier<Machine> machine) {
            node = RaftNode.open(this, options.address(address(number)).build(), machine);
            run(0);
            return this;
        }

        public long storeId() {
            return node.raft().storeId();
        }

        /** Takes the node's first snapshot, and returns a copy in the given folder. */
        public Path backUp(Path folder) throws IOException {
            await(node.snapshot());
            try (Disk.File snapshot = disk.open(disk.list("snapshots").get(0))) {
                byte[] bytes = new byte[(int) snapshot.length()];
                snapshot.read(0, bytes, 0, bytes.length);
                return Files.write(folder.resolve("backup"), bytes);
            }
        }

        /** Sets whether another group occupies the state machine's thread, so that this node's tasks wait. */
        public void occupyMachineThread(boolean isOccupied) {
            isMachineThreadOccupied = isOccupied;
            if (!isOccupied) {
                thread.executeAll(delayedMachineTasks);
                delayedMachineTasks.clear();
            }
        }

        /** Queues a message from the address of node 9, which the test plays. */
        public void receive(long clusterId, long receiver, PeerMessage message) {
            node.received(PeerCodec.encode(new PeerEnvelope(
                    clusterId, 0, receiver, address(9), new DataDirectoryIncarnation(1, 1), 0, message)));
        }

        /** Returns the messages of one type that the node has sent. */
        public <T extends PeerMessage> List<T> sent(Class<T> type) {
            return sent.stream()
                    .map(PeerEnvelope::message)
                    .filter(type::isInstance)
                    .map(type::cast)
                    .toList();
        }

        @Override
        public long nanoTime() {
            return thread.now();
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public LogStore openLog(Durability durability) {
            return new DelegatingLogStore(log) {
                @Override
                public void close() {}
            };
        }

        @Override
        public EventThread newThread(String name) {
            return new EventThread() {
                private boolean isClosed;

                @Override
                public void execute(Runnable task) {
                    if (isUsedByAnother()) {
                        delayedMachineTasks.add(task);
                    } else if (!isClosed) {
                        thread.execute(task);
                    }
                }

                @Override
                public Timer schedule(long delayNanos, Runnable task) {
                    return thread.schedule(delayNanos, () -> execute(task));
                }

                @Override
                public boolean isUsedByAnother() {
                    return isMachineThreadOccupied && name.equals("machine");
                }

                @Override
                public void close() {
                    isClosed = true;
                }
            };
        }

        @Override
        public Transport openTransport() {
            return new Transport() {
                @Override
                public String address() {
                    return ManualCluster.address(number);
                }

                @Override
                public void start(Gateway gateway) {
                    gateways.put(address(), gateway);
                    onTransportStart.accept((RaftNode) gateway);
                }

                @Override
                public void send(String address, Lane lane, byte[] frame) {
                    deliver(address, frame);
                }

                @Override
                public Collection<CommandSpec> commands() {
                    return List.of();
                }

                @Override
                public String answerPeer(Command command) {
                    return command.name() + " at node " + number;
                }

                @Override
                public CompletionStage<Void> moveClients(String address, Duration within) {
                    clientRedirects.add("move to " + address);
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void leaveClients() {
                    clientRedirects.add("disconnect");
                }

                @Override
                public void stopClients() {}

                @Override
                public void close() {
                    gateways.remove(address());
                }
            };
        }

        private void deliver(String address, byte[] frame) {
            boolean isLost = false;
            if (!GroupHost.isForGroups(frame)) {
                PeerEnvelope envelope = assertDoesNotThrow(() -> PeerCodec.decode(frame));
                sent.add(envelope);
                isLost = loses.test(envelope);
            }
            Gateway receiver = gateways.get(address);
            if (receiver != null && !isLost) {
                receiver.received(frame);
            }
        }
    }
}
