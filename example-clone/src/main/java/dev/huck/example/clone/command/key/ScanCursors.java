package dev.huck.example.clone.command.key;

import dev.huck.example.clone.store.KeyHash;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Maps scan cursors to the keys at which scans resume. A cursor is a number and can't hold a key, so it is the hash of
 * the next key, and each node caches the keys of its most recent cursors. An unknown cursor, such as a cursor from
 * another node, is resolved by hashing all keys; if its key has been deleted, the scan restarts. So, as in Redis, a
 * scan returns every key that existed throughout, and may return some keys twice.
 *
 * <p>A script or transaction must get the same result on every node, so it uses only the cached cursors that it created
 * itself.
 */
final class ScanCursors {
    private static final int MAX_CACHED_CURSORS = 10_000;
    /** Cursors have only 48 bits because some clients store them as floating-point numbers. */
    private static final int BITS = 48;

    private static final byte[] BEGINNING = {};

    /** The cursor cache of this node. The cache only saves time, so it is not replicated. */
    private final Map<Long, byte[]> nodeCursors = new LinkedHashMap<>();

    /** The cursors created by the write command at {@link #index} and {@link #ordinal}. */
    private final Map<Long, byte[]> writeCursors = new LinkedHashMap<>();

    private long index;
    private int ordinal;

    /** Returns and caches the cursor that resumes a scan at the given key. */
    long remember(ReadContext context, byte[] key) {
        long cursor = cursor(key);
        put(nodeCursors, cursor, key); // A client may continue the scan outside of the script or transaction.
        if (context instanceof WriteContext write) {
            put(of(write), cursor, key);
        }
        return cursor;
    }

    private static void put(Map<Long, byte[]> cursors, long cursor, byte[] key) {
        cursors.remove(cursor);
        cursors.put(cursor, key);
        if (cursors.size() > MAX_CACHED_CURSORS) {
            cursors.remove(cursors.keySet().iterator().next());
        }
    }

    private Map<Long, byte[]> of(WriteContext write) {
        if (write.index() != index || write.ordinal() != ordinal) {
            index = write.index();
            ordinal = write.ordinal();
            writeCursors.clear();
        }
        return writeCursors;
    }

    private static long cursor(byte[] key) {
        return Math.max(1, KeyHash.of(key, BITS));
    }

    /**
     * Returns the key at which a scan starts or resumes.
     *
     * @param visit passes all keys in order to a predicate, until the predicate returns false
     */
    byte[] next(ReadContext context, ScanOptions options, Consumer<Predicate<byte[]>> visit) {
        byte[] from = options.cursor() == 0 ? BEGINNING : find(context, options.cursor(), visit);
        byte[] first = options.pattern().first();
        return Arrays.compareUnsigned(from, first) < 0 ? first : from;
    }

    private byte[] find(ReadContext context, long cursor, Consumer<Predicate<byte[]>> visit) {
        byte[] known = (context instanceof WriteContext write ? of(write) : nodeCursors).get(cursor);
        if (known != null) {
            return known;
        }
        byte[][] found = {BEGINNING};
        visit.accept(key -> {
            boolean matches = cursor(key) == cursor;
            found[0] = matches ? key : found[0];
            return !matches;
        });
        return found[0];
    }
}
