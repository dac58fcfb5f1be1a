package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.engine.ClientRequest;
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
final class PendingRequests {
    private final Map<Long, RequestBatch> awaitingEffect = new HashMap<>();
    private final ArrayDeque<ProposedEntry> proposed = new ArrayDeque<>();
    private long iteration;

    private record RequestBatch(List<ClientRequest> requests, long deadline) {}

    private record ProposedEntry(LogPosition position, List<ClientRequest> requests, long deadline, long iteration) {}

    /**
     * Adds requests whose outcome a later effect will report: reads, and writes that the consensus core has rejected.
     */
    void addBatch(long batch, List<ClientRequest> requests, long deadline) {
        awaitingEffect.put(batch, new RequestBatch(requests, deadline));
    }

    /** Removes and returns a batch whose outcome is known; null if the batch has already timed out. */
    @Nullable
    List<ClientRequest> removeBatch(long batch) {
        RequestBatch found = awaitingEffect.remove(batch);
        return found == null ? null : found.requests;
    }

    /** Adds writes that the core has appended to its log. */
    void proposed(LogPosition position, List<ClientRequest> requests, long deadline) {
        proposed.addLast(new ProposedEntry(position, requests, deadline, iteration));
    }

    /** Ends an event-loop iteration, after the consensus core's effects have been executed. */
    void endIteration() {
        iteration++;
    }

    /**
     * Removes and returns the requests of a committed entry, in the order of its commands; null if another node
     * proposed the entry.
     */
    ClientRequest @Nullable [] committed(LogEntry entry, List<ClientRequest> lost) {
        ClientRequest[] found = null;
        while (!proposed.isEmpty() && proposed.getFirst().position.index() <= entry.index()) {
            ProposedEntry first = proposed.removeFirst();
            if (first.position.index() == entry.index() && first.position.term() == entry.term()) {
                found = first.requests.toArray(new ClientRequest[0]);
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
    List<ClientRequest> overwritten(long from) {
        List<ClientRequest> lost = new ArrayList<>();
        for (Iterator<ProposedEntry> newest = proposed.descendingIterator(); newest.hasNext(); ) {
            ProposedEntry each = newest.next();
            if (each.iteration == iteration) {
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
    List<ClientRequest> overdueWrites(long now) {
        List<ClientRequest> overdue = new ArrayList<>();
        while (!proposed.isEmpty() && now - proposed.getFirst().deadline > 0) {
            overdue.addAll(proposed.removeFirst().requests);
        }
        return overdue;
    }

    /** Removes reads that could not be confirmed in time. */
    List<ClientRequest> overdueReads(long now) {
        List<ClientRequest> overdue = new ArrayList<>();
        awaitingEffect.values().removeIf(batch -> {
            boolean late = now - batch.deadline > 0;
            if (late) {
                overdue.addAll(batch.requests);
            }
            return late;
        });
        return overdue;
    }

    /** Removes and returns all requests that wait for an effect of the consensus core. */
    List<ClientRequest> removeAllBatches() {
        List<ClientRequest> undecided = new ArrayList<>();
        awaitingEffect.values().forEach(batch -> undecided.addAll(batch.requests));
        awaitingEffect.clear();
        return undecided;
    }

    boolean isEmpty() {
        return awaitingEffect.isEmpty() && proposed.isEmpty();
    }
}
