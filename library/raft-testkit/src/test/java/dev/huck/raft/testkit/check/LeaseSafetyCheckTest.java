package dev.huck.raft.testkit.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseSafetyCheckTest {
    private final List<String> violations = new ArrayList<>();
    private final LeaseSafetyCheck leases = new LeaseSafetyCheck((invariant, message) -> violations.add(invariant));

    private record FakeCore(long storeId, Role role, long term, long leaseUntil) implements StubConsensusView {
        @Override
        public boolean hasLease(long now) {
            return now < leaseUntil;
        }
    }

    @Test
    void leaderOfNewestTermMayHoldLease() {
        leases.observe(new FakeCore(1, Role.LEADER, 3, 100), 99);
        leases.observe(new FakeCore(2, Role.FOLLOWER, 4, 0), 99);
        leases.observe(new FakeCore(1, Role.LEADER, 3, 100), 99);
        assertEquals(List.of(), violations);
    }

    @Test
    void replacedLeaderWithExpiredLeaseIsNoViolation() {
        leases.observe(new FakeCore(2, Role.LEADER, 4, 0), 500);
        leases.observe(new FakeCore(1, Role.LEADER, 3, 100), 100);
        assertEquals(List.of(), violations);
    }

    @Test
    void leaseHeldWhileLaterTermHasLeaderIsDetected() {
        leases.observe(new FakeCore(2, Role.LEADER, 4, 0), 500);
        leases.observe(new FakeCore(1, Role.LEADER, 3, 100), 99);
        assertEquals(List.of("a lease ends before the next election"), violations);
    }
}
