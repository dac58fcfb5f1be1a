package dev.huck.raft.core.replica;

import dev.huck.raft.api.HuckException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The futures of pending administrative calls from this process. They fail when the node stops, so that no caller waits
 * forever. Thread-safe.
 */
final class OpenCalls {
    private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean ended;

    /** Tracks a call until its future completes. */
    @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"
    }) // the dependent future is not needed; futures are compared by identity
    void add(CompletableFuture<?> call) {
        open.add(call);
        call.whenComplete((result, problem) -> open.remove(call));
        // Either the shutdown sees this call in the set, or this method sees that the node has stopped.
        if (ended) {
            end(call);
        }
    }

    /** Fails all remaining calls with an unknown outcome. Called when the node has stopped. */
    void end() {
        ended = true;
        open.forEach(OpenCalls::end);
    }

    private static void end(CompletableFuture<?> call) {
        call.completeExceptionally(new HuckException.OutcomeUnknown(
                "UNKNOWN the node stopped before the outcome was known: check before retrying"));
    }
}
