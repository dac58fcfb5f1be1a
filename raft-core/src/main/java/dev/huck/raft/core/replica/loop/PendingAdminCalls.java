package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.HuckException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The futures of pending administrative calls from this process. They fail when the node stops, so that no caller waits
 * forever. Thread-safe.
 */
final class PendingAdminCalls {
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean ended;

    /** Tracks a call until its future completes. */
    @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"
    }) // the dependent future is not needed; futures are compared by identity
    void add(CompletableFuture<?> call) {
        pending.add(call);
        call.whenComplete((result, problem) -> pending.remove(call));
        // Either the shutdown sees this call in the set, or this method sees that the node has stopped.
        if (ended) {
            failUnknown(call);
        }
    }

    /** Fails all remaining calls with an unknown outcome. Called when the node has stopped. */
    void failUnknown() {
        ended = true;
        pending.forEach(PendingAdminCalls::failUnknown);
    }

    private static void failUnknown(CompletableFuture<?> call) {
        call.completeExceptionally(new HuckException.OutcomeUnknown(
                "UNKNOWN the node stopped before the outcome was known: check before retrying"));
    }
}
