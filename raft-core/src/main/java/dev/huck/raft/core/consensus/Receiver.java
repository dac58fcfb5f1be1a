package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.Message.Append;
import dev.huck.raft.core.message.Message.AppendReply;
import dev.huck.raft.core.message.Message.CatchUp;
import dev.huck.raft.core.message.Message.Fetch;
import dev.huck.raft.core.message.Message.Fetched;
import dev.huck.raft.core.message.Message.InstallSnapshot;
import dev.huck.raft.core.message.Message.NoChunk;
import dev.huck.raft.core.message.Message.PreVote;
import dev.huck.raft.core.message.Message.PreVoteReply;
import dev.huck.raft.core.message.Message.Query;
import dev.huck.raft.core.message.Message.QueryReply;
import dev.huck.raft.core.message.Message.ReadIndexReply;
import dev.huck.raft.core.message.Message.ReadIndexRequest;
import dev.huck.raft.core.message.Message.RequestVote;
import dev.huck.raft.core.message.Message.ServeChunk;
import dev.huck.raft.core.message.Message.SnapshotReply;
import dev.huck.raft.core.message.Message.TimeoutNow;
import dev.huck.raft.core.message.Message.VoteReply;

/**
 * Dispatches messages from peers: first adopts a newer term (Raft §5.1), then passes each message to the component that
 * handles it.
 */
final class Receiver implements Message.Handler {
    private final Raft raft;

    Receiver(Raft raft) {
        this.raft = raft;
    }

    void receive(Message message) {
        if (message.term() > raft.term && message.movesTerm()) {
            if (message instanceof RequestVote ask && !ask.transfer() && raft.voter.isLeaderAlive()) {
                return; // Dissertation §4.2.3: a server that is in contact with its leader ignores the vote request and does not adopt its term.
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
            if (endsDoubt(reply.committed())) {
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
    private boolean endsDoubt(LogPosition committed) {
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
                && !raft.recovering.isActive()
                && !raft.repair.isActive()
                && !raft.applying.isDistrusted()) { // A node with a suspect state machine would only pass the leadership on again.
            raft.campaign(true);
        }
    }

    // ---- replication

    @Override
    public void on(Append append) {
        if (append.term() < raft.term) {
            refuse(append.from(), append.stream(), append.round());
        } else {
            raft.following(append.from()).append(append);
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
            refuse(install.leader(), install.stream(), install.round());
        } else {
            raft.following(install.leader()).install(install);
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
    public void on(NoChunk none) {
        if (raft.role instanceof Leader leading && none.term() == raft.term) {
            leading.replication.noChunk(none);
        }
    }

    /** Rejects a message from a leader of an earlier term, which tells that leader about the current term. */
    private void refuse(long leader, long stream, long round) {
        raft.send(new AppendReply(
                raft.self, leader, raft.term, stream, round, false, 0, 0, raft.log.last(), raft.recovering.nonce()));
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
        raft.remoteReads.answered(reply);
    }

    // ---- recovery from lost entries

    @Override
    public void on(CatchUp answer) {
        raft.recovering.caughtUpAt(answer);
    }

    @Override
    public void on(Query asked) {
        raft.send(raft.recovering.reply(asked));
    }

    @Override
    public void on(QueryReply reply) {
        raft.recovering.answered(reply);
    }

    @Override
    public void on(Fetch request) {
        raft.repair.asked(request);
    }

    @Override
    public void on(Fetched answer) {
        raft.repair.fetched(answer);
    }
}
