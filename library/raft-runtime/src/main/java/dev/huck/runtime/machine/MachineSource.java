package dev.huck.runtime.machine;

import dev.huck.common.MachineWrappers;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.runtime.env.NodeEnvironment;
import java.io.Closeable;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a node's state machines: a new instance each time if the state is in the heap, and always the same, open
 * instance if the state is on disk.
 */
public final class MachineSource implements Supplier<Machine>, Closeable {
    private final Supplier<? extends Machine> supplier;
    private final @Nullable DiskStateKeeper disk;
    /** The only instance if the state is on disk; otherwise the first instance, until it is taken. */
    private @Nullable Machine first;

    private volatile boolean isClosed;

    private MachineSource(
            Supplier<? extends Machine> supplier, @Nullable Machine first, @Nullable DiskStateKeeper disk) {
        this.supplier = supplier;
        this.first = first;
        this.disk = disk;
    }

    /** Creates the first state machine, and opens it if its state is on disk. */
    public static MachineSource open(Supplier<? extends Machine> supplier, NodeEnvironment environment)
            throws IOException {
        Machine first = MachineWrappers.create(supplier);
        DiskState store = first.capability(DiskState.class).orElse(null);
        return new MachineSource(
                supplier,
                first,
                store == null
                        ? null
                        : DiskStateKeeper.open(first, store, environment.stateFolder(), environment::nanoTime));
    }

    /** Returns a source of state machines whose state is in the heap. */
    public static MachineSource inHeap(Supplier<? extends Machine> supplier) {
        return new MachineSource(supplier, null, null);
    }

    @Override
    public Machine get() {
        Machine machine = first;
        if (disk == null) {
            first = null;
        }
        return machine == null ? supplier.get() : machine;
    }

    /** Returns the application's supplier, for the other groups of the same kind. */
    public Supplier<? extends Machine> supplier() {
        return supplier;
    }

    /** Returns a state machine without data, into which a backup can be loaded on trial. */
    public Machine getEmpty() throws IOException {
        if (disk != null) {
            disk.requireNoState();
            disk.clear();
        }
        return get();
    }

    /** Returns the keeper of the state on disk; null if the state is in the heap. */
    public @Nullable DiskStateKeeper disk() {
        return disk;
    }

    /** Whether this source was closed, which a node does when its start fails. Thread-safe. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        if (disk != null) {
            disk.close();
        }
    }
}
