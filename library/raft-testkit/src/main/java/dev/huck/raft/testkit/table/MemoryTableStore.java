package dev.huck.raft.testkit.table;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A table store in the heap, for tests and simulations. It is deterministic, and has no threads. The object also stands for the store's
 * files: {@link #reopen} and {@link #crash} return the store that the next process would find.
 */
public final class MemoryTableStore implements TableStore {
    /** The entries at the last sync, and after each later batch. */
    private final List<@Nullable Treap> states = new ArrayList<>();

    private long puts;
    private int openViews;
    private volatile boolean isClosed;

    /** Creates an empty store. */
    public MemoryTableStore() {
        this(null, 0);
    }

    private MemoryTableStore(@Nullable Treap entries, long puts) {
        states.add(entries);
        this.puts = puts;
    }

    /**
     * Closes this store, if it is open, and opens its data again.
     *
     * @return a store with all batches that were written
     */
    public synchronized MemoryTableStore reopen() {
        close();
        return copy();
    }

    /**
     * Copies this store, as a backup of its files would.
     *
     * @return an open store with all batches that were written
     */
    public synchronized MemoryTableStore copy() {
        return new MemoryTableStore(latest(), puts);
    }

    /**
     * Simulates a power failure. Closes this store, if it is open, and opens what is left of its data.
     *
     * @param seed determines how many of the batches after the last synced one survive, from none to all
     * @return a store with the batches up to that point
     */
    public synchronized MemoryTableStore crash(long seed) {
        int survivors = Math.floorMod(mix(seed), states.size());
        states.subList(survivors + 1, states.size()).clear();
        return reopen();
    }

    /**
     * Counts the views that were not closed, so that a test can find a leak.
     *
     * @return their number, which closing the store does not change
     */
    public synchronized int openViews() {
        return openViews;
    }

    @Override
    public synchronized View view() throws IOException {
        checkOpen();
        openViews++;
        return new MemoryView(latest());
    }

    @Override
    public Batch newBatch() throws IOException {
        checkOpen();
        return new MemoryBatch();
    }

    @Override
    public synchronized Statistics statistics() {
        return new Statistics(Treap.bytes(latest()), 0, 0, 0, 0);
    }

    @Override
    public void close() {
        isClosed = true;
    }

    private @Nullable Treap latest() {
        return states.get(states.size() - 1);
    }

    private void checkOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the table store is closed");
        }
    }

    private static void checkRange(byte[] from, byte[] to) {
        if (Arrays.compareUnsigned(from, to) >= 0) {
            throw new IllegalArgumentException("a range needs from < to");
        }
    }

    /** Scatters consecutive numbers, with the steps of SplitMix64. */
    private static long mix(long number) {
        long bits = (number + 1) * 0x9e3779b97f4a7c15L;
        bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }

    private final class MemoryView implements View {
        private final @Nullable Treap entries;
        private volatile boolean isReleased;

        MemoryView(@Nullable Treap entries) {
            this.entries = entries;
        }

        @Override
        public byte @Nullable [] get(byte[] key) throws IOException {
            checkReadable();
            byte[] value = Treap.get(entries, key);
            return value == null ? null : value.clone();
        }

        @Override
        public List<Map.Entry<byte[], byte[]>> scan(
                byte[] from, byte[] to, boolean isDescending, int maxEntries, int maxBytes) throws IOException {
            checkReadable();
            checkRange(from, to);
            if (maxEntries < 1) {
                throw new IllegalArgumentException("a scan needs maxEntries >= 1");
            }
            List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
            long[] bytes = {0};
            Treap.visit(entries, from, to, isDescending, (key, value) -> {
                found.add(Map.entry(key.clone(), value.clone()));
                bytes[0] += key.length + value.length;
                return found.size() < maxEntries && bytes[0] < maxBytes;
            });
            return found;
        }

        private void checkReadable() throws IOException {
            checkOpen();
            if (isReleased) {
                throw new IOException("this view is closed");
            }
        }

        @Override
        public void close() {
            synchronized (MemoryTableStore.this) {
                if (!isReleased) {
                    isReleased = true;
                    openViews--;
                }
            }
        }
    }

    private final class MemoryBatch implements Batch {
        private final List<UnaryOperator<@Nullable Treap>> changes = new ArrayList<>();
        private boolean isFinished;

        @Override
        public void put(byte[] key, byte[] value) throws IOException {
            checkUnfinished();
            if (key.length == 0) {
                throw new IllegalArgumentException("a key must not be empty");
            }
            changes.add(entries -> Treap.put(entries, key, value, mix(puts++)));
        }

        @Override
        public void delete(byte[] key) throws IOException {
            deleteRange(key, Treap.successor(key));
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) throws IOException {
            checkUnfinished();
            checkRange(from, to);
            changes.add(entries -> Treap.deleteRange(entries, from, to));
        }

        @Override
        public void write(boolean isSynced) throws IOException {
            checkUnfinished();
            isFinished = true;
            synchronized (MemoryTableStore.this) {
                checkOpen();
                Treap entries = latest();
                for (UnaryOperator<@Nullable Treap> change : changes) {
                    entries = change.apply(entries);
                }
                if (isSynced) {
                    states.clear();
                }
                states.add(entries);
            }
        }

        private void checkUnfinished() throws IOException {
            if (isFinished) {
                throw new IOException("this batch is already written or closed");
            }
        }

        @Override
        public void close() {
            isFinished = true;
        }
    }
}
