package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.testkit.check.DeterminismCheck;
import dev.huck.raft.testkit.log.disk.DirectoryTrees;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimStateFolder;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a user's real store in a real folder for one simulated process, and checks that the store keeps its side of
 * {@link DiskState}. The host's next process continues from a copy of the folder that is taken at the moment of the
 * crash, before the store is closed.
 *
 * <p>States are compared by their snapshots and their comparable states, unless the node has captured one of these.
 */
final class UserStore implements CrashableStore {
    private static final CommitPoint EMPTY = CommitPoint.of(0, new byte[0]);
    private static final CommitPoint FINAL = CommitPoint.of(Long.MAX_VALUE, new byte[0]);

    private final SimWorld world;
    private final SimProcess process;
    private final SimStateFolder folder;
    private final DeterminismCheckingMachine machine;
    private final DiskState store;
    private final Path path;
    private final Map<Long, CommittedState> commits;
    private final boolean comparesStates;

    private boolean isOpen;
    /** Whether the host's state folder already has what the next process finds. */
    private boolean isImageTaken;

    private boolean isRestored;
    /** Discards each snapshot or comparable state that the node has captured and not discarded. */
    private final List<Runnable> captured = new ArrayList<>();
    /** A snapshot of the last commit, which is read only after further commands. */
    private @Nullable Snapshot delayed;

    private long delayedChecksum;

    /** What is known of the state at one index, from all nodes. */
    static final class CommittedState {
        private final long position;
        private @Nullable String firstNode;
        private long checksum;
        private StateChecksum parts = new StateChecksum();

        private CommittedState(long position) {
            this.position = position;
        }
    }

    /** @param commits the states by index, shared by all stores of the run */
    UserStore(
            SimWorld world,
            SimProcess process,
            DeterminismCheckingMachine machine,
            DiskState store,
            Path path,
            Map<Long, CommittedState> commits,
            boolean comparesStates) {
        this.world = world;
        this.process = process;
        this.folder = process.host().stateFolder();
        this.machine = machine;
        this.store = store;
        this.path = path;
        this.commits = commits;
        this.comparesStates = comparesStates;
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public Optional<CommitPoint> open(Path unused) throws IOException {
        Optional<CommitPoint> point;
        try {
            StoreFolderImage.write(folder.files(), path);
            point = store.open(path);
        } catch (IOException | RuntimeException e) {
            violated("can't open its store: " + e);
            throw e;
        }
        isOpen = true;
        long index = point.map(CommitPoint::index).orElse(0L);
        if (!folder.mayBeCommittedAt(index)) {
            violated("has committed index " + folder.committedIndex() + ", but open returns index " + index);
        }
        returnedTo(index, "after open: changes must be durable only together with a commit point, in one atomic write");
        return point;
    }

    private void returnedTo(long index, String when) {
        CommittedState state = commits.get(index);
        machine.position(state == null ? 0 : state.position);
        if (index > 0 && state != null) {
            compare(index, state, when);
        }
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        store.commit(point);
        checkDelayedSnapshot();
        if (point.index() > 0) {
            record(
                    point.index(),
                    isRestored
                            ? "after clear and restore: one of them keeps or omits data"
                            : "after commit: commands are not deterministic, or use what rollback, clear or open left"
                                    + " in memory");
            delaySnapshot();
        }
        isRestored = false;
    }

    private void record(long index, String when) {
        compare(index, commits.computeIfAbsent(index, at -> new CommittedState(machine.position())), when);
    }

    @Override
    public void commitPartly(CommitPoint point) throws IOException {
        SortedMap<String, byte[]> before = StoreFolderImage.read(path);
        store.commit(point);
        folder.files(StoreFolderImage.tear(
                before, StoreFolderImage.read(path), point.toBytes(), world.random("tear " + process.number())));
        folder.commitInterrupted(point.index());
        isImageTaken = true;
        checkDelayedSnapshot();
        if (point.index() > 0) {
            record(point.index(), "after commit");
        }
    }

    @Override
    public void rollback() throws IOException {
        store.rollback();
        checkDelayedSnapshot();
        returnedTo(folder.committedIndex(), "after rollback: it must undo all changes since the last commit");
    }

    @Override
    public void clear() throws IOException {
        checkDelayedSnapshot();
        store.clear();
        machine.position(0);
        // A snapshot needs a commit. It is made only sometimes, so that uncommitted clears meet crashes too.
        if (comparesStates && process.number() % 2 == 0) {
            store.commit(EMPTY);
            record(0, "after clear: it must delete all data");
            store.clear();
        }
    }

    @Override
    public void restore(DataInput in) throws IOException {
        isRestored = true;
        machine.restore(in);
    }

    @Override
    public Snapshot snapshot() {
        checkDelayedSnapshot();
        Snapshot snapshot = machine.snapshot();
        if (snapshot.isDisabled()) {
            return snapshot;
        }
        Runnable discard = track(snapshot::discard);
        Snapshot tracked = new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                snapshot.writeTo(out);
            }

            @Override
            public void discard() {
                discard.run();
            }
        };
        return snapshot.isBlocking() ? Snapshot.blocking(tracked) : tracked;
    }

    @Override
    public Optional<ComparableState> comparableState() {
        checkDelayedSnapshot();
        return machine.comparableState().map(state -> {
            Runnable discard = track(state::discard);
            return new ComparableState() {
                @Override
                public void addTo(StateChecksum checksum) throws IOException {
                    state.addTo(checksum);
                }

                @Override
                public void discard() {
                    discard.run();
                }
            };
        });
    }

    /** Returns an action that discards a capture, unless the end of the process has done that. */
    private Runnable track(Runnable discard) {
        captured.add(discard);
        return () -> {
            if (captured.remove(discard)) {
                discard.run();
            }
        };
    }

    private void discardCaptured() {
        captured.forEach(Runnable::run);
        captured.clear();
    }

    /** Compares the current state, which must be committed, with the first state at the same index. */
    private void compare(long index, CommittedState expected, String when) {
        Snapshot snapshot = comparesStates && captured.isEmpty() ? store.snapshot() : Snapshot.disabled();
        if (snapshot.isDisabled()) {
            return;
        }
        long checksum = consume(snapshot);
        StateChecksum parts = machine.checksum();
        String where = index == FINAL.index() ? "at the end" : "at index " + index;
        if (expected.firstNode == null) {
            expected.firstNode = name();
            expected.checksum = checksum;
            expected.parts = parts;
        } else if (checksum != expected.checksum) {
            violated(DeterminismCheck.OTHER_DISK_STATE + expected.firstNode + " had " + where + ", " + when);
        } else {
            expected.parts
                    .firstDifference(parts)
                    .ifPresent(part -> violated("has another checksum of '" + part + "' than " + expected.firstNode
                            + " had " + where + DeterminismCheck.CHECKSUM_HINT));
        }
        delayedChecksum = checksum;
    }

    private void delaySnapshot() {
        Snapshot snapshot = comparesStates && captured.isEmpty() ? store.snapshot() : Snapshot.disabled();
        if (snapshot.isDisabled() || snapshot.isBlocking()) {
            snapshot.discard();
        } else {
            delayed = snapshot;
        }
    }

    private void checkDelayedSnapshot() {
        Snapshot snapshot = delayed;
        delayed = null;
        if (snapshot != null && consume(snapshot) != delayedChecksum) {
            violated("has a snapshot that shows later changes: snapshot must capture a checkpoint, not read live data");
        }
    }

    /** Writes and discards a snapshot, and returns its checksum. */
    private long consume(Snapshot snapshot) {
        CRC32C checksum = new CRC32C();
        try {
            snapshot.writeTo(new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum)));
        } catch (IOException | RuntimeException e) {
            violated("can't write its snapshot: " + e);
        } finally {
            snapshot.discard();
        }
        return checksum.getValue();
    }

    /** Commits and compares the state, if it includes the last command. The node must not run afterwards. */
    void compareFinalState(long position) throws IOException {
        if (isOpen && !isImageTaken && machine.position() == position && position > 0) {
            discardCaptured();
            store.commit(FINAL);
            checkDelayedSnapshot();
            record(FINAL.index(), "so its commands are not deterministic");
        }
    }

    @Override
    public void close() throws IOException {
        closeStore();
        crash();
    }

    @Override
    public void crash() {
        if (!isImageTaken) {
            isImageTaken = true;
            try {
                folder.files(StoreFolderImage.read(path));
            } catch (IOException e) {
                world.violated("the store can be copied", name() + ": " + e.getMessage());
            }
        }
    }

    /** Closes the store, if the node has not done that, and deletes its folder. */
    void release() throws IOException {
        closeStore();
        if (Files.exists(path)) {
            DirectoryTrees.delete(path);
        }
    }

    private void closeStore() {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        try (store) {
            discardCaptured();
            if (delayed != null) {
                delayed.discard();
            }
        } catch (IOException | RuntimeException e) {
            violated("can't close its store: " + e);
        }
    }

    private String name() {
        return "n" + (process.host().number() + 1);
    }

    private void violated(String what) {
        world.violated("the store keeps the contract of DiskState", name() + " " + what);
    }
}
