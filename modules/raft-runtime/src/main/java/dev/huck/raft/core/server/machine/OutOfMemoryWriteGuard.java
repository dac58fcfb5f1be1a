package dev.huck.raft.core.server.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.internal.CommandTableSource;
import dev.huck.raft.core.model.entry.PartTag;
import dev.huck.raft.core.model.entry.SessionTag;
import dev.huck.raft.core.platform.jvm.DiskBudget;
import dev.huck.raft.core.platform.jvm.HeapMonitor;
import java.lang.ref.WeakReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects writes that need memory while the heap or the disk is nearly full. The check happens before a write is proposed, because
 * all nodes must apply a committed write alike, although each node has its own heap. Commands that need no additional
 * memory are accepted, as they may free memory. If the state machine does not declare which commands need memory, no
 * command is rejected; otherwise clients could not delete anything.
 */
public final class OutOfMemoryWriteGuard {
    /** Redis's out-of-memory error, followed by advice for the operator. */
    public static final String OUT_OF_MEMORY =
            "OOM command not allowed when used memory > 'maxmemory': delete something, or start all nodes with a"
                    + " larger heap (-Xmx)";

    /**
     * The out-of-memory error for a session command. A session client would mistake an error without the BUSY code for
     * the command's result.
     */
    private static final String OUT_OF_MEMORY_IN_SESSION =
            "BUSY the heap is nearly full; nothing was done: delete something, then try again";

    private static final String TOO_LONG =
            "OOM this command is too long for the free part of the heap: send less at once, delete something, or start all"
                    + " nodes with a larger heap (-Xmx)";

    private static final String TOO_LONG_IN_SESSION =
            "BUSY this command is too long for the free part of the heap; nothing was done: send less at once, or delete"
                    + " something";

    private static final String COLLECTING =
            "BUSY this long command needs a garbage collection first; nothing was done: try again, or send less at once";

    private static final String DISK_FULL =
            "OOM command not allowed when the disk is nearly full: delete something, or give the nodes more disk space";

    private static final String DISK_FULL_IN_SESSION =
            "BUSY the disk is nearly full; nothing was done: delete something, then try again";

    private final @Nullable HeapMonitor heap;
    private final DiskBudget disk;
    private final ReplicatedState state;
    private final BooleanSupplier proposes;

    /** The monitor refers to the supplier weakly. */
    private final Supplier<Machine> machine;

    // The command tables that were last searched for commands that need memory. Only the state machine's thread writes
    // these fields. They are weak, so that a replaced state can be collected.
    private WeakReference<CommandTable> searched = new WeakReference<>(null);
    private volatile WeakReference<CommandTable> serviceTable = new WeakReference<>(null);
    private WeakReference<Machine> searchedMachine = new WeakReference<>(null);
    private WeakReference<CommandTableSource> service = new WeakReference<>(null);

    private boolean hasGrowingCommands;

    private volatile long applied;

    /**
     * @param heap monitors the heap; null if the heap can't be measured
     * @param proposes tells whether this node proposes writes itself instead of leaving that to the leader
     */
    public OutOfMemoryWriteGuard(
            @Nullable HeapMonitor heap, DiskBudget disk, ReplicatedState state, BooleanSupplier proposes) {
        this.disk = disk;
        this.heap = heap;
        this.state = state;
        this.proposes = proposes;
        machine = state::machine;
        if (heap != null) {
            heap.add(machine);
        }
    }

    /** Checks the heap after entries were applied, because the state may have grown. State machine thread only. */
    public void applied(long index) {
        applied = index;
        if (heap != null
                && ((hasGrowingCommands() && proposes.getAsBoolean())
                        || machine.get().reclaimableBytes() > 0)) {
            heap.isFull(index);
        }
    }

    /** Has the heap watched while the state machine has reclaimable memory, which a read can add too. State machine thread only. */
    public void endBatch() {
        if (heap != null && machine.get().reclaimableBytes() > 0) {
            heap.watchReclaimableMemory();
        }
    }

    private boolean hasGrowingCommands() {
        Machine current = state.machine();
        if (!searchedMachine.refersTo(current)) {
            searchedMachine = new WeakReference<>(current);
            service = new WeakReference<>(
                    current.capability(CommandTableSource.class).orElse(null));
        }
        CommandTable table = current.commands();
        CommandTableSource source = service.get();
        CommandTable ofService = source == null ? CommandTable.EMPTY : source.commands();
        if (!searched.refersTo(table) || !serviceTable.refersTo(ofService)) {
            searched = new WeakReference<>(table);
            serviceTable = new WeakReference<>(ofService);
            hasGrowingCommands = Stream.concat(table.specs().stream(), ofService.specs().stream())
                    .anyMatch(OutOfMemoryWriteGuard::needsMemory);
        }
        return hasGrowingCommands;
    }

    /**
     * Returns the error reply for a write; null if the write may be proposed. Thread-safe, and cheap for a short write while the heap and
     * the disk are not full.
     */
    public @Nullable String rejectionFor(Command write) {
        if (heap != null && heap.wasFull() && proposes.getAsBoolean() && heap.isFull(applied)) {
            return ifGrowing(write, OUT_OF_MEMORY, OUT_OF_MEMORY_IN_SESSION);
        }
        if (heap != null && heap.isLongWrite(write.encodedLength()) && proposes.getAsBoolean()) {
            String error = ifGrowing(write, TOO_LONG, TOO_LONG_IN_SESSION);
            HeapMonitor.Room room = error == null ? HeapMonitor.Room.ENOUGH : heap.roomFor(write.encodedLength());
            if (room != HeapMonitor.Room.ENOUGH) {
                return room == HeapMonitor.Room.UNKNOWN ? COLLECTING : error;
            }
        }
        return disk.isDiskFull() && proposes.getAsBoolean() ? ifGrowing(write, DISK_FULL, DISK_FULL_IN_SESSION) : null;
    }

    private @Nullable String ifGrowing(Command write, String error, String errorInSession) {
        if (SessionTag.isTagged(write)) {
            return needsMemory(SessionTag.carried(write)) ? errorInSession : null;
        }
        Command plain = PartTag.unwrap(write);
        return !plain.name().equals(SessionTag.ENGINE) && needsMemory(plain) ? error : null;
    }

    private boolean needsMemory(Command command) {
        CommandTable ofService = serviceTable.get();
        return needsMemory(state.machine().commands(), command)
                || (ofService != null && needsMemory(ofService, command));
    }

    private static boolean needsMemory(CommandTable table, Command command) {
        CommandSpec spec = table.spec(command);
        if (spec != null && !needsMemory(spec) && spec.flags().contains("carries_command") && command.count() > 1) {
            spec = table.spec(command.carried(1));
        }
        return spec != null && needsMemory(spec);
    }

    private static boolean needsMemory(CommandSpec spec) {
        return spec.flags().contains("denyoom") || spec.flags().contains("may_grow");
    }
}
