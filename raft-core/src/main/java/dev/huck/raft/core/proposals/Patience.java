package dev.huck.raft.core.proposals;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.env.Mailbox;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Puts clients' requests into the loop's mailbox, but only wakes the loop if it has to act now. Other requests
 * would just wait there for an entry, a round or other clients, and waking a thread costs more than most commands.
 *
 * <p>Clients count a request before they add it to the mailbox, and then check the limit. The loop sets the limit
 * before it checks the mailbox. So one of the two always notices when the limit is reached.
 */
public final class Patience {
    /** A command counts once more for each time it holds this many bytes, as a few long ones also fill an entry. */
    private static final int LONG = 1 << 10;

    private final Mailbox<Object> mailbox;
    private final Lane writes = new Lane();
    private final Lane reads = new Lane();

    /** Waiting requests of one kind. */
    private static final class Lane {
        /** Requests that are in the mailbox, or about to be. */
        final AtomicInteger coming = new AtomicInteger();
        /** How many may wait without waking the loop. */
        volatile int most;

        boolean isOver() {
            return coming.get() > most;
        }
    }

    public Patience(Mailbox<Object> mailbox) {
        this.mailbox = mailbox;
    }

    /** Submits requests of one connection. Any thread. */
    public void submit(List<? extends Request> requests) {
        count(requests, 1);
        mailbox.add(requests);
        if (isOver() || isUrgent(requests)) {
            mailbox.wake();
        }
    }

    /** The loop has taken requests out of the mailbox. Loop stage only. */
    public void taken(List<? extends Request> requests) {
        count(requests, -1);
    }

    /** Sets how many requests of each kind may wait from now on. Loop stage only. */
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

    /** Whether any of them can be handled at once: forwarded requests, and reads under a lease. */
    private static boolean isUrgent(List<? extends Request> requests) {
        for (Request request : requests) {
            if (request.isForwarded() || (!request.isWrite() && request.consistency() != Consistency.HIGH)) {
                return true;
            }
        }
        return false;
    }
}
