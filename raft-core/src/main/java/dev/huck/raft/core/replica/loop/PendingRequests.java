package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.engine.RequestContext;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server's requests that were passed to the consensus core and whose outcome is not known yet. A proposal stays
 * here, even across a leader change, until its entry is applied or overwritten or the proposal times out. Used only on the event-loop
 * thread.
 */
final class PendingRequests {
    private final Consumer<RequestContext> onLost;
    private final Map<Long, Request> awaitingEffect = new HashMap<>();
    private final ArrayDeque<ProposedEntry> proposed = new ArrayDeque<>();
    private long iteration;

    private record Request(RequestContext context, long deadline) {}

    private record ProposedEntry(LogPosition position, RequestContext context, long deadline, long iteration) {}

    /** @param onLost receives the requests whose outcome this node will not learn */
    PendingRequests(Consumer<RequestContext> onLost) {
        this.onLost = onLost;
    }

    /** Adds a request whose outcome a later effect will report: a read, or a proposal that the consensus core has rejected. */
    void add(long batch, RequestContext context, long deadline) {
        awaitingEffect.put(batch, new Request(context, deadline));
    }

    /** Removes and returns a request whose outcome is known; null if the request has already timed out. */
    @Nullable
    RequestContext remove(long batch) {
        Request found = awaitingEffect.remove(batch);
        return found == null ? null : found.context;
    }

    /** Adds a proposal that the core has appended to its log. */
    void proposed(LogPosition position, RequestContext context, long deadline) {
        proposed.addLast(new ProposedEntry(position, context, deadline, iteration));
    }

    /** Ends an event-loop iteration, after the consensus core's effects have been executed. */
    void endIteration() {
        iteration++;
    }

    /** Removes and returns the context of a committed entry; null if another node proposed the entry. */
    @Nullable
    RequestContext committed(LogEntry entry) {
        RequestContext found = null;
        while (!proposed.isEmpty() && proposed.getFirst().position.index() <= entry.index()) {
            ProposedEntry first = proposed.removeFirst();
            if (first.position.index() == entry.index() && first.position.term() == entry.term()) {
                found = first.context;
            } else {
                onLost.accept(first.context);
            }
        }
        return found;
    }

    /**
     * Gives up the proposals whose entries were overwritten in this node's log store. The entries may still
     * exist on other nodes. Proposals of the current event-loop iteration stay, as their entries have not reached the
     * store yet.
     */
    void overwritten(long from) {
        for (Iterator<ProposedEntry> all = proposed.iterator(); all.hasNext(); ) {
            ProposedEntry each = all.next();
            if (each.iteration != iteration && each.position.index() >= from) {
                all.remove();
                onLost.accept(each.context);
            }
        }
    }

    /** Gives up the requests that have timed out. */
    void expire(long now) {
        while (!proposed.isEmpty() && now - proposed.getFirst().deadline > 0) {
            onLost.accept(proposed.removeFirst().context);
        }
        for (Iterator<Request> all = awaitingEffect.values().iterator(); all.hasNext(); ) {
            Request each = all.next();
            if (now - each.deadline > 0) {
                all.remove();
                onLost.accept(each.context);
            }
        }
    }

    /** Gives up all requests, because the node is stopping. */
    void clear() {
        proposed.forEach(each -> onLost.accept(each.context));
        proposed.clear();
        awaitingEffect.values().forEach(each -> onLost.accept(each.context));
        awaitingEffect.clear();
    }

    boolean isEmpty() {
        return awaitingEffect.isEmpty() && proposed.isEmpty();
    }
}
