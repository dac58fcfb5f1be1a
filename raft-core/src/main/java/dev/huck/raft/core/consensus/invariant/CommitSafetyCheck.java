package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.cluster.Configuration;

/**
 * Checks that all nodes commit the same entry at each index, and that a quorum of the current configuration has the
 * entry durably when it is first committed (Raft §5.3). Also checks that a leader commits entries of earlier terms only
 * by committing an entry of its own term (Raft §5.4.2, figure 8). That rule is checked directly, because breaking it
 * only causes damage after five elections in a certain order.
 */
public final class CommitSafetyCheck {
    /** Tells which entries would survive a power failure on each node. */
    public interface DurableEntries {
        /**
         * Whether a node has stored an entry durably.
         *
         * @return true if the entry would survive a power failure now, in the log or in a snapshot
         */
        boolean isDurable(long storeId, long index, long term);
    }

    private final InvariantViolationReporter report;
    private final DurableEntries disks;
    private final CommittedLog committed;

    public CommitSafetyCheck(InvariantViolationReporter report, DurableEntries disks, CommittedLog committed) {
        this.report = report;
        this.disks = disks;
        this.committed = committed;
    }

    /**
     * Checks a node whose commit index may have advanced.
     *
     * @param from the node's commit index at the previous check
     * @param before the configuration at the previous check: one step may commit under that configuration and then
     *     change it
     */
    public void observe(ConsensusView core, long from, Configuration before) {
        if (core.role() == Role.LEADER && core.commitIndex() > from && core.termAt(core.commitIndex()) != core.term()) {
            report.violated(
                    "commit by the own term",
                    "store " + core.storeId() + ", which leads term " + core.term() + ", commits entry "
                            + core.commitIndex() + " of term " + core.termAt(core.commitIndex())
                            + " without one of its own term after it");
        }
        for (long index = Math.max(from, core.base().index()) + 1; index <= core.commitIndex(); index++) {
            long term = core.termAt(index);
            if (index <= committed.last()) {
                compare(core, index, term);
            } else {
                commit(core, index, term, before);
            }
        }
        if (core.base().index() > committed.last()) {
            report.violated(
                    "commit safety",
                    "store " + core.storeId() + " has a snapshot of " + core.base() + ", but only " + committed.last()
                            + " is committed");
        } else if (core.base().index() > from) {
            compare(core, core.base().index(), core.base().term());
        }
    }

    private void compare(ConsensusView core, long index, long term) {
        if (committed.term(index) != term) {
            report.violated(
                    "committed entries stay",
                    "entry " + index + " was committed with term " + committed.term(index) + ", and store "
                            + core.storeId() + " commits it with term " + term);
        }
    }

    private void commit(ConsensusView core, long index, long term, Configuration before) {
        Configuration now = core.configuration();
        if (!isDurableOnQuorum(now, index, term) && !isDurableOnQuorum(before, index, term)) {
            report.violated(
                    "commit needs a quorum",
                    "store " + core.storeId() + " in term " + core.term() + " commits entry " + index + " of term "
                            + term + ", which no quorum of " + now + " holds durably");
        }
        committed.add(term, core.term());
    }

    private boolean isDurableOnQuorum(Configuration configuration, long index, long term) {
        return QuorumCounter.isQuorum(configuration, storeId -> disks.isDurable(storeId, index, term));
    }
}
