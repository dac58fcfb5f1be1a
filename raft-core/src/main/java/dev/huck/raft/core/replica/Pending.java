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
 * Clients' requests that were passed to the consensus core and whose outcome is not known yet. A proposed write stays
 * here, even across a leader change, until its entry is applied or overwritten or the write times out; only then is it
 * answered. Used only on the event-loop thread.
 */
final class Pending {
    private final Map<Long, Batch> handed = new HashMap<>();
    private final ArrayDeque<Proposed> proposed = new ArrayDeque<>();
    private long turn;

    private record Batch(List<Request> requests, long deadline) {}

    private record Proposed(LogPosition position, List<Request> requests, long deadline, long turn) {}

    /**
     * Adds requests whose outcome a later effect will report: reads, and writes that the consensus core has rejected.
     */
    void hand(long batch, List<Request> requests, long deadline) {
        handed.put(batch, new Batch(requests, deadline));
    }

    /** Removes and returns a batch whose outcome is known; null if the batch has already timed out. */
    @Nullable
    List<Request> take(long batch) {
        Batch found = handed.remove(batch);
        return found == null ? null : found.requests;
    }

    /** Adds writes that the core has appended to its log. */
    void proposed(LogPosition position, List<Request> requests, long deadline) {
        proposed.addLast(new Proposed(position, requests, deadline, turn));
    }

    /** Ends an event-loop iteration, after the consensus core's effects have been executed. */
    void endTurn() {
        turn++;
    }

    /**
     * Removes and returns the requests of a committed entry, in the order of its commands; null if another node
     * proposed the entry.
     */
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
     * Removes and returns the requests whose entries were overwritten in this node's log store. The entries may still
     * exist on other nodes. Requests of the current event-loop iteration stay, as their entries have not reached the
     * store yet.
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

    /** Removes and returns all requests that wait for an effect of the consensus core. */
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
