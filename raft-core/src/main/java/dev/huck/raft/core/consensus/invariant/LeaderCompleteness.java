package dev.huck.raft.core.consensus.invariant;

/** Checks that a new leader has every entry that was committed in earlier terms (Raft §5.4). */
public final class LeaderCompleteness {
    private final InvariantViolationReporter report;
    private final CommittedLog committed;

    public LeaderCompleteness(InvariantViolationReporter report, CommittedLog committed) {
        this.report = report;
        this.committed = committed;
    }

    /** Checks a node that has become leader. */
    public void elected(ConsensusView core) {
        long index = committed.lastCommittedBefore(core.term());
        if (index <= core.base().index()) {
            return;
        }
        // By the Log Matching Property, a log that has the last committed entry has all earlier entries too.
        if (core.termAt(index) != committed.term(index)) {
            report.violated(
                    "leader completeness",
                    "store " + core.storeId() + " leads term " + core.term() + " without committed entry " + index
                            + " of term " + committed.term(index) + "; its log ends at " + core.last());
        }
    }
}
