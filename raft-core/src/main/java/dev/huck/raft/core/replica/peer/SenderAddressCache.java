package dev.huck.raft.core.replica.peer;

import dev.huck.runtime.cluster.Configuration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The address from which each node last sent a message, by store id. The cache keeps all members and a limited number
 * of other nodes, which may be about to join; of those, the least recently heard are evicted first. Thread-safe.
 */
final class SenderAddressCache {
    static final int MAX_NON_MEMBERS = 64;

    /** Ordered from the least to the most recently heard node. */
    private final Map<Long, String> addresses = new LinkedHashMap<>();

    /**
     * The store id of the most recent sender. It is cached because most messages come from the same node as the
     * previous message.
     */
    private long newest;

    private @Nullable String newestAddress;
    private Configuration configuration = Configuration.EMPTY;

    synchronized void setConfiguration(Configuration newest) {
        configuration = newest;
        evict();
    }

    synchronized void put(long store, String address) {
        if (store == newest && address.equals(newestAddress)) {
            return;
        }
        newest = store;
        newestAddress = address;
        boolean known = addresses.remove(store) != null;
        addresses.put(store, address);
        if (!known) {
            evict();
        }
    }

    synchronized @Nullable String get(long store) {
        return addresses.get(store);
    }

    synchronized Set<Long> stores() {
        return new TreeSet<>(addresses.keySet());
    }

    private void evict() {
        if (addresses.size() <= MAX_NON_MEMBERS) {
            return;
        }
        long tooMany = addresses.keySet().stream().filter(this::isNonMember).count() - MAX_NON_MEMBERS;
        Iterator<Long> oldest = addresses.keySet().iterator();
        while (tooMany > 0) {
            if (isNonMember(oldest.next())) {
                oldest.remove();
                tooMany--;
            }
        }
    }

    private boolean isNonMember(long store) {
        return configuration.member(store) == null;
    }
}
