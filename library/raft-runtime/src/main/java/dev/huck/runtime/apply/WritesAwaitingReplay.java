package dev.huck.runtime.apply;

import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.request.ClientRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the committed writes of this node's clients while the members decide about a failed command, so that the
 * rebuilt state machine answers them. State machine thread only.
 */
final class WritesAwaitingReplay {
    private final Map<Long, @Nullable ClientRequest[]> byIndex = new HashMap<>();
    private final ReplicationRequestDispatcher dispatcher;
    private final BatchExecutor inbox;
    private final long timeoutNanos;

    WritesAwaitingReplay(ReplicationRequestDispatcher dispatcher, BatchExecutor inbox, long timeoutNanos) {
        this.dispatcher = dispatcher;
        this.inbox = inbox;
        this.timeoutNanos = timeoutNanos;
    }

    boolean isEmpty() {
        return byIndex.isEmpty();
    }

    /** Keeps an entry's writes from an ordinal on, until the entry is applied again or the request timeout expires. */
    void keep(long index, @Nullable ClientRequest @Nullable [] writes, int fromOrdinal) {
        if (writes == null) {
            return;
        }
        @Nullable ClientRequest[] kept = writes.clone();
        Arrays.fill(kept, 0, Math.min(fromOrdinal, kept.length), null);
        byIndex.put(index, kept);
        inbox.schedule(timeoutNanos, () -> {
            if (byIndex.remove(index, kept)) {
                failAsUnknown(index, kept);
            }
        });
    }

    /** Removes and returns an entry's writes, indexed by ordinal; null if none are kept. */
    @Nullable
    ClientRequest @Nullable [] take(long index) {
        return byIndex.isEmpty() ? null : byIndex.remove(index);
    }

    /** Fails all kept writes, because the node is stopping. */
    void stop() {
        byIndex.forEach(this::failAsUnknown);
        byIndex.clear();
    }

    /** Fails the unanswered writes of a committed entry. */
    void failAsUnknown(long index, @Nullable ClientRequest @Nullable [] writes) {
        if (writes == null) {
            return;
        }
        for (ClientRequest write : writes) {
            if (write != null) {
                dispatcher.fail(
                        (QueuedClientCommand) write,
                        "UNKNOWN the command is committed at index " + index + ", but this node's machine failed before"
                                + " its result was known; check whether it was applied before retrying");
            }
        }
    }
}
