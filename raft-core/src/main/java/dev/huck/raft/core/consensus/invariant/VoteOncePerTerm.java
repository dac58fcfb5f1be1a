package dev.huck.raft.core.consensus.invariant;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a node votes for only one candidate per term (Raft §5.2), also across restarts, and that a vote is on
 * disk before it is sent (Raft §5.1, figure 2: persistent state).
 */
public final class VoteOncePerTerm {
    private final InvariantViolationReporter report;
    private final Map<Ballot, Long> votes = new HashMap<>();
    /** The last vote that each node sent, keyed by store id. */
    private final Map<Long, Vote> last = new HashMap<>();

    private record Ballot(long storeId, long term) {}

    private record Vote(long term, long candidate) {}

    public VoteOncePerTerm(InvariantViolationReporter report) {
        this.report = report;
    }

    /**
     * Checks a vote that a node sends or gives to itself.
     *
     * @param voter the node's store
     * @param durableTerm the term that would survive a power failure
     * @param durableVote the vote that would survive a power failure
     */
    public void voteSent(long voter, long term, long candidate, long durableTerm, long durableVote) {
        Long earlier = votes.putIfAbsent(new Ballot(voter, term), candidate);
        if (earlier != null && earlier != candidate) {
            report.violated(
                    "one vote a term",
                    "store " + voter + " votes in term " + term + " for " + earlier + " and for " + candidate);
        }
        Vote newest = last.get(voter);
        if (newest == null || newest.term < term) {
            last.put(voter, new Vote(term, candidate));
        }
        // A late vote reply for an earlier term is allowed if a newer term is on disk.
        if (durableTerm < term || (durableTerm == term && durableVote != candidate)) {
            report.violated(
                    "votes are durable",
                    "store " + voter + " votes in term " + term + " for " + candidate + ", and its disk says term "
                            + durableTerm + ", vote " + durableVote);
        }
    }

    /** Checks a node between two steps: within a term, a vote does not change. */
    public void observe(ConsensusView core) {
        if (core.vote() == 0) {
            Vote vote = last.get(core.storeId());
            if (vote != null && vote.term == core.term()) {
                report.violated(
                        "one vote a term",
                        "store " + core.storeId() + " has voted for " + vote.candidate + " in term " + core.term()
                                + " and knows nothing of it");
            }
            return;
        }
        Vote vote = last.get(core.storeId());
        if (vote != null && vote.term == core.term() && vote.candidate == core.vote()) {
            return; // The common case: the vote has not changed.
        }
        last.put(core.storeId(), new Vote(core.term(), core.vote()));
        if (vote != null && vote.term == core.term()) {
            report.violated(
                    "one vote a term",
                    "store " + core.storeId() + " votes in term " + core.term() + " for " + vote.candidate + " and for "
                            + core.vote());
        }
    }

    /**
     * Checks that a restarted node still knows the last vote that it sent.
     *
     * @param core its core, as loaded from disk
     */
    public void started(ConsensusView core) {
        Vote vote = last.get(core.storeId());
        if (vote == null || core.term() > vote.term) {
            return;
        }
        if (core.term() < vote.term || core.vote() != vote.candidate) {
            report.violated(
                    "votes are durable",
                    "store " + core.storeId() + " voted in term " + vote.term + " for " + vote.candidate
                            + ", and after a restart says term " + core.term() + ", vote " + core.vote());
        }
    }
}
