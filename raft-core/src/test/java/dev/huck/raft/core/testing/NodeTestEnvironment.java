package dev.huck.raft.core.testing;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.group.GroupHost;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.process.TaskQueueThread;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.testing.FaultyCounterMachine;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** An environment for running a whole node on real threads, in which the test controls the disk and plays the peers. */
public class NodeTestEnvironment implements NodeEnvironment {
    public final MemoryDisk disk = new MemoryDisk();
    public final List<PeerEnvelope> sent = new CopyOnWriteArrayList<>();
    private final UnaryOperator<LogStore> logStore;
    private volatile Gateway gateway;
    private final AtomicLong seed = new AtomicLong(7);
    public volatile boolean transportClosed;
    public volatile Optional<Instant> certificateExpiry = Optional.empty();
    public volatile String boot = "boot";
    /** The log stores that the next calls of {@code openLog} return. */
    public final Queue<LogOpener> logs = new ArrayDeque<>();
    /** Whether setting a damaged log aside fails, which interrupts a start at that point. */
    public boolean setAsideFails;
    /** For each log that was set aside, the data loss that the node file recorded at that time. */
    public final List<DataLossCause> setAside = new ArrayList<>();

    /** Opens a log. */
    public interface LogOpener {
        public LogStore open() throws IOException;
    }

    /**
     * @param logStore wraps a working log store, for example to inject faults
     */
    public NodeTestEnvironment(UnaryOperator<LogStore> logStore) {
        this.logStore = logStore;
    }

    public RaftNode open() {
        return open(Options.builder());
    }

    public RaftNode open(Options.Builder builder) {
        return open(builder, () -> false);
    }

    /**
     * @param broken tells the state machine whether its fault-injecting commands fail
     */
    public RaftNode open(Options.Builder builder, BooleanSupplier broken) {
        Options options = builder.address("127.0.0.1:1").build();
        return RaftNode.open(this, options, () -> new FaultyCounterMachine(broken));
    }

    /** Returns the basis that a join request must name to be carried out without a confirmation. */
    public static LogPosition basis(RaftNode leader) {
        return new LogPosition(
                leader.raft().configuration().index(), leader.status().term());
    }

    /**
     * Changes the address in a single node's configuration, retrying while the node is busy with its own membership
     * changes.
     */
    public static void changeAddress(RaftNode node, String address) throws Exception {
        MembershipChange move =
                MembershipChange.builder().move(node.address(), address).build();
        while (true) {
            try {
                node.changeMembers(move).toCompletableFuture().get(10, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException e) {
                boolean early =
                        e.getCause() instanceof HuckException.Busy || e.getCause() instanceof HuckException.NotLeader;
                if (!early) {
                    throw e;
                }
                Thread.sleep(1);
            }
        }
    }

    /**
     * Reads the node file without opening it. Opening would repair the file, and so undo a write that the node has in
     * progress.
     */
    public NodeRecord record() throws IOException {
        return Objects.requireNonNull(
                Objects.requireNonNull(NodeFile.readCopies(disk)).newest());
    }

    /** Delivers a message from a peer to the node. */
    public void receive(PeerEnvelope envelope) {
        Objects.requireNonNull(gateway).received(PeerCodec.encode(envelope));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallNanos() {
        return 1_700_000_000_123_456_789L;
    }

    @Override
    public String bootId() {
        return boot;
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(seed.getAndIncrement());
    }

    @Override
    public EventThread newThread(String name) {
        return new TaskQueueThread("test-" + name, cause -> {
            throw new AssertionError(cause);
        });
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public LogStore openLog(Durability durability) throws IOException {
        return logs.isEmpty()
                ? logStore.apply(new MemoryLogStore())
                : logs.remove().open();
    }

    /** Records that the node set its log aside, together with the data loss that the node file shows at that time. */
    @Override
    public String setLogAside(boolean again) throws IOException {
        if (setAsideFails) {
            throw new IOException("no log was set aside");
        }
        try (NodeFile file = NodeFile.open(disk)) {
            setAside.add(Objects.requireNonNull(file.record()).loss());
        }
        return "log.bad";
    }

    @Override
    public Transport openTransport() {
        return new Transport() {
            @Override
            public String address() {
                return "127.0.0.1:1";
            }

            @Override
            public void start(Gateway to) {
                gateway = to;
            }

            @Override
            public void send(String address, Lane lane, byte[] frame) {
                if (GroupHost.isForGroups(frame)) {
                    return;
                }
                try {
                    sent.add(PeerCodec.decode(frame));
                } catch (MalformedFrameException e) {
                    throw new AssertionError(e);
                }
            }

            @Override
            public Collection<CommandSpec> commands() {
                return List.of();
            }

            @Override
            public Optional<Instant> certificateExpiry() {
                return certificateExpiry;
            }

            @Override
            public void stopClients() {}

            @Override
            public void close() {
                transportClosed = true;
            }
        };
    }
}
