package dev.huck.raft.api.spi;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map of byte strings on disk, in which a node keeps one group's tables, timers, idempotency keys and feed. Keys are compared as
 * unsigned bytes, and are never empty. A key or a value may have up to 64 MiB, and a value may be empty. Transactions, indexes and
 * snapshots are Huck's business, so a store needs only atomic batches and immutable views.
 *
 * <p><b>Durability.</b> After a crash, the store has the batches up to some point, each of them whole. That point is not before the last
 * synced batch.
 *
 * <p><b>Space.</b> The store gives the space of deleted entries back by itself, soon after no view shows them any more. Deleted entries
 * must not slow down reads for good.
 *
 * <p><b>Threading.</b> One thread at a time writes and creates views. Views, {@link #statistics} and {@link #close} are thread-safe.
 *
 * <p><b>On failure.</b> Damaged data is never returned: the store throws a {@link CorruptTableStoreException}. After any exception of a
 * write, the node only closes the store.
 */
public interface TableStore extends Closeable {

    /**
     * Returns the entries as they are now. The node asks for a view after each batch, so this must be cheap.
     *
     * @return a view, which later batches do not change
     * @throws IOException if the store has failed or is closed
     */
    View view() throws IOException;

    /**
     * Begins a batch of changes.
     *
     * @return an empty batch, which the caller must close
     * @throws IOException if the store has failed or is closed
     */
    Batch newBatch() throws IOException;

    /**
     * Measures the store. Called a few times a second, so it must neither block nor be slow.
     *
     * @return the current figures; after {@link #close}, the last ones or zeros
     */
    Statistics statistics();

    /**
     * Closes the store, once the running calls of its views have returned. Later calls of those views throw an {@link IOException}, and
     * closing them does nothing.
     *
     * @throws IOException if the store has failed
     */
    @Override
    void close() throws IOException;

    /** The entries of a store at one moment. The caller may keep and modify the arrays that it gets. */
    interface View extends AutoCloseable {
        /**
         * Looks up a key.
         *
         * @param key the key
         * @return its value; null if there is none
         * @throws IOException if the store can't be read
         */
        byte @Nullable [] get(byte[] key) throws IOException;

        /**
         * Reads the first or the last entries of a range. A long scan asks for ever more entries at once, up to some thousands, so a store
         * need not cache what a call for more than a hundred entries reads.
         *
         * @param from the lowest key
         * @param to the end of the range, exclusive, and greater than {@code from}
         * @param isDescending whether to begin with the greatest key
         * @param maxEntries at least 1
         * @param maxBytes the result ends with the entry with which its keys and values reach this length
         * @return the entries in the order of the scan; if neither limit is reached, all that the range has
         * @throws IOException if the store can't be read
         */
        List<Map.Entry<byte[], byte[]>> scan(byte[] from, byte[] to, boolean isDescending, int maxEntries, int maxBytes)
                throws IOException;

        /** Releases the view. Called at most once, after its last read. */
        @Override
        void close();
    }

    /** Changes that take effect together, in their order. A batch usually has a few megabytes, in long runs of ascending keys. */
    interface Batch extends AutoCloseable {
        /**
         * Adds or replaces an entry.
         *
         * @param key the key, which the caller does not modify afterwards
         * @param value likewise
         * @throws IOException if the store has failed
         */
        void put(byte[] key, byte[] value) throws IOException;

        /**
         * Deletes an entry, if it exists.
         *
         * @param key the key
         * @throws IOException if the store has failed
         */
        void delete(byte[] key) throws IOException;

        /**
         * Deletes a range, which may have more entries than fit into memory.
         *
         * @param from the lowest key
         * @param to the end of the range, exclusive, and greater than {@code from}
         * @throws IOException if the store has failed
         */
        void deleteRange(byte[] from, byte[] to) throws IOException;

        /**
         * Writes the changes atomically. Called at most once.
         *
         * @param isSynced whether to return only once this batch and all earlier ones survive a power failure
         * @throws IOException if the store can't be written or synced
         */
        void write(boolean isSynced) throws IOException;

        /** Releases the batch, and discards its changes unless they were written. */
        @Override
        void close();
    }

    /**
     * What an operator sees of a store. The counts begin when the store is opened.
     *
     * @param diskBytes the size of the store's files
     * @param spareBytes the free disk space that the store needs to go on writing, and to give the space of deleted entries back
     * @param cacheHits the reads that the cache has served
     * @param cacheMisses the reads that had to go to a file
     * @param stalledNanos how long writes have waited for the store's background work, including a wait that has not ended
     */
    record Statistics(long diskBytes, long spareBytes, long cacheHits, long cacheMisses, long stalledNanos) {}

    /** Opens the stores of one node, which share their caches and buffers. Thread-safe. */
    interface Factory extends AutoCloseable {
        /**
         * Opens the store in a folder, or creates an empty store.
         *
         * @param folder exists, and belongs to this store alone
         * @return the open store
         * @throws CorruptTableStoreException if files of the store are damaged or missing; nothing is deleted
         * @throws IOException if the store can't be opened for another reason
         */
        TableStore open(Path folder) throws IOException;

        /** Frees the shared memory, as soon as all stores are closed too. */
        @Override
        void close();
    }
}
