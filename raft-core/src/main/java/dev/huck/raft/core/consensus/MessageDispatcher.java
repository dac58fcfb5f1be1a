package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.ChunkUnavailable;
import dev.huck.runtime.message.RaftMessage.FetchEntries;
import dev.huck.runtime.message.RaftMessage.FetchEntriesReply;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.ReadIndexReply;
import dev.huck.runtime.message.RaftMessage.ReadIndexRequest;
import dev.huck.runtime.message.RaftMessage.RecoveryQuery;
import dev.huck.runtime.message.RaftMessage.RecoveryQueryReply;
import dev.huck.runtime.message.RaftMessage.RecoveryTarget;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.ServeChunk;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import dev.huck.runtime.message.RaftMessage.VoteReply;

/**
 * Dispatches messages from peers: first adopts a newer term (Raft §5.1), then passes each message to the component that
 * handles it.
 */
final class MessageDispatcher implements RaftMessage.Handler {
    private final Raft raft;

    MessageDispatcher(Raft raft) {
        this.raft = raft;
    }

    void receive(RaftMessage message) {
        if (message.term() > raft.term && message.advancesTerm()) {
            if (message instanceof RequestVote ask && !ask.transfer() && raft.voter.isLeaderAlive()) {
                // Dissertation §4.2.3: a server that is in contact with its leader ignores the vote request and does
                // not adopt its term.
                CoverageMark.VOTE_IGNORED_BESIDE_LEADER.reach();
                return;
            }
            raft.becomeFollower(message.term());
        }
        message.handle(this);
    }

    // ---- elections

    @Override
    public void on(PreVote ask) {
        raft.voter.answer(ask);
    }

    @Override
    public void on(PreVoteReply reply) {
        if (raft.role instanceof Candidate candidate) {
            if (provesOwnRemoval(reply.committed())) {
                CoverageMark.CANDIDATE_LEARNS_OF_REMOVAL.reach();
                raft.commitTo(Math.max(raft.commit, reply.committed().index()));
                raft.becomeFollower(raft.term);
            } else {
                candidate.preVoteReply(reply);
            }
        }
    }

    /**
     * Whether a position that another node knows to be committed proves to this candidate that it is no longer a voter.
     * Logs that agree at that position also agree on the configuration entry before it.
     */
    private boolean provesOwnRemoval(LogPosition committed) {
        return !raft.configuration().isVoter(raft.self)
                && committed.index() >= raft.configuration().index()
                && raft.log.contains(committed);
    }

    @Override
    public void on(RequestVote ask) {
        raft.voter.answer(ask);
    }

    @Override
    public void on(VoteReply reply) {
        if (raft.role instanceof Candidate candidate) {
            candidate.voteReply(reply);
        }
    }

    @Override
    public void on(TimeoutNow timeout) {
        if (timeout.term() == raft.term
                && timeout.from() == raft.leader
                && raft.configuration().isVoter(raft.self)
                && !raft.recovery.isActive()
                && !raft.repair.isActive()
                && !raft.applyScheduler
                        .isSuspect()) { // A node with a suspect state machine would only pass the leadership on again.
            raft.campaign(true);
        }
    }

    // ---- replication

    @Override
    public void on(Append append) {
        if (append.term() < raft.term) {
            rejectStaleLeader(append.from(), append.stream(), append.round());
        } else {
            raft.becomeFollowerOf(append.from()).append(append);
        }
    }

    @Override
    public void on(AppendReply reply) {
        if (raft.role instanceof Leader leading) {
            leading.appendReply(reply);
        }
    }

    @Override
    public void on(InstallSnapshot install) {
        if (install.term() < raft.term) {
            rejectStaleLeader(install.leader(), install.stream(), install.round());
        } else {
            raft.becomeFollowerOf(install.leader()).install(install);
        }
    }

    @Override
    public void on(SnapshotReply reply) {
        if (raft.role instanceof Leader leading) {
            leading.snapshotReply(reply);
        }
    }

    @Override
    public void on(ServeChunk request) {
        if (raft.role instanceof Follower follower && request.term() == raft.term) {
            follower.serve(request);
        }
    }

    @Override
    public void on(ChunkUnavailable none) {
        if (raft.role instanceof Leader leading && none.term() == raft.term) {
            leading.replication.snapshots.chunkUnavailable(none);
        }
    }

    /** Rejects a message from a leader of an earlier term, which tells that leader about the current term. */
    private void rejectStaleLeader(long leader, long stream, long round) {
        raft.send(new AppendReply(
                raft.self, leader, raft.term, stream, round, false, 0, 0, raft.log.last(), raft.recovery.nonce()));
    }

    // ---- reads

    @Override
    public void on(ReadIndexRequest request) {
        if (raft.role instanceof Leader leading && request.term() == raft.term) {
            leading.reads.add(request);
        }
    }

    @Override
    public void on(ReadIndexReply reply) {
        raft.followerReads.answered(reply);
    }

    // ---- recovery from lost entries

    @Override
    public void on(RecoveryTarget answer) {
        raft.recovery.setTarget(answer);
    }

    @Override
    public void on(RecoveryQuery asked) {
        raft.send(raft.recovery.reply(asked));
    }

    @Override
    public void on(RecoveryQueryReply reply) {
        raft.recovery.answered(reply);
    }

    @Override
    public void on(FetchEntries request) {
        raft.repair.serveFetch(request);
    }

    @Override
    public void on(FetchEntriesReply answer) {
        raft.repair.fetched(answer);
    }
}
