package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimStateFolder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the state of any state machine in a simulated store, with the weakest behaviour that
 * {@link dev.huck.raft.api.DiskState} allows. The state machine in the heap is the open transaction, and its snapshot
 * is the committed data. An interrupted commit keeps the old or the new state. Until the next commit, a clear and a
 * restore persist in arbitrary parts, with or without the old commit point.
 */
public final class InMemoryStore implements CrashableStore {
    private static final String POINT = "point";
    private static final String DATA = "data";

    private final Supplier<? extends Machine> machines;
    private final SimStateFolder folder;
    private final SimRandom random;

    private Machine machine;
    /** The bytes that were restored since the store was cleared; null unless a clear is uncommitted. */
    private @Nullable ByteArrayOutputStream restored;

    /**
     * @param first an empty state machine
     * @param machines creates further empty state machines
     */
    public InMemoryStore(Machine first, Supplier<? extends Machine> machines, SimStateFolder folder, SimRandom random) {
        this.machine = first;
        this.machines = machines;
        this.folder = folder;
        this.random = random;
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public Optional<CommitPoint> open(Path unused) throws IOException {
        load();
        return point();
    }

    private Optional<CommitPoint> point() {
        return Optional.ofNullable(folder.files().get(POINT)).map(CommitPoint::fromBytes);
    }

    /** Data without a commit point is not loaded: it may be unreadable, and the node has to clear it. */
    private void load() throws IOException {
        byte[] data = folder.files().get(DATA);
        if (data != null && point().map(CommitPoint::index).orElse(0L) > 0) {
            machine.restore(new DataInputStream(new ByteArrayInputStream(data)));
        }
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        Snapshot state = machine.snapshot();
        state.writeTo(new DataOutputStream(data));
        state.discard();
        SortedMap<String, byte[]> files = new TreeMap<>();
        files.put(POINT, point.toBytes());
        files.put(DATA, data.toByteArray());
        folder.files(files);
        folder.committed(point.index());
        restored = null;
    }

    @Override
    public void commitPartly(CommitPoint point) throws IOException {
        if (random.nextBoolean()) {
            commit(point);
        }
    }

    @Override
    public void rollback() throws IOException {
        persistArbitraryPart();
        machine = machines.get();
        load();
    }

    @Override
    public void clear() {
        machine = machines.get();
        restored = new ByteArrayOutputStream();
    }

    /** Returns the committed data, so that a snapshot is wrong unless a commit comes directly before it. */
    @Override
    public Snapshot snapshot() {
        byte[] data = Objects.requireNonNull(folder.files().get(DATA), "nothing is committed");
        Snapshot snapshot = out -> out.write(data);
        return random.nextInt(4) == 0 ? Snapshot.blocking(snapshot) : snapshot;
    }

    @Override
    public void restore(DataInput in) throws IOException {
        ByteArrayOutputStream bytes = Objects.requireNonNull(restored, "the store was not cleared");
        try {
            while (true) {
                bytes.write(in.readByte());
            }
        } catch (EOFException end) {
            machine.restore(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        }
    }

    @Override
    public void close() {
        persistArbitraryPart();
    }

    @Override
    public void crash() {
        persistArbitraryPart();
    }

    private void persistArbitraryPart() {
        if (restored == null) {
            return;
        }
        byte[] bytes = restored.toByteArray();
        restored = null;
        SortedMap<String, byte[]> files = new TreeMap<>(folder.files());
        switch (random.nextInt(4)) {
            case 0 -> files.remove(DATA);
            case 1 -> files.put(DATA, bytes);
            case 2 -> files.put(DATA, Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)));
            default -> {} // The old data survives.
        }
        if (random.nextInt(4) == 0) {
            files.remove(POINT);
            folder.committed(0);
        }
        folder.files(files);
    }
}
