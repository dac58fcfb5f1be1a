package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.testkit.check.DiskStateUseCheck;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimStateFolder;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The state machine that a simulated node gets when its state is on disk. It checks how the node uses the store, and
 * makes the store's operations take time, fail with the host's disk, and end in crashes.
 */
public final class CrashableDiskMachine extends ForwardingMachine implements DiskState {
    /** Commits are far more frequent than restores, so only one in this many may get an extra crash. */
    private static final int COMMITS_PER_CRASH_CHANCE = 10;

    private static final int MAX_CRASH_OFFSET_BITS = 14;

    private final SimWorld world;
    private final SimProcess process;
    private final CrashableStore store;
    private final DiskStateUseCheck use;
    private final SimIoModel io;
    private final BooleanSupplier extraCrash;
    private final SimStateFolder folder;
    private final SimRandom random;

    /**
     * @param extraCrash decides whether the process dies in a restore or a commit, where a scheduled crash seldom hits
     */
    public CrashableDiskMachine(
            SimWorld world,
            SimProcess process,
            CrashableStore store,
            DiskStateUseCheck use,
            SimIoModel io,
            BooleanSupplier extraCrash) {
        super(store.machine());
        this.world = world;
        this.process = process;
        this.store = store;
        this.use = use;
        this.io = io;
        this.extraCrash = extraCrash;
        this.folder = process.host().stateFolder();
        this.random = world.random("crashes of the store " + process.number());
    }

    /** A store may replace its state machine when it rolls back. */
    @Override
    protected Machine delegate() {
        return store.machine();
    }

    @Override
    public Optional<CommitPoint> open(Path path) throws IOException {
        begin();
        Optional<CommitPoint> point = store.open(path);
        process.onKill(this::processEnded);
        long index = point.map(CommitPoint::index).orElse(0L);
        use.opened(index);
        folder.committed(index);
        trace("opens its state at index " + index);
        return point;
    }

    private void processEnded() {
        if (process.isStopping() && process.node() != null && process.gateway() == null) {
            use.stopped();
        }
        store.crash();
    }

    /** Starts an operation that is not synced; a crash during such an operation is the same as a crash before it. */
    private void begin() {
        io.spend(false);
        if (process.gate().enter()) {
            throw process.gate().crash();
        }
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        io.spend(true);
        boolean dies =
                process.gate().enter() || (random.nextInt(COMMITS_PER_CRASH_CHANCE) == 0 && extraCrash.getAsBoolean());
        use.committing(point.index());
        if (dies) {
            trace("dies while it commits its state at index " + point.index());
            store.commitPartly(point);
            throw process.gate().crash();
        }
        IOException failure = io.changeFails();
        failure = failure == null ? io.syncFails(IoCrashInjector.SyncTarget.FILE) : failure;
        if (failure != null) {
            store.commitPartly(point);
            use.failed();
            throw failure;
        }
        store.commit(point);
        folder.committed(point.index());
        trace("commits its state at index " + point.index());
        process.gate().leave();
    }

    @Override
    public void rollback() throws IOException {
        begin();
        use.rollingBack();
        trace("rolls its state back");
        store.rollback();
        process.gate().leave();
    }

    @Override
    public void clear() throws IOException {
        begin();
        use.clearing();
        trace("clears its state");
        store.clear();
        IOException failure = io.changeFails();
        if (failure != null) {
            use.failed();
            throw failure;
        }
        process.gate().leave();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        begin();
        use.restoring();
        trace("restores its state");
        boolean dies = extraCrash.getAsBoolean();
        CrashingInput input =
                new CrashingInput(in, dies ? random.nextLong(1L << random.nextInt(MAX_CRASH_OFFSET_BITS + 1)) : -1);
        try {
            store.restore(new DataInputStream(input));
        } catch (IOException | RuntimeException e) {
            if (!input.hasFailed && process.isAlive()) {
                world.violated("snapshots can be restored", "restore throws " + e + " on an intact snapshot");
            }
            throw e;
        }
        if (dies) {
            throw process.gate().crash();
        }
    }

    /** A snapshot's content, during whose reading the process may die. */
    private final class CrashingInput extends InputStream {
        private final DataInput in;
        /** Negative if the process does not die. */
        private long bytesUntilCrash;

        private boolean hasFailed;

        CrashingInput(DataInput in, long bytesUntilCrash) {
            this.in = in;
            this.bytesUntilCrash = bytesUntilCrash;
        }

        @Override
        public int read() throws IOException {
            if (bytesUntilCrash-- == 0) {
                throw process.gate().crash();
            }
            try {
                return in.readUnsignedByte();
            } catch (EOFException e) {
                return -1;
            } catch (IOException e) {
                hasFailed = true;
                throw e;
            }
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            for (int count = 0; count < length; count++) {
                int next = read();
                if (next < 0) {
                    return count == 0 ? -1 : count;
                }
                bytes[offset + count] = (byte) next;
            }
            return length;
        }
    }

    @Override
    public Snapshot snapshot() {
        begin();
        Snapshot captured = store.snapshot();
        if (captured.isDisabled()) {
            return captured;
        }
        use.capturing(process.mayNeedSnapshots());
        trace("captures a checkpoint of its state");
        Snapshot checked = new Snapshot() {
            private boolean isDiscarded;

            @Override
            public void writeTo(DataOutput out) throws IOException {
                use.writingSnapshot(isDiscarded);
                captured.writeTo(out);
            }

            @Override
            public void discard() {
                use.discardingSnapshot(isDiscarded);
                isDiscarded = true;
                captured.discard();
            }
        };
        return captured.isBlocking() ? Snapshot.blocking(checked) : checked;
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return store.comparableState().map(captured -> {
            use.capturing(true);
            return new ComparableState() {
                private boolean isDiscarded;

                @Override
                public void addTo(StateChecksum checksum) throws IOException {
                    use.writingSnapshot(isDiscarded);
                    captured.addTo(checksum);
                }

                @Override
                public void discard() {
                    use.discardingSnapshot(isDiscarded);
                    isDiscarded = true;
                    captured.discard();
                }
            };
        });
    }

    @Override
    public void close() throws IOException {
        if (process.isAlive()) {
            use.closing();
            trace("closes its state");
            store.close();
        }
    }

    private void trace(String line) {
        world.trace(process.host().number(), line);
    }
}
