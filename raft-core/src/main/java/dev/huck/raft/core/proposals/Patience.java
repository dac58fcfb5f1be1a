package dev.huck.raft.core.proposals;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.env.Mailbox;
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
public final class Patience {
    /**
     * A write counts as one extra request for each multiple of this many bytes, because a few large commands also fill
     * an entry.
     */
    private static final int LONG = 1 << 10;

    private final Mailbox<Object> mailbox;
    private final Lane writes = new Lane();
    private final Lane reads = new Lane();

    /** Counts the queued requests of one kind, reads or writes. */
    private static final class Lane {
        /** Requests that are in the mailbox, or about to be. */
        final AtomicInteger coming = new AtomicInteger();
        /** How many requests may be queued without waking the event loop. */
        volatile int most;

        boolean isOver() {
            return coming.get() > most;
        }
    }

    public Patience(Mailbox<Object> mailbox) {
        this.mailbox = mailbox;
    }

    /** Submits the requests of one connection. Thread-safe. */
    public void submit(List<? extends Request> requests) {
        count(requests, 1);
        mailbox.add(requests);
        if (isOver() || isUrgent(requests)) {
            mailbox.wake();
        }
    }

    /** Records that the event loop has taken requests out of the mailbox. Called only on the event-loop thread. */
    public void taken(List<? extends Request> requests) {
        count(requests, -1);
    }

    /**
     * Sets how many writes and reads may be queued without waking the event loop. Called only on the event-loop thread.
     */
    public void allow(int mostWrites, int mostReads) {
        writes.most = mostWrites;
        reads.most = mostReads;
        if (isOver()) {
            mailbox.wake();
        }
    }

    private boolean isOver() {
        return writes.isOver() || reads.isOver();
    }

    private void count(List<? extends Request> requests, int sign) {
        int written = 0;
        int read = 0;
        for (Request request : requests) {
            if (request.isWrite()) {
                written += 1 + (int) (request.cost() / LONG);
            } else {
                read++;
            }
        }
        if (written > 0) {
            writes.coming.addAndGet(sign * written);
        }
        if (read > 0) {
            reads.coming.addAndGet(sign * read);
        }
    }

    /** Whether any of the requests can be handled at once: a forwarded request, or a read under the leader's lease. */
    private static boolean isUrgent(List<? extends Request> requests) {
        for (Request request : requests) {
            if (request.isForwarded() || (!request.isWrite() && request.consistency() != Consistency.HIGH)) {
                return true;
            }
        }
        return false;
    }
}
