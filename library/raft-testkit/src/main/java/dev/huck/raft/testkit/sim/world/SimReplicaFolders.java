package dev.huck.raft.testkit.sim.world;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The folders of a host's replicas. A folder is durable once it is created; its deletion is never synced. */
public final class SimReplicaFolders {
    private final SortedMap<String, SimHost> folders = new TreeMap<>();
    private final SortedMap<String, SimHost> deleted = new TreeMap<>();

    SimReplicaFolders() {}

    /** Returns the names in alphabetical order. */
    public List<String> names() {
        return List.copyOf(folders.keySet());
    }

    public @Nullable SimHost get(String name) {
        return folders.get(name);
    }

    /** Returns a folder, which is created if it is missing. */
    public SimHost open(String name, Supplier<SimHost> empty) {
        deleted.remove(name);
        return folders.computeIfAbsent(name, missing -> empty.get());
    }

    /** Deletes a folder, which a power failure may bring back. */
    public void delete(String name) {
        SimHost folder = folders.remove(name);
        if (folder != null) {
            deleted.put(name, folder);
        }
    }

    /** Removes a folder for good, as an operator does. */
    public void lose(String name) {
        folders.remove(name);
    }

    /** Returns whether written data was lost. */
    boolean powerCut(SimRandom random, boolean counted) {
        deleted.forEach((name, folder) -> {
            if (random.nextBoolean()) {
                folders.put(name, folder);
            }
        });
        deleted.clear();
        boolean lost = false;
        for (SimHost folder : folders.values()) {
            lost |= folder.powerCut(counted);
        }
        return lost;
    }

    void wipe() {
        folders.clear();
        deleted.clear();
    }
}
