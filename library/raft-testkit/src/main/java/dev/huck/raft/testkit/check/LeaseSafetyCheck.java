package dev.huck.raft.testkit.check;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;

/**
 * Checks that while a node has a leader lease, no node leads a later term: the lease must end before the voters that
 * granted it help to elect another leader (dissertation §6.4.1). The check inspects the leaders directly, so no client
 * has to read at the critical moment. It is only valid while clock drift stays within the configured bound.
 */
public final class LeaseSafetyCheck {
    private final InvariantViolationReporter report;
    private long newest;

    public LeaseSafetyCheck(InvariantViolationReporter report) {
        this.report = report;
    }

    /**
     * Checks a node after each of its events, and after each election.
     *
     * @param now monotonic nanoseconds of the node's own clock
     */
    public void observe(ConsensusView core, long now) {
        if (core.role() != Role.LEADER) {
            return;
        }
        newest = Math.max(newest, core.term());
        if (core.term() < newest && core.hasLease(now)) {
            report.violated(
                    "a lease ends before the next election",
                    "store " + core.storeId() + " has a lease in term " + core.term() + ", and term " + newest
                            + " has a leader");
        }
    }
}
