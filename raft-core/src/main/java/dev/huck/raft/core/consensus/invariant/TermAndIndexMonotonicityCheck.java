package dev.huck.raft.core.consensus.invariant;

/**
 * Checks that a running node's term (Raft §5.1), commit index (Raft §5.3, figure 2) and log base (Raft §7) never
 * decrease.
 */
public final class TermAndIndexMonotonicityCheck {
    private final InvariantViolationReporter report;
    private long term;
    private long commit;
    private long base;

    public TermAndIndexMonotonicityCheck(InvariantViolationReporter report) {
        this.report = report;
    }

    /**
     * Reports a violation if the node's term, commit index or log base has decreased, or its commit index is beyond its
     * log.
     */
    public void observe(ConsensusView core) {
        term = requireNotDecreased("term", term, core.term(), core);
        commit = requireNotDecreased("commit index", commit, core.commitIndex(), core);
        base = requireNotDecreased("base", base, core.base().index(), core);
        if (core.commitIndex() > core.last().index()) {
            report.violated(
                    "monotonic progress",
                    "store " + core.storeId() + " commits " + core.commitIndex() + " and its log ends at "
                            + core.last());
        }
    }

    private long requireNotDecreased(String what, long before, long after, ConsensusView core) {
        if (after < before) {
            report.violated(
                    "monotonic progress",
                    "the " + what + " of store " + core.storeId() + " went from " + before + " to " + after);
        }
        return after;
    }
}
