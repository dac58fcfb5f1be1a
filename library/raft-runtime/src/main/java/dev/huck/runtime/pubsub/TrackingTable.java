package dev.huck.runtime.pubsub;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The keys that clients have read since the keys last changed, oldest first. Keys are Latin-1 strings, which a hash
 * map handles well even if their hash codes collide. State machine thread only.
 */
final class TrackingTable {
    /** The approximate memory of a key apart from its name, in bytes. */
    private static final int KEY_OVERHEAD_BYTES = 120;

    /** The approximate memory of each reader of a key apart from its copy of the name, in bytes. */
    private static final int READER_OVERHEAD_BYTES = 160;

    /** The usual set of a single reader is immutable, which takes a tenth of the memory. */
    private final Map<String, Set<TrackingClient>> readers = new LinkedHashMap<>();

    private long items;
    private long bytes;

    void add(String key, TrackingClient client) {
        if (!client.trackedKeys.add(key)) {
            return;
        }
        Set<TrackingClient> clients = readers.get(key);
        if (clients == null) {
            readers.put(key, Set.of(client));
            bytes += KEY_OVERHEAD_BYTES;
        } else {
            Set<TrackingClient> more = clients.size() == 1 ? new LinkedHashSet<>(clients) : clients;
            more.add(client);
            readers.put(key, more);
        }
        count(key, 1);
    }

    /** Removes a key, and returns the clients that have read it. */
    Set<TrackingClient> remove(String key) {
        Set<TrackingClient> clients = readers.remove(key);
        if (clients == null) {
            return Set.of();
        }
        clients.forEach(client -> client.trackedKeys.remove(key));
        bytes -= KEY_OVERHEAD_BYTES;
        count(key, -clients.size());
        return clients;
    }

    /** Removes a client from all keys that it has read. */
    void removeReader(TrackingClient client) {
        for (String key : client.trackedKeys) {
            Set<TrackingClient> clients = readers.get(key);
            if (clients != null && clients.size() > 1) {
                clients.remove(client);
            } else {
                readers.remove(key);
                bytes -= KEY_OVERHEAD_BYTES;
            }
            count(key, -1);
        }
        client.trackedKeys.clear();
    }

    private void count(String key, long addedReaders) {
        items += addedReaders;
        bytes += addedReaders * (READER_OVERHEAD_BYTES + key.length());
    }

    /** Returns the key that has been in the table the longest. The table must not be empty. */
    String oldestKey() {
        return readers.keySet().iterator().next();
    }

    int keys() {
        return readers.size();
    }

    /** Returns the number of pairs of a key and a reader. */
    long items() {
        return items;
    }

    long bytes() {
        return bytes;
    }
}
