package dev.huck.coordination.lock;

import java.util.Comparator;
import java.util.TreeSet;

/** A place in a queue, and later what was granted. */
final class Claim {
    /** A time that never comes. */
    static final long NEVER = Long.MAX_VALUE;

    static final Comparator<Claim> ORDER = Comparator.comparing((Claim each) -> each.place.path)
            .thenComparing(each -> each.session.id)
            .thenComparing(each -> each.holder);

    static final Comparator<Claim> BY_PATIENCE =
            Comparator.comparingLong((Claim each) -> each.until).thenComparing(ORDER);

    /**
     * Who holds it within a session, such as a thread. With a semaphore, each request is a holder of its own, because
     * permits add up.
     *
     * @param as the name that the client gives
     * @param request its number with a semaphore; else 0
     */
    record Holder(String as, long request) implements Comparable<Holder> {
        @Override
        public int compareTo(Holder other) {
            int names = as.compareTo(other.as);
            return names != 0 ? names : Long.compare(request, other.request);
        }
    }

    final Place place;
    final Session session;
    final Holder holder;
    final boolean isShared;
    /** The permits that it takes of a semaphore; otherwise 1. */
    final int permits;
    /** What a candidate stands for, such as its address; else empty. */
    final String value;

    /** A holder that has acquired several times has to release as often. 0 is a request without a number. */
    final TreeSet<Long> requests = new TreeSet<>();

    /** 0 while it waits. */
    long token;

    /** When to give up waiting, on the lease clock. {@link Locks} is sorted by it. */
    long until = NEVER;

    Claim(Place place, Session session, Holder holder, boolean isShared, int permits, String value) {
        this.place = place;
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
