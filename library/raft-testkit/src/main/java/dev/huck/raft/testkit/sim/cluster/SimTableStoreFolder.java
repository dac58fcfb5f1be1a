package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.spi.CorruptTableStoreException;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimStateFolder;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.env.TableStoreFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The tables on disk of one run of a replica. The seed decides whether they belong there in this run. The store's operations take time, fail
 * with the host's disk, and end in crashes.
 */
final class SimTableStoreFolder implements TableStoreFolder {
    private static final double CHANCE_TO_MOVE_TO_DISK = 0.6;
    private static final double CHANCE_TO_STAY_ON_DISK = 0.75;

    /** The limit of the changes is a power of two, from less than one row to more than a run changes between two commits. */
    private static final int MIN_CHANGED_BITS = 4;

    private static final int MAX_CHANGED_BITS = 16;

    /** A commit soon follows an early write, so a scheduled crash seldom falls between them. */
    private static final int UNSYNCED_WRITES_PER_CRASH_CHANCE = 10;

    private static final int COMMITS_PER_CRASH_CHANCE = 200;

    /** Reads are so frequent that they would otherwise get all faults of the disk. */
    private static final int READS_PER_FAILURE_CHANCE = 50;

    private final SimWorld world;
    private final SimProcess process;
    private final SimStateFolder folder;
    private final SimIoModel io;
    private final Predicate<SimRandom> extraCrash;
    private final SimRandom random;
    private final boolean isChosen;
    private final long maxChangedBytes;

    /** @param extraCrash decides whether the process dies now, beside its scheduled crashes */
    SimTableStoreFolder(SimWorld world, SimProcess process, SimIoModel io, Predicate<SimRandom> extraCrash) {
        this.world = world;
        this.process = process;
        this.io = io;
        this.extraCrash = extraCrash;
        folder = process.host().stateFolder();
        random = world.random("tables " + process.number());
        isChosen = random.chance(exists() ? CHANCE_TO_STAY_ON_DISK : CHANCE_TO_MOVE_TO_DISK);
        maxChangedBytes = 1L << random.nextInt(MIN_CHANGED_BITS, MAX_CHANGED_BITS + 1);
    }

    @Override
    public Path path() {
        return Path.of("tables");
    }

    @Override
    public boolean exists() {
        return folder.hasTables();
    }

    @Override
    public boolean isChosen() {
        return isChosen;
    }

    @Override
    public TableStore open() throws IOException {
        beginChange();
        if (folder.hasRottenTables() && random.nextBoolean()) {
            throw damage();
        }
        TableStore store = folder.openTables();
        trace("opens its tables on disk at index " + folder.committedIndex());
        process.gate().leave();
        return new FailingStore(store);
    }

    private IOException damage() {
        process.markDiskFailed();
        trace("finds its tables damaged");
        return new CorruptTableStoreException("a block has a wrong checksum", null);
    }

    /** The replicas of a simulated node share no memory. */
    @Override
    public void onClosed() {}

    @Override
    public long maxChangedBytes() {
        return maxChangedBytes;
    }

    @Override
    public boolean reserveHeap(long bytes) {
        return true;
    }

    @Override
    public void markDamaged() {
        folder.markTablesDamaged();
    }

    @Override
    public boolean isMarkedDamaged() {
        return folder.areTablesMarkedDamaged();
    }

    /** No node reads such a folder again, so the simulator forgets it. */
    @Override
    public Path setAside() throws IOException {
        delete();
        return Path.of("tables.bad");
    }

    @Override
    public void delete() throws IOException {
        beginChange();
        folder.deleteTables();
        trace("deletes its tables on disk");
        process.gate().leave();
    }

    private void beginChange() throws IOException {
        io.spend(true);
        if (process.gate().enter()) {
            throw process.gate().crash();
        }
        IOException failure = io.changeFails();
        if (failure != null) {
            throw failure;
        }
    }

    private void beginRead() throws IOException {
        if (process.isAlive() && random.nextInt(READS_PER_FAILURE_CHANCE) == 0) {
            IOException failure = folder.hasRottenTables() ? damage() : io.changeFails();
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** A batch whose write is interrupted or fails may still have reached the store, and is then not synced. */
    private void write(TableStore.Batch batch, boolean isSynced) throws IOException {
        io.spend(isSynced);
        IoCrashInjector gate = process.gate();
        int writesPerChance = isSynced ? COMMITS_PER_CRASH_CHANCE : UNSYNCED_WRITES_PER_CRASH_CHANCE;
        boolean dies = gate.enter() || (random.nextInt(writesPerChance) == 0 && extraCrash.test(random));
        IOException failure = dies ? null : io.changeFails();
        if (!dies && failure == null && isSynced) {
            failure = io.syncFails(IoCrashInjector.SyncTarget.FILE);
        }
        if (dies || failure != null) {
            if (random.nextBoolean()) {
                batch.write(false);
            }
            if (failure != null) {
                throw failure;
            }
            trace("dies while it writes to its tables");
            throw gate.crash();
        }
        batch.write(isSynced);
        if (isSynced) {
            folder.onTablesSynced();
        }
        trace(isSynced ? "commits its tables at index " + folder.committedIndex() : "writes to its tables early");
        gate.leave();
    }

    private void trace(String line) {
        world.trace(process.host().number(), line);
    }

    private final class FailingStore implements TableStore {
        private final TableStore store;

        FailingStore(TableStore store) {
            this.store = store;
        }

        @Override
        public View view() throws IOException {
            View view = store.view();
            return new View() {
                @Override
                public byte @Nullable [] get(byte[] key) throws IOException {
                    beginRead();
                    return view.get(key);
                }

                @Override
                public List<Map.Entry<byte[], byte[]>> scan(
                        byte[] from, byte[] to, boolean isDescending, int maxEntries, int maxBytes) throws IOException {
                    beginRead();
                    return view.scan(from, to, isDescending, maxEntries, maxBytes);
                }

                @Override
                public void close() {
                    view.close();
                }
            };
        }

        @Override
        public Batch newBatch() throws IOException {
            Batch batch = store.newBatch();
            return new Batch() {
                @Override
                public void put(byte[] key, byte[] value) throws IOException {
                    batch.put(key, value);
                }

                @Override
                public void delete(byte[] key) throws IOException {
                    batch.delete(key);
                }

                @Override
                public void deleteRange(byte[] from, byte[] to) throws IOException {
                    batch.deleteRange(from, to);
                }

                @Override
                public void write(boolean isSynced) throws IOException {
                    SimTableStoreFolder.this.write(batch, isSynced);
                }

                @Override
                public void close() {
                    batch.close();
                }
            };
        }

        @Override
        public Statistics statistics() {
            return store.statistics();
        }

        @Override
        public void close() throws IOException {
            store.close();
        }
    }
}
