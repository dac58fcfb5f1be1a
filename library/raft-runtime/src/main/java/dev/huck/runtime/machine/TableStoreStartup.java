package dev.huck.runtime.machine;

import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.CorruptTableStoreException;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.TableStoreFolder;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.program.SchemaTable;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Opens a replica's tables on disk, or moves them to the heap. The way to the disk needs no code: an empty store installs the newest snapshot, as
 * every state on disk does.
 */
record TableStoreStartup(TableStoreFolder folder, Supplier<? extends Machine> program, NodeEnvironment environment) {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** Opens the store. A damaged one is replaced by an empty one, if the node can get the data again. */
    DiskStateKeeper open() throws IOException {
        if (!folder.exists()) {
            LOG.info("this node keeps its tables in {} from now on", folder.path());
        } else if (folder.isMarkedDamaged() && hasOtherSource()) {
            setAside("the last run has found damage");
        }
        try {
            return openAsItIs();
        } catch (StartFailed e) {
            if (!(e.getCause() instanceof CorruptTableStoreException damage) || !hasOtherSource()) {
                throw e;
            }
            setAside(String.valueOf(damage.getMessage()));
            return openAsItIs();
        }
    }

    private DiskStateKeeper openAsItIs() {
        return DiskStateKeeper.open(new TablesOnDisk(folder, program), folder.path(), environment::nanoTime);
    }

    /** Without a marker, the log still has all that follows the newest snapshot. */
    private boolean hasOtherSource() throws IOException {
        try (SnapshotStore snapshots = openSnapshots()) {
            SnapshotInfo newest = snapshots.newest();
            return newest == null
                    || !newest.isMarker()
                    || newest.configuration().members().size() > 1;
        }
    }

    private SnapshotStore openSnapshots() throws IOException {
        return SnapshotStore.open(environment.disk(), Integer.MAX_VALUE, environment::nanoTime);
    }

    private void setAside(String damage) throws IOException {
        LOG.error(
                "the tables in {} are damaged ({}), so this node gets them again from its log or from a leader. Delete {} once the"
                        + " node is healthy. If this happens again, replace the disk",
                folder.path(),
                damage,
                folder.setAside());
    }

    /** Saves the store's state as a snapshot, and only then deletes the store. */
    void moveToHeap() throws IOException {
        LOG.info("moving the tables from {} to the heap", folder.path());
        try (MachineSource machines = MachineSource.onDisk(program, open());
                SnapshotStore snapshots = openSnapshots()) {
            ReplicatedState state = new ReplicatedState(machines, snapshots, () -> 0, () -> 0);
            restore(state);
            long bytes = machines.tableBytes();
            if (!folder.reserveHeap(bytes)) {
                throw new StartFailed(
                        "ERR the tables in " + folder.path() + " would take " + (bytes >> 20)
                                + " MiB of the heap, and a node needs"
                                + " a heap of twice its tables. They stay on disk: start with a larger heap (-Xmx), or without"
                                + " the table store 'heap'",
                        null);
            }
            if (state.index() > 0) {
                state.save();
                snapshots.deleteAllButNewest();
            }
        }
        folder.delete();
    }

    /** A program that the cluster would refuse must not write the only copy of the data. */
    private void restore(ReplicatedState state) {
        try {
            state.restoreNewest();
            SchemaTable.check(state.machine(), state.clients().schemas().recorded(), false);
        } catch (IncompatibleProgramException e) {
            throw e.toFailure(environment.replica());
        } catch (IOException e) {
            throw IncompatibleProgramException.unreadableSnapshot(e);
        }
        int version = state.configuration().machine();
        if (state.index() > 0 && !state.machine().versions().contains(version)) {
            throw new StartFailed(
                    "ERR the tables in " + folder.path() + " have version " + version
                            + ", and this program supports only "
                            + state.machine().versions() + ": start the program that the cluster runs",
                    null);
        }
    }
}
