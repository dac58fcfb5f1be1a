package dev.huck.raft.core.replica.wire;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.EnumCodes;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.BootstrapAnnouncement;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.JoinMessage.ConfirmJoin;
import dev.huck.runtime.message.JoinMessage.JoinInvitation;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.message.JoinMessage.OutdatedIncarnation;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.Applied;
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
import dev.huck.runtime.message.TransportMessage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes messages as {@link PeerMessageDecoder} reads them: a byte for the type, then the fields in the order of the record. */
final class PeerMessageEncoder
        implements PeerMessage.Handler, RaftMessage.Handler, DigestMessage.Handler, ForwardingMessage.Handler {
    private final PeerFrameWriter out;

    PeerMessageEncoder(PeerFrameWriter out) {
        this.out = out;
    }

    @Override
    public void on(RaftMessage message) {
        message.handle((RaftMessage.Handler) this);
    }

    // ---- consensus

    @Override
    public void on(PreVote m) {
        writeHeader(PeerMessageDecoder.PRE_VOTE, m);
        out.position(m.last());
    }

    @Override
    public void on(PreVoteReply m) {
        writeHeader(PeerMessageDecoder.PRE_VOTE_REPLY, m);
        out.bool(m.granted());
        out.position(m.committed());
    }

    @Override
    public void on(RequestVote m) {
        writeHeader(PeerMessageDecoder.REQUEST_VOTE, m);
        out.position(m.last());
        out.bool(m.transfer());
    }

    @Override
    public void on(VoteReply m) {
        writeHeader(PeerMessageDecoder.VOTE_REPLY, m);
        out.bool(m.granted());
    }

    @Override
    public void on(Append m) {
        writeHeader(PeerMessageDecoder.APPEND, m);
        out.i64(m.stream());
        out.i64(m.round());
        out.position(m.previous());
        out.i64(m.commit());
        entries(m.previous(), m.entries());
        applied(m.applied());
    }

    @Override
    public void on(AppendReply m) {
        writeHeader(PeerMessageDecoder.APPEND_REPLY, m);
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
        writeHeader(PeerMessageDecoder.INSTALL_SNAPSHOT, m);
        out.i64(m.stream());
        out.i64(m.round());
        out.position(m.position());
        out.i64(m.total());
        out.i64(m.offset());
        out.bytes(m.bytes());
        out.i64(m.leader());
        if (!m.committed().ends().isEmpty()) {
            out.i16(m.committed().ends().size());
            m.committed().ends().forEach(out::position);
        }
    }

    @Override
    public void on(SnapshotReply m) {
        writeHeader(PeerMessageDecoder.SNAPSHOT_REPLY, m);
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
        writeHeader(PeerMessageDecoder.SERVE_CHUNK, m);
        out.i64(m.peer());
        out.i64(m.stream());
        out.i64(m.round());
        out.position(m.position());
        out.i64(m.offset());
        out.i64(m.base());
    }

    @Override
    public void on(ChunkUnavailable m) {
        writeHeader(PeerMessageDecoder.CHUNK_UNAVAILABLE, m);
        out.i64(m.peer());
        out.i64(m.stream());
        out.bool(m.reading());
    }

    @Override
    public void on(TimeoutNow m) {
        writeHeader(PeerMessageDecoder.TIMEOUT_NOW, m);
    }

    @Override
    public void on(RecoveryTarget m) {
        writeHeader(PeerMessageDecoder.RECOVERY_TARGET, m);
        out.i64(m.nonce());
        out.i64(m.index());
    }

    @Override
    public void on(RecoveryQuery m) {
        writeHeader(PeerMessageDecoder.RECOVERY_QUERY, m);
        out.i64(m.nonce());
    }

    @Override
    public void on(RecoveryQueryReply m) {
        writeHeader(PeerMessageDecoder.RECOVERY_QUERY_REPLY, m);
        out.i64(m.nonce());
        out.i64(m.run());
        out.bool(m.recovering());
        out.bool(m.hearsLeader());
        out.position(m.last());
        out.i64(m.configuration().index());
        out.bytes(LogEntryCodec.configuration(0, m.configuration()));
    }

    @Override
    public void on(FetchEntries m) {
        writeHeader(PeerMessageDecoder.FETCH_ENTRIES, m);
        out.position(m.previous());
        out.position(m.known());
    }

    @Override
    public void on(FetchEntriesReply m) {
        writeHeader(PeerMessageDecoder.FETCH_ENTRIES_REPLY, m);
        out.position(m.previous());
        out.position(m.holds());
        entries(m.previous(), m.entries());
    }

    @Override
    public void on(ReadIndexRequest m) {
        writeHeader(PeerMessageDecoder.READ_INDEX_REQUEST, m);
        out.i64(m.token());
    }

    @Override
    public void on(ReadIndexReply m) {
        writeHeader(PeerMessageDecoder.READ_INDEX_REPLY, m);
        out.i64(m.token());
        out.i64(m.index());
    }

    private void writeHeader(byte type, RaftMessage message) {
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

    private void applied(@Nullable Applied applied) {
        if (applied != null) {
            out.i64(applied.index());
            out.i64(applied.digest());
        }
    }

    // ---- joining and member status

    @Override
    public void on(JoinRequest m) {
        out.i8(PeerMessageDecoder.JOIN_REQUEST);
        member(m.member());
        out.bool(m.forwarded());
        out.bool(m.readmit());
        out.position(m.basis());
    }

    @Override
    public void on(ConfirmJoin m) {
        out.i8(PeerMessageDecoder.CONFIRM_JOIN);
        out.i64(m.storeId());
        out.position(m.basis());
        out.text(m.program());
    }

    @Override
    public void on(JoinReply m) {
        out.i8(PeerMessageDecoder.JOIN_REPLY);
        out.i64(m.storeId());
        out.bool(m.accepted());
        out.text(m.message());
    }

    @Override
    public void on(JoinInvitation m) {
        out.i8(PeerMessageDecoder.INVITATION);
        out.text(m.leaderAddress());
        out.bool(m.learner());
    }

    @Override
    public void on(OutdatedIncarnation m) {
        out.i8(PeerMessageDecoder.OUTDATED);
        out.i64(m.storeId());
        out.i64(m.number());
        out.i64(m.run());
        out.i64(m.newest());
    }

    @Override
    public void on(BootstrapAnnouncement m) {
        out.i8(PeerMessageDecoder.BOOTSTRAP_ANNOUNCEMENT);
        out.bool(m.asks());
        out.text(m.name());
        out.i32(m.expect());
        member(m.member());
        out.i64(m.promisedTo());
        out.i16(m.known().size());
        m.known().forEach(out::text);
    }

    @Override
    public void on(MemberStatusMessage.StatusRequest m) {
        out.i8(PeerMessageDecoder.STATUS_REQUEST);
        out.i64(m.call());
        out.bool(m.detailed());
    }

    @Override
    public void on(MemberStatusMessage.StatusReply m) {
        out.i8(PeerMessageDecoder.STATUS_REPLY);
        out.i64(m.call());
        out.i64(m.storeId());
        out.i8(PeerMessageDecoder.ROLE.of(m.role()));
        namedValues(m.statistics());
    }

    private void namedValues(Map<String, Long> values) {
        out.i32(values.size());
        values.forEach((name, value) -> {
            out.text(name);
            out.i64(value);
        });
    }

    private void member(Member member) {
        out.i64(member.storeId());
        out.text(member.nodeId());
        out.text(member.address());
        out.i8(EnumCodes.VOTING.of(member.votingStatus()));
        out.i32(member.versions().protocolMin());
        out.i32(member.versions().protocolMax());
        out.i32(member.versions().machineMin());
        out.i32(member.versions().machineMax());
    }

    // ---- digests

    @Override
    public void on(DigestMessage message) {
        message.handle((DigestMessage.Handler) this);
    }

    @Override
    public void on(DigestMessage.DigestReport m) {
        out.i8(PeerMessageDecoder.DIGEST_REPORT);
        out.i64(m.storeId());
        out.i64(m.index());
        out.i64(m.digest());
        out.i64(m.wallNanos());
    }

    @Override
    public void on(DigestMessage.DigestRequest m) {
        out.i8(PeerMessageDecoder.DIGEST_REQUEST);
        out.i64(m.call());
        out.i64(m.index());
    }

    @Override
    public void on(DigestMessage.DigestReply m) {
        out.i8(PeerMessageDecoder.DIGEST_REPLY);
        out.i64(m.call());
        out.i64(m.storeId());
        out.i64(m.index());
        out.i64(m.oldest());
        out.i64(m.newest());
        out.i64(m.digest());
    }

    @Override
    public void on(DigestMessage.ChecksumRequest m) {
        out.i8(PeerMessageDecoder.CHECKSUM_REQUEST);
        out.i64(m.index());
    }

    @Override
    public void on(DigestMessage.ChecksumReply m) {
        out.i8(PeerMessageDecoder.CHECKSUM_REPLY);
        out.i64(m.storeId());
        out.i64(m.index());
        out.i8(PeerMessageDecoder.PROGRESS.of(m.progress()));
        out.i64(m.digest());
        namedValues(m.parts());
    }

    @Override
    public void on(DigestMessage.ChosenStateRequest m) {
        out.i8(PeerMessageDecoder.CHOSEN_STATE_REQUEST);
        out.i64(m.storeId());
        out.i64(m.choiceIndex());
        out.i64(m.minIndex());
        out.position(m.position());
        out.i64(m.offset());
    }

    @Override
    public void on(DigestMessage.ChosenStateChunk m) {
        out.i8(PeerMessageDecoder.CHOSEN_STATE_CHUNK);
        out.i64(m.storeId());
        out.position(m.position());
        out.i64(m.total());
        out.i64(m.offset());
        out.bytes(m.bytes());
    }

    @Override
    public void on(TransportMessage.TransportRequest m) {
        out.i8(PeerMessageDecoder.TRANSPORT_REQUEST);
        out.i64(m.call());
        out.command(m.command());
    }

    @Override
    public void on(TransportMessage.TransportReply m) {
        out.i8(PeerMessageDecoder.TRANSPORT_REPLY);
        out.i64(m.call());
        out.text(m.answer());
    }

    // ---- forwarded commands

    @Override
    public void on(ForwardingMessage message) {
        message.handle((ForwardingMessage.Handler) this);
    }

    @Override
    public void on(ForwardingMessage.OpenLink m) {
        writeHeader(ForwardingCodec.OPEN, m);
        out.i64(m.term());
        out.i64(m.nonce());
    }

    @Override
    public void on(ForwardingMessage.LinkOpened m) {
        writeHeader(ForwardingCodec.OPENED, m);
        out.i64(m.nonce());
        out.i64(m.link());
    }

    @Override
    public void on(ForwardingMessage.CommandBatch m) {
        writeHeader(ForwardingCodec.COMMANDS, m);
        out.i64(m.link());
        out.i64(m.sequence());
        out.i32(m.items().size());
        for (ForwardingMessage.ForwardedCommand item : m.items()) {
            out.i64(item.connection());
            out.i8(item.rank() == 0 ? item.consistency() : ForwardingCodec.RANKED);
            out.i64(item.detail());
            if (item.rank() != 0) {
                out.i64(item.rank());
            }
            out.command(item.command());
        }
    }

    @Override
    public void on(ForwardingMessage.ReplyBatch m) {
        writeHeader(ForwardingCodec.ANSWERS, m);
        out.i64(m.link());
        out.i32(m.answers().size());
        for (ForwardingMessage.ForwardedReply answer : m.answers()) {
            out.i64(answer.sequence());
            out.i64(answer.index());
            out.bytes(answer.reply());
        }
    }

    @Override
    public void on(ForwardingMessage.LinkClosed m) {
        writeHeader(ForwardingCodec.CLOSED, m);
        out.i64(m.link());
        out.i64(m.taken());
    }

    @Override
    public void on(ForwardingMessage.ClientDisconnected m) {
        writeHeader(ForwardingCodec.LEFT, m);
        out.i64(m.link());
        out.i64(m.connection());
    }

    @Override
    public void on(ForwardingMessage.OutstandingCommands m) {
        writeHeader(ForwardingCodec.EXPECTED, m);
        out.i64(m.link());
        out.i64(m.next());
        sequences(m.waiting());
        sequences(m.others());
    }

    private void sequences(List<Long> sequences) {
        out.i32(sequences.size());
        sequences.forEach(out::i64);
    }

    private void writeHeader(byte type, ForwardingMessage message) {
        out.i8(type);
        out.i64(message.from());
        out.i64(message.to());
    }
}
