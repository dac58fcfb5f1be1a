package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.DiskState;
import dev.huck.raft.testkit.log.disk.DirectoryTrees;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The real stores of a user's state machine in one run: their temporary folders and committed states. */
public final class UserStores {
    private final SimWorld world;
    private final boolean comparesStates;
    /** The newest store of each host. */
    private final Map<Integer, UserStore> stores = new TreeMap<>();
    /** The first commit at each index, by any node. */
    private final Map<Long, UserStore.CommittedState> commits = new HashMap<>();

    private @Nullable Path root;

    /** @param comparesStates whether equal states have equal snapshots */
    public UserStores(SimWorld world, boolean comparesStates) {
        this.world = world;
        this.comparesStates = comparesStates;
    }

    /** Creates the store of a process, and releases the store of the host's previous process. */
    public CrashableStore create(SimProcess process, DeterminismCheckingMachine machine, DiskState state) {
        int host = process.host().number();
        try {
            if (root == null) {
                root = Files.createTempDirectory("huck-storm-");
            }
            UserStore store = new UserStore(
                    world, process, machine, state, root.resolve("n" + (host + 1)), commits, comparesStates);
            UserStore previous = stores.put(host, store);
            if (previous != null) {
                previous.release();
            }
            return store;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Compares the final states, closes all stores and deletes their folders.
     *
     * @param position the position of the last command that any node has applied
     */
    public void close(long position) {
        try {
            for (UserStore store : stores.values()) {
                if (world.violation() == null) {
                    store.compareFinalState(position);
                }
                store.release();
            }
            if (root != null) {
                DirectoryTrees.delete(root);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
