package dev.huck.client.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(10)
class SessionLeaseTest {
    private static final long SECOND = 1_000_000_000L;

    private final AtomicLong clock = new AtomicLong();
    private final SessionLease lease = new SessionLease(Duration.ofSeconds(30), 0, clock::get);

    @Test
    void sessionIsSuspendedAFifthOfItsTimeToLiveEarlyEvenIfNoThreadHasRun() {
        clock.set(24 * SECOND - 1);
        assertEquals(SessionState.ACTIVE, lease.state());
        clock.set(24 * SECOND);
        assertEquals(SessionState.SUSPENDED, lease.state());
    }

    @Test
    void sessionThatOpenedTooSlowlyReportsItsSuspension() throws InterruptedException {
        clock.set(25 * SECOND);
        SessionLease slow = new SessionLease(Duration.ofSeconds(30), 0, clock::get);
        slow.renewed(25 * SECOND);
        assertEquals(SessionState.SUSPENDED, slow.takeChange());
        assertEquals(SessionState.ACTIVE, slow.takeChange());
    }

    @Test
    void marginIsAtLeastTwoSeconds() {
        SessionLease brief = new SessionLease(Duration.ofSeconds(5), 0, clock::get);
        clock.set(3 * SECOND);
        assertEquals(SessionState.SUSPENDED, brief.state());
    }

    @Test
    void renewalCountsFromWhenItWasSent() {
        clock.set(20 * SECOND);
        lease.renewed(8 * SECOND);
        lease.renewed(7 * SECOND);
        clock.set(32 * SECOND - 1);
        assertEquals(SessionState.ACTIVE, lease.state());
        clock.set(32 * SECOND);
        assertEquals(SessionState.SUSPENDED, lease.state());
    }

    @Test
    void replyThatArrivesAfterALongPauseDoesNotReactivateTheSession() {
        clock.set(100 * SECOND);
        lease.renewed(8 * SECOND);
        assertEquals(SessionState.SUSPENDED, lease.state());
    }

    @Test
    void listenerLearnsOfEveryChangeInOrderAndOfNothingAfterTheEnd() throws InterruptedException {
        clock.set(100 * SECOND);
        lease.renewed(99 * SECOND);
        assertTrue(lease.end(SessionState.LOST));
        assertFalse(lease.end(SessionState.CLOSED));
        lease.renewed(100 * SECOND);

        assertEquals(SessionState.SUSPENDED, lease.takeChange());
        assertEquals(SessionState.ACTIVE, lease.takeChange());
        assertEquals(SessionState.LOST, lease.takeChange());
        assertNull(lease.takeChange());
    }
}
