package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.admin.Role;
import java.util.HashMap;
import java.util.Map;

/** Checks that there is at most one leader per term in the whole cluster (Raft §5.2). */
public final class ElectionSafety {
    private final InvariantViolationReporter report;
    private final Map<Long, Long> leaders = new HashMap<>();

    public ElectionSafety(InvariantViolationReporter report) {
        this.report = report;
    }

    /**
     * Records the node as its term's leader if it leads, and reports a violation if the term already has another
     * leader.
     *
     * @return whether the node is a leader that was not recorded before
     */
    public boolean observe(ConsensusView core) {
        if (core.role() != Role.LEADER) {
            return false;
        }
        Long known = leaders.putIfAbsent(core.term(), core.storeId());
        if (known != null && known != core.storeId()) {
            report.violated(
                    "election safety", "stores " + known + " and " + core.storeId() + " both lead term " + core.term());
        }
        return known == null;
    }

    /** @return the number of terms that had a leader */
    public int leaders() {
        return leaders.size();
    }
}
