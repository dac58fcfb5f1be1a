package dev.huck.raft.core.consensus.invariant;

import dev.huck.runtime.cluster.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * The invariant checks that a node can run on itself, after each event-loop iteration and before the results of that
 * iteration leave the node. They cost a few comparisons per iteration and one per entry, and memory that only grows
 * with the number of leaders. The checks trust other nodes' messages about the entries that those nodes have stored.
 *
 * <p>Not thread-safe; used by the event loop's thread only.
 */
public final class SingleNodeInvariantChecker {
    /** A reporter that throws an {@link AssertionError} for a violation, which stops the node. */
    public static final InvariantViolationReporter THROW = (invariant, message) -> {
        throw new AssertionError("broken invariant, " + invariant + ": " + message);
    };

    private final CommittedLog committed = new CommittedLog();
    private final TermAndIndexMonotonicityCheck progress;
    private final LeaderAppendOnly appendOnly;
    private final ElectionSafety elections;
    private final LeaderCompleteness completeness;
    private final CommitSafetyCheck commits;
    private final CommittedTruncationCheck kept;
    private final MembershipChangeCheck rules;
    private final VoteOncePerTerm votes;
    private long commit;
    private @Nullable Configuration configuration;

    public SingleNodeInvariantChecker(InvariantViolationReporter report) {
        this.progress = new TermAndIndexMonotonicityCheck(report);
        this.appendOnly = new LeaderAppendOnly(report);
        this.elections = new ElectionSafety(report);
        this.completeness = new LeaderCompleteness(report, committed);
        this.commits = new CommitSafetyCheck(report, (storeId, index, term) -> true, committed);
        this.kept = new CommittedTruncationCheck(report, committed);
        this.rules = new MembershipChangeCheck(report);
        this.votes = new VoteOncePerTerm(report);
    }

    /**
     * Checks entries that are about to be dropped from the end of the log. Call before {@link #checkAfterSteps}.
     *
     * @param from the first dropped entry
     */
    public void truncated(ConsensusView core, long from) {
        kept.truncated(core, from);
    }

    /** Checks all invariants of the consensus core after it has processed a batch of events. */
    public void checkAfterSteps(ConsensusView core) {
        progress.observe(core);
        appendOnly.observe(core);
        votes.observe(core);
        if (elections.observe(core)) {
            completeness.elected(core);
        }
        if (core.base().index() > committed.last()) {
            committed.restart(core.base());
            commit = core.base().index();
        }
        Configuration before = configuration == null ? core.configuration() : configuration;
        if (core.commitIndex() > commit) {
            commits.observe(core, commit, before);
            commit = core.commitIndex();
        }
        rules.observe(core, before);
        configuration = core.configuration();
    }
}
