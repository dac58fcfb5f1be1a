package dev.huck.raft.core.replica;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.contract.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Clients' requests that the core has accepted and whose outcome is not known yet. A proposed write stays here, even
 * if the leader changes, until its entry is applied or overwritten or it times out. Only then is it answered. Loop
 * stage only.
 */
final class Pending {
    private final Map<Long, Batch> handed = new HashMap<>();
    private final ArrayDeque<Proposed> proposed = new ArrayDeque<>();
    private long turn;

    private record Batch(List<Request> requests, long deadline) {}

    private record Proposed(LogPosition position, List<Request> requests, long deadline, long turn) {}

    /** Adds requests for which an effect will bring the outcome: reads, and writes that the core has rejected. */
    void hand(long batch, List<Request> requests, long deadline) {
        handed.put(batch, new Batch(requests, deadline));
    }

    /** Removes a batch whose outcome is known; null if it has already timed out. */
    @Nullable
    List<Request> take(long batch) {
        Batch found = handed.remove(batch);
        return found == null ? null : found.requests;
    }

    /** Adds writes that the core has appended to its log. */
    void proposed(LogPosition position, List<Request> requests, long deadline) {
        proposed.addLast(new Proposed(position, requests, deadline, turn));
    }

    /** The core's effects have been carried out. */
    void endTurn() {
        turn++;
    }

    /** Removes the requests of a committed entry, by ordinal; null if it was proposed on another node. */
    Request @Nullable [] committed(LogEntry entry, List<Request> lost) {
        Request[] found = null;
        while (!proposed.isEmpty() && proposed.getFirst().position.index() <= entry.index()) {
            Proposed first = proposed.removeFirst();
            if (first.position.index() == entry.index() && first.position.term() == entry.term()) {
                found = first.requests.toArray(new Request[0]);
            } else {
                lost.addAll(first.requests);
            }
        }
        return found;
    }

    /**
     * Removes requests whose entries were overwritten in this node's log store. The entries may still exist on others. Those
     * of the current turn stay: they have not reached the store yet.
     */
    List<Request> overwritten(long from) {
        List<Request> lost = new ArrayList<>();
        for (Iterator<Proposed> newest = proposed.descendingIterator(); newest.hasNext(); ) {
            Proposed each = newest.next();
            if (each.turn == turn) {
                continue;
            }
            if (each.position.index() < from) {
                break;
            }
            lost.addAll(0, each.requests);
            newest.remove();
        }
        return lost;
    }

    /** Removes writes that have timed out. Their outcome is unknown. */
    List<Request> overdueWrites(long now) {
        List<Request> overdue = new ArrayList<>();
        while (!proposed.isEmpty() && now - proposed.getFirst().deadline > 0) {
            overdue.addAll(proposed.removeFirst().requests);
        }
        return overdue;
    }

    /** Removes reads that could not be confirmed in time. */
    List<Request> overdueReads(long now) {
        List<Request> overdue = new ArrayList<>();
        handed.values().removeIf(batch -> {
            boolean late = now - batch.deadline > 0;
            if (late) {
                overdue.addAll(batch.requests);
            }
            return late;
        });
        return overdue;
    }

    /** Removes all requests. */
    List<Request> undecided() {
        List<Request> undecided = new ArrayList<>();
        handed.values().forEach(batch -> undecided.addAll(batch.requests));
        handed.clear();
        return undecided;
    }

    boolean isEmpty() {
        return handed.isEmpty() && proposed.isEmpty();
    }
}
