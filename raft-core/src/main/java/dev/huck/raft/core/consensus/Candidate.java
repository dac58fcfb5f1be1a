package dev.huck.raft.core.consensus;

import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.VoteReply;
import java.util.HashSet;
import java.util.Set;

/**
 * The candidate role: first asks the voters whether this node could win an election (pre-vote), then requests their
 * votes (Raft §5.2; dissertation §9.6).
 */
final class Candidate implements RoleState {
    private final Raft raft;
    private final boolean isPreVote;
    private final Set<Long> votes = new HashSet<>();
    private final long electionAt;

    private Candidate(Raft raft, boolean isPreVote) {
        this.raft = raft;
        this.isPreVote = isPreVote;
        this.electionAt = raft.now + raft.randomElectionTimeout();
    }

    static Candidate preVote(Raft raft) {
        Candidate candidate = new Candidate(raft, true);
        candidate.votes.add(raft.self);
        for (Member member : raft.configuration().members()) {
            if (member.storeId() != raft.self && raft.configuration().isVoter(member.storeId())) {
                raft.send(new PreVote(raft.self, member.storeId(), raft.term + 1, raft.log.last()));
            }
        }
        return candidate;
    }

    static Candidate vote(Raft raft, boolean transfer) {
        Candidate candidate = new Candidate(raft, false);
        for (Member member : raft.configuration().members()) {
            if (member.storeId() != raft.self && raft.configuration().isVoter(member.storeId())) {
                raft.send(new RequestVote(raft.self, member.storeId(), raft.term, raft.log.last(), transfer));
            }
        }
        return candidate;
    }

    @Override
    public void tick() {
        if (raft.now >= electionAt) {
            raft.campaign(false);
        }
    }

    @Override
    public long deadline() {
        return electionAt;
    }

    void preVoteReply(PreVoteReply reply) {
        if (isPreVote && reply.granted() && reply.term() == raft.term + 1) {
            votes.add(reply.from());
            if (raft.configuration().isQuorum(votes::contains)) {
                raft.startElection(false);
            }
        }
    }

    void voteReply(VoteReply reply) {
        if (!isPreVote && reply.granted() && reply.term() == raft.term) {
            votes.add(reply.from());
            checkQuorum();
        }
    }

    /**
     * Becomes leader if a quorum has voted for this node. The candidate's own vote counts only once it is durable, like
     * any other vote.
     */
    void checkQuorum() {
        if (isPreVote) {
            return;
        }
        if (raft.outbox.hardStateIsDurable()) {
            votes.add(raft.self);
        }
        if (raft.configuration().isQuorum(votes::contains)) {
            raft.becomeLeader();
        }
    }
}
