package dev.huck.transport.redcon.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The invalidation messages that other clients have redirected to one connection, and that are not written yet. A
 * message is a list of keys, or null for all keys. Thread-safe.
 */
final class RedirectedInvalidationQueue {
    /** Beyond this size, as when the connection is blocked or does not read, one message invalidates all keys. */
    private static final long MAX_BYTES = 16 << 20;

    /** The approximate memory of a message, and of each key apart from its name, in bytes. */
    private static final int OVERHEAD_BYTES = 32;

    private List<@Nullable List<byte[]>> messages = new ArrayList<>();
    private long bytes;

    /** Adds a message. Returns true if the queue was empty, so that the caller has to arrange for {@link #drain}. */
    synchronized boolean add(@Nullable List<byte[]> keys) {
        if (bytes > MAX_BYTES) {
            return false;
        }
        boolean wasEmpty = messages.isEmpty();
        bytes += OVERHEAD_BYTES;
        if (keys != null) {
            for (byte[] key : keys) {
                bytes += OVERHEAD_BYTES + (long) key.length;
            }
        }
        if (bytes > MAX_BYTES) {
            messages = new ArrayList<>();
            messages.add(null);
        } else {
            messages.add(keys);
        }
        return wasEmpty;
    }

    /** Removes and returns all messages, oldest first. */
    synchronized List<@Nullable List<byte[]>> drain() {
        List<@Nullable List<byte[]>> drained = messages;
        messages = new ArrayList<>();
        bytes = 0;
        return drained;
    }
}
