package dev.huck.runtime.comparison;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.process.ChecksumCost;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ComparisonSchedulerTest {
    private static final long SECOND = 1_000_000_000L;

    private final ChecksumCost cost = new ChecksumCost();
    private final ComparisonScheduler scheduler = new ComparisonScheduler(Duration.ofMinutes(1), cost, 0);

    @Test
    void groupIsComparedOnceAnIntervalUnlessItIsIdle() {
        scheduler.onBegun(10, 0);
        assertFalse(scheduler.isRegularComparisonDue(11, 59 * SECOND));
        assertTrue(scheduler.isRegularComparisonDue(11, 60 * SECOND));
        assertFalse(scheduler.isRegularComparisonDue(10, 6_000 * SECOND));
    }

    @Test
    void checksumsOfAllGroupsTakeHalfAPercentOfTheTime() {
        ChecksumCost otherShard = cost.forReplica();
        cost.set(SECOND);
        otherShard.set(2 * SECOND);
        assertFalse(scheduler.isRegularComparisonDue(1, 599 * SECOND));
        assertTrue(scheduler.isRegularComparisonDue(1, 600 * SECOND));
        otherShard.detach();
        assertTrue(scheduler.isRegularComparisonDue(1, 200 * SECOND));
    }

    @Test
    void startIsVerifiedAtOnceAndRetriesKeepWithinTheCost() {
        cost.set(SECOND);
        scheduler.requireVerification(0);
        assertTrue(scheduler.isVerificationDue(0));
        scheduler.onRequest(0);
        assertFalse(scheduler.isVerificationDue(199 * SECOND));
        assertTrue(scheduler.isVerificationDue(200 * SECOND));
        scheduler.onVerified();
        assertFalse(scheduler.isVerificationDue(200 * SECOND));
    }

    @Test
    void replicaThatIsNeverComparedStopsAsking() {
        scheduler.requireVerification(0);
        for (int attempt = 0; attempt < 5; attempt++) {
            assertTrue(scheduler.isVerificationDue(0));
            scheduler.onComparedWithNobody();
        }
        assertFalse(scheduler.isVerificationDue(6_000 * SECOND));
    }

    @Test
    void intervalOfZeroLeavesOnlyTheCommand() {
        ComparisonScheduler off = new ComparisonScheduler(Duration.ZERO, cost, 0);
        off.requireVerification(0);
        assertFalse(off.isVerificationDue(SECOND));
        assertFalse(off.isRegularComparisonDue(1, 6_000 * SECOND));
    }
}
