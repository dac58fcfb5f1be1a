package dev.huck.transport.redcon.io;

import dev.huck.common.SharedBudget;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/**
 * The memory budget for the unread replies of all clients. When the budget is used up, the clients with the largest
 * backlogs are disconnected, rather than the client that happens to get the next reply. Thread-safe.
 */
public final class ClientOutputMemoryBudget extends SharedBudget {
    /**
     * While disconnected clients are still releasing their memory, the limit may be exceeded by the limit divided by
     * this number.
     */
    private static final int OVERDRAFT_DIVISOR = 8;

    /** The clients whose backlog is above the threshold for slow clients. */
    private final Set<ClientOutputBuffer> slow = ConcurrentHashMap.newKeySet();

    public ClientOutputMemoryBudget(long limit) {
        super(limit);
    }

    /** Called when a client's backlog has crossed the threshold for slow clients, in either direction. */
    void updateSlowClients(ClientOutputBuffer client) {
        if (client.isKeepingUp()) {
            slow.remove(client);
            if (client.isKeepingUp()) {
                return;
            }
        }
        slow.add(client); // Also reached if the backlog has grown again since the first check.
    }

    /** A snapshot of a client's unread byte count, which other threads may change during sorting. */
    private record ClientBacklog(ClientOutputBuffer client, long bytes) {}

    /**
     * Disconnects as many of the slowest clients as necessary to get back within the budget.
     *
     * @param next the client whose new reply exceeds the budget
     * @param added the size of that reply, which the client has had no time to read
     * @return false if that client is itself disconnected, or if not enough memory can be freed in time
     */
    boolean evictSlowClients(ClientOutputBuffer next, long added) {
        ToLongFunction<ClientBacklog> unread = backlog -> backlog.bytes() - (backlog.client() == next ? added : 0);
        List<ClientBacklog> largestFirst = slow.stream()
                .map(client -> new ClientBacklog(client, client.unsent()))
                .sorted(Comparator.comparingLong(unread).reversed())
                .toList();
        // The memory of clients that are already being disconnected counts as free.
        long missing = held()
                - limit()
                - largestFirst.stream()
                        .filter(backlog -> backlog.client().isDropped())
                        .mapToLong(ClientBacklog::bytes)
                        .sum();
        for (ClientBacklog backlog : largestFirst) {
            if (missing <= 0 || next.isDropped()) {
                break;
            }
            ClientOutputBuffer client = backlog.client();
            if (!client.isDropped()) {
                missing -= backlog.bytes();
                client.overflow(
                        backlog.bytes(),
                        "one of the largest backlogs while all clients together exceed --memory-budget");
            }
        }
        return missing <= 0 && !next.isDropped() && held() <= limit() + limit() / OVERDRAFT_DIVISOR;
    }
}
