package dev.huck.runtime.apply;

import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.queue.QueuedClientCommand.OperationState;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.request.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tracks the connections whose queues the state machine thread has to process: at the end of the current batch, or later when more
 * of the log is applied. State machine thread only.
 */
final class ConnectionsAwaitingProcessing {
    /** How often deferred connections are processed even if no entry was applied. */
    private static final long RECHECK_INTERVAL_NANOS = 100_000_000L;

    private final BatchExecutor inbox;
    /** The connections to process at the end of the batch, in order. */
    private final List<ReplyQueue> touched = new ArrayList<>();
    /** The connections that wait for a newer state or for a leader. */
    private List<ReplyQueue> deferred = new ArrayList<>();

    private boolean isRecheckDue;
    private boolean isRecheckScheduled;

    ConnectionsAwaitingProcessing(BatchExecutor inbox) {
        this.inbox = inbox;
    }

    /** Marks a connection to be processed at the end of the batch. */
    void touch(ReplyQueue replies) {
        if (replies.setTouched(true)) {
            touched.add(replies);
        }
    }

    /** Allows confirmed reads to run once the given index is applied. */
    void markReady(List<? extends ClientRequest> confirmed, long index, long term) {
        for (ClientRequest request : confirmed) {
            QueuedRead read = (QueuedRead) request;
            if (read.state() == OperationState.WAITING) {
                read.confirm(index, term);
                touch(read.replies());
            }
        }
    }

    /** Marks a connection to be processed again when an entry is applied, or else after the recheck interval. */
    void defer(ReplyQueue replies) {
        if (replies.setDeferred(true)) {
            deferred.add(replies);
        }
        scheduleRecheck();
    }

    /** Makes a recheck of the deferred connections due after the recheck interval. */
    void scheduleRecheck() {
        if (!isRecheckScheduled) {
            isRecheckScheduled = true;
            inbox.schedule(RECHECK_INTERVAL_NANOS, () -> {
                isRecheckScheduled = false;
                isRecheckDue = true;
            });
        }
    }

    /** Makes a recheck of the deferred connections due at the end of this batch. */
    void requestRecheck() {
        isRecheckDue = true;
    }

    boolean isRecheckDue() {
        return isRecheckDue;
    }

    /** Marks all deferred connections to be processed at the end of the batch. */
    void touchDeferred() {
        isRecheckDue = false;
        List<ReplyQueue> again = deferred;
        deferred = new ArrayList<>();
        for (ReplyQueue replies : again) {
            replies.setDeferred(false);
            touch(replies);
        }
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    void forEachDeferred(Consumer<ReplyQueue> action) {
        deferred.forEach(action);
    }

    void forEachTouched(Consumer<ReplyQueue> action) {
        touched.forEach(action);
    }

    int touchedCount() {
        return touched.size();
    }

    ReplyQueue touchedAt(int position) {
        return touched.get(position);
    }

    /** Removes the first {@code count} touched connections, and returns whether any touched connection remains. */
    boolean removeProcessed(int count) {
        if (count < touched.size()) {
            touched.subList(0, count).clear();
            return true;
        }
        touched.clear();
        return false;
    }
}
