package dev.huck.coordination.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.lock.FakeLockEngine.PendingCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Failure scenarios that break simpler distributed locks: outages, clock jumps, pauses and lost replies. */
class LockFailureScenariosTest {
    private static final String ALICE = "aaaaaaaa-0000-4000-8000-000000000000";
    private static final String BOB = "bbbbbbbb-0000-4000-8000-000000000000";
    private static final String CAROL = "cccccccc-0000-4000-8000-000000000000";

    private final LockInvariants invariants = new LockInvariants();
    private final FakeLockEngine log = new FakeLockEngine(1, this::check);

    private void check() {
        invariants.check(log.feature.locks);
    }

    private void open(String... sessions) {
        for (String session : sessions) {
            assertEquals(session, log.ask("SESSION OPEN TTL 10 ID " + session));
        }
    }

    private PendingCommand acquire(String session, int request) {
        return log.send("LOCK ACQUIRE /job SESSION " + session + " REQUEST " + request);
    }

    private void renewFor(double seconds, String... sessions) {
        for (double passed = 0; passed < seconds; passed += 3) {
            log.advanceSeconds(3);
            for (String session : sessions) {
                assertEquals("10", log.ask("SESSION RENEW " + session));
            }
        }
    }

    @Test
    void leaseSurvivesLeaderlessPeriodOfThreeTimesItsTtl() {
        open(ALICE);
        assertEquals("1", acquire(ALICE, 1).answer);
        log.advanceWithoutLeader(30);
        log.changeLeader();
        log.advanceSeconds(0.5);
        assertEquals("10", log.ask("SESSION RENEW " + ALICE));
        assertTrue(log.feature.holds("/job", 1));
    }

    @Test
    void leaseSurvivesLeaderClockJumpOfOneHour() {
        open(ALICE);
        assertEquals("1", acquire(ALICE, 1).answer);
        log.jumpClock(3_600);
        log.advanceSeconds(3);
        assertEquals("10", log.ask("SESSION RENEW " + ALICE));
        assertTrue(log.feature.holds("/job", 1));
    }

    @Test
    void leaseOfDeadOwnerExpiresDespiteFrequentLeaderChanges() {
        open(ALICE, BOB);
        acquire(ALICE, 1);
        PendingCommand bob = acquire(BOB, 1);
        for (int change = 0; change < 3; change++) {
            log.advanceSeconds(5);
            log.ask("SESSION RENEW " + BOB);
            log.changeLeader();
            bob = acquire(BOB, 1);
        }
        assertEquals("2", bob.answer);
    }

    @Test
    void ownerPausedPastItsLeaseLosesLockAndCannotRenew() {
        open(ALICE, BOB);
        acquire(ALICE, 1);
        PendingCommand bob = acquire(BOB, 1);
        renewFor(20, BOB);
        assertEquals("2", bob.answer, "so a resource that has seen 2 refuses Alice's 1");
        assertEquals("0", log.ask("LOCK RELEASE /job 1"));
        assertTrue(log.ask("LOCK RENEW /job 1").startsWith("ENDED "));
        assertTrue(log.ask("SESSION RENEW " + ALICE).startsWith("ENDED "));
        assertTrue(log.feature.holds("/job", 2));
    }

    @Test
    void retryAfterLostReplyFindsTheSameClaim() {
        open(ALICE, BOB);
        assertEquals("1", acquire(ALICE, 7).answer);
        assertEquals("1", acquire(ALICE, 7).answer);
        PendingCommand bob = acquire(BOB, 1);
        assertTrue(acquire(BOB, 1).isOpen());
        assertEquals("1", log.ask("LOCK RELEASE /job 1"));
        assertEquals("2", bob.answer);
        assertTrue(acquire(ALICE, 7).answer.startsWith("OVER "), "a delayed duplicate acquires nothing");
    }

    @Test
    void lockSkipsClientThatDisconnectsJustBeforeItsGrant() {
        assertEquals("1", log.ask("LOCK ACQUIRE /job"));
        PendingCommand gone = log.send("LOCK ACQUIRE /job TTL 3600");
        PendingCommand next = log.send("LOCK ACQUIRE /job");
        log.disconnect(gone);
        log.ask("LOCK RELEASE /job 1");
        log.advanceSeconds(0.1);
        assertEquals("3", next.answer, "2 was for the client that has left");
    }

    /** These commands have implicit sessions, whose probes are due at the same tick at which the lock expires. */
    @Test
    void lockPassesThroughOwnersWithImplicitSessionsAsEachDies() {
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            FakeLockEngine each = new FakeLockEngine(round, () -> {});
            List<PendingCommand> calls = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                calls.add(each.send("LOCK ACQUIRE /job TTL 5"));
            }
            for (double passed = 0; passed < 40; passed++) {
                each.jumpClock(random.nextInt(2));
                each.advanceSeconds(1);
            }
            assertEquals(
                    List.of("1", "2", "3", "4"),
                    calls.stream().map(call -> call.answer).toList(),
                    "round " + round);
        }
    }

    @Test
    void lockSkipsFirstWaiterWhoseSessionHasExpired() {
        open(ALICE, BOB, CAROL);
        acquire(ALICE, 1);
        PendingCommand bob = acquire(BOB, 1);
        PendingCommand carol = acquire(CAROL, 1);
        renewFor(20, ALICE, CAROL);
        assertTrue(bob.answer.startsWith("ENDED "));
        log.ask("LOCK RELEASE /job 1");
        assertEquals("2", carol.answer);
    }

    @Test
    void staleTickDoesNotExpireRenewedLease() {
        open(ALICE);
        acquire(ALICE, 1);
        log.advanceSeconds(9.9);
        log.ask("SESSION RENEW " + ALICE);
        // A leader's tick only advances the time. The state machine decides which leases have expired.
        log.advanceSeconds(1);
        assertTrue(log.feature.holds("/job", 1));
    }

    @Test
    void recreatedLockDoesNotReuseToken() {
        assertEquals("1", log.ask("LOCK ACQUIRE /job"));
        log.ask("LOCK RELEASE /job 1");
        assertEquals("null", log.ask("LOCK GET /job"));
        assertEquals("2", log.ask("LOCK ACQUIRE /job"));
    }

    @Test
    void waiterThatTimedOutIsNotGrantedTheLock() {
        open(ALICE, BOB, CAROL);
        acquire(ALICE, 1);
        PendingCommand bob = log.send("LOCK ACQUIRE /job SESSION " + BOB + " REQUEST 1 WAIT 2.5");
        log.advanceSeconds(3);
        assertEquals("null", bob.answer);
        log.ask("LOCK RELEASE /job 1");
        assertEquals("2", acquire(CAROL, 1).answer);
    }

    @Test
    void grantJustBeforeWaitTimeoutIsKept() {
        open(ALICE, BOB);
        acquire(ALICE, 1);
        PendingCommand bob = log.send("LOCK ACQUIRE /job SESSION " + BOB + " REQUEST 1 WAIT 2.5");
        log.advanceSeconds(2.4);
        log.ask("LOCK RELEASE /job 1");
        assertEquals("2", bob.answer);
        log.advanceSeconds(3);
        assertTrue(log.feature.holds("/job", 2));
    }

    @Test
    void retryFindsGrantAfterRestoreFromSnapshot() {
        open(ALICE, BOB);
        acquire(ALICE, 1);
        PendingCommand bob = acquire(BOB, 1);
        log.disconnect(bob); // Bob's node missed the log entry with the grant, and replied UNKNOWN.
        log.ask("LOCK RELEASE /job 1");
        log.restore();
        assertEquals("2", acquire(BOB, 1).answer);
    }
}
