package dev.huck.coordination.lock;

import java.util.Comparator;
import java.util.TreeSet;

/**
 * A session's claim on a lock, election, semaphore or barrier. The claim first waits in the queue, and is then granted.
 */
final class LockClaim {
    /** The deadline of a claim that waits without a timeout. */
    static final long NEVER = Long.MAX_VALUE;

    static final Comparator<LockClaim> ORDER = Comparator.comparing((LockClaim each) -> each.primitive.path)
            .thenComparing(each -> each.session.id)
            .thenComparing(each -> each.holder);

    static final Comparator<LockClaim> BY_WAIT_DEADLINE =
            Comparator.comparingLong((LockClaim each) -> each.waitDeadline).thenComparing(ORDER);

    /**
     * Identifies a holder within a session, such as a thread. For a semaphore, each request is a separate holder,
     * because permits add up.
     *
     * @param as the holder's name, from the option {@code AS}
     * @param request the request number for a semaphore; otherwise 0
     */
    record Holder(String as, long request) implements Comparable<Holder> {
        @Override
        public int compareTo(Holder other) {
            int names = as.compareTo(other.as);
            return names != 0 ? names : Long.compare(request, other.request);
        }
    }

    final SynchronizationPrimitive primitive;
    final LockSession session;
    final Holder holder;
    final boolean isShared;
    /** The number of permits that this claim takes from a semaphore; otherwise 1. */
    final int permits;
    /** The value of a candidate in an election, such as its address; otherwise empty. */
    final String value;

    /**
     * The numbers of the requests that acquired this claim; each must be released. 0 stands for a request without a
     * number.
     */
    final TreeSet<Long> requests = new TreeSet<>();

    /** The fencing token; 0 while the claim is waiting. */
    long token;

    /** When the claim stops waiting, on the lease clock. {@link LockState} keeps a set that is sorted by this field. */
    long waitDeadline = NEVER;

    LockClaim(
            SynchronizationPrimitive primitive,
            LockSession session,
            Holder holder,
            boolean isShared,
            int permits,
            String value) {
        this.primitive = primitive;
        this.session = session;
        this.holder = holder;
        this.isShared = isShared;
        this.permits = permits;
        this.value = value;
    }

    boolean isGranted() {
        return token > 0;
    }
}
