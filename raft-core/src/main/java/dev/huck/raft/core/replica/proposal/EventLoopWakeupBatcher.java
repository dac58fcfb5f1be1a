package dev.huck.raft.core.replica.proposal;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.platform.env.BatchingQueue;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Puts clients' requests into the event loop's mailbox, but wakes the loop only if it has to act at once. Other
 * requests would only wait in the loop for a commit, a ReadIndex round or other clients, and waking a thread costs more
 * than most commands.
 *
 * <p>A client thread counts a request before adding it to the mailbox, and then checks the limit. The event loop sets
 * the limit before checking the mailbox. So at least one of the two threads notices when the limit is exceeded.
 */
public final class EventLoopWakeupBatcher {
    /**
     * A write counts as one extra request for each multiple of this many bytes, because a few large commands also fill
     * an entry.
     */
    private static final int BYTES_PER_EXTRA_COUNT = 1 << 10;

    private final BatchingQueue<Object> mailbox;
    private final RequestCounter writes = new RequestCounter();
    private final RequestCounter reads = new RequestCounter();

    // Used only on the event-loop thread.
    private int dequeuedWrites;
    private int dequeuedReads;

    /** Counts the queued requests of one kind, reads or writes. */
    private static final class RequestCounter {
        /** Requests that are in the mailbox, or about to be. */
        final AtomicInteger queued = new AtomicInteger();
        /** How many requests may be queued without waking the event loop. */
        volatile int limit;

        void add(int count) {
            if (count != 0) {
                queued.addAndGet(count);
            }
        }

        boolean isOverLimit() {
            return queued.get() > limit;
        }
    }

    public EventLoopWakeupBatcher(BatchingQueue<Object> mailbox) {
        this.mailbox = mailbox;
    }

    /**
     * The mailbox's item for the requests of one connection.
     *
     * @param writes the number with which the writes count towards their limit
     */
    public record Submission(List<? extends ClientRequest> requests, int writes, int reads) {}

    /** Submits the requests of one connection. Thread-safe. */
    public void submit(List<? extends ClientRequest> requests) {
        int written = 0;
        int read = 0;
        boolean isUrgent = false;
        for (int i = 0; i < requests.size(); i++) {
            ClientRequest request = requests.get(i);
            if (request.isWrite()) {
                written += 1 + (int) (request.cost() / BYTES_PER_EXTRA_COUNT);
            } else {
                read++;
            }
            isUrgent |= isUrgent(request);
        }
        writes.add(written);
        reads.add(read);
        mailbox.add(new Submission(requests, written, read));
        if (isUrgent || isOverLimit()) {
            mailbox.wake();
        }
    }

    /**
     * Records that the event loop has taken requests out of the mailbox, with effect from the next {@link #setLimits}.
     * Called only on the event-loop thread.
     */
    public void onDequeued(Submission submission) {
        dequeuedWrites += submission.writes;
        dequeuedReads += submission.reads;
    }

    /**
     * Sets how many writes and reads may be queued without waking the event loop. Called only on the event-loop thread.
     */
    public void setLimits(int maxWrites, int maxReads) {
        writes.add(-dequeuedWrites);
        reads.add(-dequeuedReads);
        dequeuedWrites = 0;
        dequeuedReads = 0;
        writes.limit = maxWrites;
        reads.limit = maxReads;
        if (isOverLimit()) {
            mailbox.wake();
        }
    }

    private boolean isOverLimit() {
        return writes.isOverLimit() || reads.isOverLimit();
    }

    /** Whether a request can be handled at once: a forwarded request, or a read under the leader's lease. */
    private static boolean isUrgent(ClientRequest request) {
        return request.isForwarded() || (!request.isWrite() && request.consistency() != Consistency.HIGH);
    }
}
