package dev.huck.raft.core.wire;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Codes;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.message.Admission.Confirm;
import dev.huck.raft.core.message.Admission.Invitation;
import dev.huck.raft.core.message.Admission.JoinReply;
import dev.huck.raft.core.message.Admission.JoinRequest;
import dev.huck.raft.core.message.Admission.Outdated;
import dev.huck.raft.core.message.Comparison;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.message.Introduction;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.Message.Append;
import dev.huck.raft.core.message.Message.AppendReply;
import dev.huck.raft.core.message.Message.Applied;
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
import dev.huck.raft.core.message.PeerMessage;
import dev.huck.raft.core.message.RollCall;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes messages as {@link MessageCodec} reads them: a byte for the type, then the fields in the order of the record. */
final class MessageWriter implements PeerMessage.Handler, Message.Handler, Comparison.Handler {
    private final FrameWriter out;

    MessageWriter(FrameWriter out) {
        this.out = out;
    }

    @Override
    public void on(Message message) {
        message.handle((Message.Handler) this);
    }

    // ---- consensus

    @Override
    public void on(PreVote m) {
        head(MessageCodec.PRE_VOTE, m);
        out.position(m.last());
    }

    @Override
    public void on(PreVoteReply m) {
        head(MessageCodec.PRE_VOTE_REPLY, m);
        out.bool(m.granted());
        out.position(m.committed());
    }

    @Override
    public void on(RequestVote m) {
        head(MessageCodec.REQUEST_VOTE, m);
        out.position(m.last());
        out.bool(m.transfer());
    }

    @Override
    public void on(VoteReply m) {
        head(MessageCodec.VOTE_REPLY, m);
        out.bool(m.granted());
    }

    @Override
    public void on(Append m) {
        head(MessageCodec.APPEND, m);
        out.i64(m.stream());
        out.i64(m.round());
        out.position(m.previous());
        out.i64(m.commit());
        entries(m.previous(), m.entries());
        applied(m.applied());
    }

    @Override
    public void on(AppendReply m) {
        head(MessageCodec.APPEND_REPLY, m);
        out.i64(m.stream());
        out.i64(m.round());
        out.bool(m.accepted());
        out.i64(m.match());
        out.i64(m.synced());
        out.position(m.hint());
        out.i64(m.nonce());
        applied(m.applied());
    }

    @Override
    public void on(InstallSnapshot m) {
        head(MessageCodec.INSTALL_SNAPSHOT, m);
        out.i64(m.stream());
        out.i64(m.round());
        out.position(m.position());
        out.i64(m.total());
        out.i64(m.offset());
        out.bytes(m.bytes());
        if (MessageCodec.isServed(m)) {
            out.i64(m.leader());
        }
    }

    @Override
    public void on(SnapshotReply m) {
        head(MessageCodec.SNAPSHOT_REPLY, m);
        out.i64(m.stream());
        out.i64(m.round());
        out.position(m.position());
        out.i64(m.next());
        out.bool(m.done());
        out.i64(m.match());
        out.i64(m.nonce());
    }

    @Override
    public void on(ServeChunk m) {
        head(MessageCodec.SERVE_CHUNK, m);
        out.i64(m.peer());
        out.i64(m.stream());
        out.i64(m.round());
        out.position(m.position());
        out.i64(m.offset());
        out.i64(m.base());
    }

    @Override
    public void on(NoChunk m) {
        head(MessageCodec.NO_CHUNK, m);
        out.i64(m.peer());
        out.i64(m.stream());
        out.bool(m.reading());
    }

    @Override
    public void on(TimeoutNow m) {
        head(MessageCodec.TIMEOUT_NOW, m);
    }

    @Override
    public void on(CatchUp m) {
        head(MessageCodec.CATCH_UP, m);
        out.i64(m.nonce());
        out.i64(m.index());
    }

    @Override
    public void on(Query m) {
        head(MessageCodec.QUERY, m);
        out.i64(m.nonce());
    }

    @Override
    public void on(QueryReply m) {
        head(MessageCodec.QUERY_REPLY, m);
        out.i64(m.nonce());
        out.i64(m.run());
        out.bool(m.recovering());
        out.bool(m.hearsLeader());
        out.position(m.last());
        out.i64(m.configuration().index());
        out.bytes(Entries.configuration(0, m.configuration()));
    }

    @Override
    public void on(Fetch m) {
        head(MessageCodec.FETCH, m);
        out.position(m.previous());
        out.position(m.known());
    }

    @Override
    public void on(Fetched m) {
        head(MessageCodec.FETCHED, m);
        out.position(m.previous());
        out.position(m.holds());
        entries(m.previous(), m.entries());
    }

    @Override
    public void on(ReadIndexRequest m) {
        head(MessageCodec.READ_INDEX_REQUEST, m);
        out.i64(m.token());
    }

    @Override
    public void on(ReadIndexReply m) {
        head(MessageCodec.READ_INDEX_REPLY, m);
        out.i64(m.token());
        out.i64(m.index());
    }

    private void head(byte type, Message message) {
        out.i8(type);
        out.i64(message.from());
        out.i64(message.to());
        out.i64(message.term());
    }

    /** Entries are sent without their indexes: they follow {@code previous}, so they can't be out of order. */
    private void entries(LogPosition previous, List<LogEntry> entries) {
        out.i32(entries.size());
        long index = previous.index();
        for (LogEntry entry : entries) {
            index++;
            if (entry.index() != index) {
                throw new IllegalArgumentException("entry " + entry.index() + " where " + index + " belongs");
            }
            out.i64(entry.term());
            out.bytes(entry.payload());
        }
    }

    /** Writes the applied index, which comes after all fields of protocol version 1. */
    private void applied(@Nullable Applied applied) {
        if (applied != null) {
            out.i64(applied.index());
            out.i64(applied.digest());
        }
    }

    // ---- joining and member status

    @Override
    public void on(JoinRequest m) {
        out.i8(MessageCodec.JOIN_REQUEST);
        member(m.member());
        out.bool(m.passedOn());
        boolean isConfirmed = !m.basis().equals(LogPosition.START);
        if (m.readmit() || isConfirmed) {
            out.bool(m.readmit());
        }
        if (isConfirmed) {
            out.position(m.basis());
        }
    }

    @Override
    public void on(Confirm m) {
        out.i8(MessageCodec.CONFIRM);
        out.i64(m.storeId());
        out.position(m.basis());
    }

    @Override
    public void on(JoinReply m) {
        out.i8(MessageCodec.JOIN_REPLY);
        out.i64(m.storeId());
        out.bool(m.accepted());
        out.text(m.message());
    }

    @Override
    public void on(Invitation m) {
        out.i8(MessageCodec.INVITATION);
        out.text(m.leaderAddress());
        out.bool(m.learner());
    }

    @Override
    public void on(Outdated m) {
        out.i8(MessageCodec.OUTDATED);
        out.i64(m.storeId());
        out.i64(m.number());
        out.i64(m.run());
        out.i64(m.newest());
    }

    @Override
    public void on(Introduction m) {
        out.i8(MessageCodec.INTRODUCTION);
        out.bool(m.asks());
        out.text(m.name());
        out.i32(m.expect());
        member(m.member());
        out.i64(m.promisedTo());
        out.i16(m.known().size());
        m.known().forEach(out::text);
    }

    @Override
    public void on(RollCall.Question m) {
        out.i8(MessageCodec.ROLL_CALL_QUESTION);
        out.i64(m.call());
        if (m.detailed()) {
            out.bool(true);
        }
    }

    @Override
    public void on(RollCall.Answer m) {
        out.i8(MessageCodec.ROLL_CALL_ANSWER);
        out.i64(m.call());
        out.i64(m.storeId());
        out.i8(MessageCodec.ROLE.of(m.role()));
        if (!m.figures().isEmpty()) {
            out.i32(m.figures().size());
            m.figures().forEach((name, value) -> {
                out.text(name);
                out.i64(value);
            });
        }
    }

    private void member(Member member) {
        out.i64(member.storeId());
        out.text(member.nodeId());
        out.text(member.address());
        out.i8(Codes.VOTING.of(member.part()));
        out.i32(member.versions().protocolMin());
        out.i32(member.versions().protocolMax());
        out.i32(member.versions().machineMin());
        out.i32(member.versions().machineMax());
    }

    // ---- digests

    @Override
    public void on(Comparison message) {
        message.handle((Comparison.Handler) this);
    }

    @Override
    public void on(Comparison.Report m) {
        out.i8(MessageCodec.COMPARISON_REPORT);
        out.i64(m.storeId());
        out.i64(m.index());
        out.i64(m.digest());
        if (m.wallNanos() != 0) {
            out.i64(m.wallNanos());
        }
    }

    @Override
    public void on(Comparison.Question m) {
        out.i8(MessageCodec.COMPARISON_QUESTION);
        out.i64(m.call());
        out.i64(m.index());
    }

    @Override
    public void on(Comparison.Answer m) {
        out.i8(MessageCodec.COMPARISON_ANSWER);
        out.i64(m.call());
        out.i64(m.storeId());
        out.i64(m.index());
        out.i64(m.oldest());
        out.i64(m.newest());
        out.i64(m.digest());
    }

    // ---- forwarded commands

    @Override
    public void on(Forwarding.Open m) {
        ForwardingCodec.write(out, m);
    }

    @Override
    public void on(Forwarding.Opened m) {
        ForwardingCodec.write(out, m);
    }

    @Override
    public void on(Forwarding.Commands m) {
        ForwardingCodec.write(out, m);
    }

    @Override
    public void on(Forwarding.Answers m) {
        ForwardingCodec.write(out, m);
    }

    @Override
    public void on(Forwarding.Closed m) {
        ForwardingCodec.write(out, m);
    }

    @Override
    public void on(Forwarding.Left m) {
        ForwardingCodec.write(out, m);
    }

    @Override
    public void on(Forwarding.Expected m) {
        ForwardingCodec.write(out, m);
    }
}
