package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;

/**
 * Checks that a leader makes one membership change at a time and only after committing an entry of its own term, and
 * that a removed leader steps down (Raft §6; dissertation §4).
 */
public final class MembershipChangeCheck {
    private final InvariantViolationReporter report;

    public MembershipChangeCheck(InvariantViolationReporter report) {
        this.report = report;
    }

    /**
     * Checks the rules for membership changes on a node after one step of its consensus core.
     *
     * @param before its configuration before the step
     */
    public void observe(ConsensusView core, Configuration before) {
        if (core.role() != Role.LEADER) {
            return;
        }
        Configuration inForce = core.configuration();
        Member self = inForce.member(core.storeId());
        boolean votes = self != null && self.votesInNew();
        if (!votes && inForce.index() <= core.commitIndex() && !inForce.isJoint()) {
            report.violated(
                    "a removed leader goes",
                    "store " + core.storeId() + " leads term " + core.term() + " although " + inForce
                            + " is committed, in which it does not vote");
        }
        if (inForce.index() > before.index() && core.termAt(inForce.index()) == core.term()) {
            changed(core, before, inForce);
        }
    }

    private void changed(ConsensusView core, Configuration before, Configuration inForce) {
        if (core.termAt(core.commitIndex()) != core.term()) {
            report.violated(
                    "no change before an own entry",
                    "store " + core.storeId() + " changes the membership in term " + core.term()
                            + ", of which nothing is committed yet");
        }
        if (before.index() > core.commitIndex()) {
            report.violated(
                    "one change at a time",
                    "store " + core.storeId() + " changes the membership at " + inForce.index() + " while "
                            + before.index() + " is not committed");
        }
    }
}
