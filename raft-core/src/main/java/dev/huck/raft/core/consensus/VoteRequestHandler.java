package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.VoteReply;

/** Answers pre-vote and vote requests, whatever this node's own role (Raft §5.2, §5.4.1; dissertation §4.2.3, §9.6). */
final class VoteRequestHandler {
    private final Raft raft;
    /**
     * When this node last heard from a leader, or started. For one election timeout after that, it does not help to
     * replace the leader.
     */
    private long leaderContactAt;

    VoteRequestHandler(Raft raft) {
        this.raft = raft;
        this.leaderContactAt = raft.now;
    }

    /**
     * Records contact with a leader. The time is kept across changes of role and term, because the leader's lease may
     * depend on it.
     */
    void heardLeader() {
        leaderContactAt = raft.now;
    }

    /**
     * Whether this voter must not help to replace a leader: it is the leader itself, it has heard from the leader
     * within the minimum election timeout, or it started so recently that it may have heard from a leader before the
     * restart. Leader leases depend on this rule.
     */
    boolean isLeaderAlive() {
        if (raft.isLeading()) {
            return true;
        }
        // A log that was truncated because of damage may have lost the configuration entries that add other voters.
        return (!raft.configuration().isSoleVoter(raft.self) || raft.repair.isActive())
                && raft.now - leaderContactAt < raft.settings().electionMinNanos();
    }

    void answer(PreVote ask) {
        boolean granted = ask.term() > raft.term
                && raft.log.isUpToDate(ask.last())
                && (raft.repair.mayVoteFor(ask.last()) || raft.recovery.hasAcceptedLoss())
                && raft.recovery.mayVoteFor(ask.last())
                && !isLeaderAlive();
        raft.send(new PreVoteReply(
                raft.self,
                ask.from(),
                granted ? ask.term() : raft.term,
                granted,
                committed(Math.min(raft.commit, ask.last().index()))));
    }

    /**
     * Returns a committed position for the pre-vote reply. From it a removed node, which would otherwise campaign
     * forever, learns that its removal is committed.
     */
    private LogPosition committed(long index) {
        return raft.log.knowsTerm(index) ? new LogPosition(index, raft.log.termAt(index)) : LogPosition.START;
    }

    void answer(RequestVote ask) {
        boolean granted = ask.term() == raft.term
                && (raft.vote == 0 || raft.vote == ask.from())
                && (raft.leader == 0 || raft.leader == ask.from())
                // The rule against replacing a live leader holds in every term, and a delayed request may arrive after
                // this node has heard from a leader again.
                && (ask.transfer() || raft.vote == ask.from() || !isLeaderAlive())
                && raft.log.isUpToDate(ask.last())
                && (raft.repair.mayVoteFor(ask.last()) || raft.recovery.hasAcceptedLoss())
                && raft.recovery.mayVoteFor(ask.last())
                && !raft.isLeading();
        if (granted) {
            if (raft.vote == 0) {
                raft.vote = ask.from();
                raft.outbox.hardState(raft.term, raft.vote);
            }
            raft.becomeFollower(raft.term);
        }
        raft.send(new VoteReply(raft.self, ask.from(), raft.term, granted));
    }
}
