package dev.huck.transport.redcon.io;

import dev.huck.raft.api.internal.SharedBudget;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/**
 * Memory for what all clients leave unread. When it is used up, the clients that leave the most are disconnected, and not
 * the one that happens to be next. Thread-safe.
 */
public final class Unread extends SharedBudget {
    /** What may be added beyond the limit while disconnected clients still give back theirs: one part in this many. */
    private static final int BEYOND = 8;

    /** Those that have more unread than a client that reads fast enough. */
    private final Set<Outbox> slow = ConcurrentHashMap.newKeySet();

    /**
     * Creates a budget.
     *
     * @param limit in bytes
     */
    public Unread(long limit) {
        super(limit);
    }

    /** A client's backlog has crossed the limit up to which it counts as reading. */
    void changed(Outbox client) {
        if (client.isRead()) {
            slow.remove(client);
            if (client.isRead()) {
                return;
            }
        }
        slow.add(client); // Also if it has grown again meanwhile.
    }

    /** What a client leaves unread, which changes while others look. */
    private record Backlog(Outbox client, long bytes) {}

    /**
     * Disconnects as many of the slowest clients as necessary.
     *
     * @param next the client for which there is no memory
     * @param added its newest bytes, which it has had no time to read
     * @return false if it is one of them, or if there is none to be had in time
     */
    boolean makeRoom(Outbox next, long added) {
        ToLongFunction<Backlog> unread = backlog -> backlog.bytes() - (backlog.client() == next ? added : 0);
        List<Backlog> most = slow.stream()
                .map(client -> new Backlog(client, client.unsent()))
                .sorted(Comparator.comparingLong(unread).reversed())
                .toList();
        // What those hold that are being closed is as good as free.
        long missing = held()
                - limit()
                - most.stream()
                        .filter(backlog -> backlog.client().isDropped())
                        .mapToLong(Backlog::bytes)
                        .sum();
        for (Backlog backlog : most) {
            if (missing <= 0 || next.isDropped()) {
                break;
            }
            Outbox client = backlog.client();
            if (!client.isDropped()) {
                missing -= backlog.bytes();
                client.overflow(
                        backlog.bytes(), "more than others, and all clients together more than --memory-budget");
            }
        }
        return missing <= 0 && !next.isDropped() && held() <= limit() + limit() / BEYOND;
    }
}
