package dev.huck.raft.testkit.sim.world;

import dev.huck.btree.stored.StoredTrees;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.testkit.table.MemoryTableStore;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The folder in which a state machine on a simulated host keeps its state or its tables, as the host's next process finds it. */
public final class SimStateFolder {
    private SortedMap<String, byte[]> files = Collections.emptySortedMap();
    private long committedIndex;
    /** The index of a commit whose outcome is unknown; otherwise equal to the committed index. */
    private long interruptedIndex;

    private boolean isUsed;

    /** Null unless a service's tables are on disk. */
    private @Nullable MemoryTableStore tables;

    private boolean hasRottenTables;
    private boolean areTablesMarkedDamaged;

    /** Returns the contents of the files by their relative paths. The arrays must not be changed. */
    public SortedMap<String, byte[]> files() {
        return files;
    }

    /** Replaces all files. */
    public void files(SortedMap<String, byte[]> contents) {
        files = Collections.unmodifiableSortedMap(new TreeMap<>(contents));
    }

    /** Returns the index of the last commit that is known to be durable; 0 if there is no usable state. */
    public long committedIndex() {
        return committedIndex;
    }

    /** Records a durable commit. */
    public void committed(long index) {
        committedIndex = index;
        interruptedIndex = index;
        isUsed = true;
    }

    /** Records a commit that may or may not have become durable. */
    public void commitInterrupted(long index) {
        interruptedIndex = index;
    }

    /** Whether a correct store may find this index when it opens the folder. */
    public boolean mayBeCommittedAt(long index) {
        return index == committedIndex || index == interruptedIndex;
    }

    /** Whether a state machine has opened this folder. */
    public boolean isUsed() {
        return isUsed;
    }

    /** Whether the folder holds a usable state that contains these eight bytes. */
    public boolean contains(long mark) {
        for (byte[] file : files.values()) {
            ByteBuffer content = ByteBuffer.wrap(file);
            for (int at = 0; committedIndex > 0 && at + Long.BYTES <= file.length; at++) {
                if (content.getLong(at) == mark) {
                    return true;
                }
            }
        }
        return false;
    }

    public boolean hasTables() {
        return tables != null;
    }

    /** Opens the table store, or creates it. As with a real store, what the new process finds is durable from then on. */
    public TableStore openTables() {
        MemoryTableStore opened = tables == null ? new MemoryTableStore() : tables.reopen();
        tables = opened;
        onTablesSynced();
        return opened;
    }

    /** Reads the index of the last commit from the table store, all of whose batches must be durable. */
    public void onTablesSynced() {
        try (StoredTrees trees = StoredTrees.open(Objects.requireNonNull(tables).copy(), () -> 0)) {
            DataInputStream commit = new DataInputStream(new ByteArrayInputStream(trees.committedState()));
            committed(
                    commit.available() == 0
                            ? 0
                            : CommitPoint.fromBytes(commit.readNBytes(commit.readInt()))
                                    .index());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void deleteTables() {
        tables = null;
        hasRottenTables = false;
        areTablesMarkedDamaged = false;
        committed(0);
        isUsed = false;
    }

    /** Damages the table store, so that sooner or later it fails to open or to read. */
    public void rotTables() {
        hasRottenTables = true;
    }

    public boolean hasRottenTables() {
        return hasRottenTables;
    }

    public void markTablesDamaged() {
        areTablesMarkedDamaged = true;
    }

    public boolean areTablesMarkedDamaged() {
        return areTablesMarkedDamaged;
    }

    /** Loses some of the table store's newest batches that are not synced. */
    void powerCut(SimRandom random) {
        if (tables != null) {
            tables = tables.crash(random.nextLong());
            areTablesMarkedDamaged &= random.nextBoolean();
            onTablesSynced();
        }
    }

    SimStateFolder copy() {
        SimStateFolder copy = new SimStateFolder();
        copy.files = files;
        copy.committedIndex = committedIndex;
        copy.interruptedIndex = interruptedIndex;
        copy.isUsed = isUsed;
        if (tables != null) {
            copy.tables = tables.copy();
            copy.hasRottenTables = hasRottenTables;
            copy.onTablesSynced();
        }
        return copy;
    }
}
