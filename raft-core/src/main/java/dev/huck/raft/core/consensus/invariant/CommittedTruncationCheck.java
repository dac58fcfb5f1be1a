package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.spi.LogEntry;

/**
 * Checks that no node truncates a committed entry from the end of its log, which is never needed because every later
 * leader has that entry (Raft §5.4).
 */
public final class CommittedTruncationCheck {
    private final InvariantViolationReporter report;
    private final CommittedLog committed;

    public CommittedTruncationCheck(InvariantViolationReporter report, CommittedLog committed) {
        this.report = report;
        this.committed = committed;
    }

    /**
     * Reports a violation if an entry that a node discards is committed. If some term lies between the entry's term and the term of
     * its commit, the leader of that term may lack the entry, and may overwrite a copy outside the quorum (Raft Figure 8).
     */
    public void dropped(LogEntry entry) {
        if (entry.index() <= committed.lastCommittedBefore(entry.term() + 2)
                && committed.term(entry.index()) == entry.term()) {
            report.violated(
                    "committed entries stay",
                    "committed entry " + entry.index() + " of term " + entry.term() + " is dropped by a node");
        }
    }

    /**
     * Reports a violation if a node truncates its log at or before a committed entry.
     *
     * @param from index of the first truncated entry
     */
    public void truncated(ConsensusView core, long from) {
        if (from <= committed.last()) {
            report.violated(
                    "committed entries stay",
                    "store " + core.storeId() + " drops the entries after " + (from - 1) + ", although it knows that "
                            + committed.last() + " is committed");
        }
    }
}
