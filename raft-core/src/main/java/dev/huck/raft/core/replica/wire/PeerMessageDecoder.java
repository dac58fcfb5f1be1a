package dev.huck.raft.core.replica.wire;

import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.EnumCodes;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.BootstrapAnnouncement;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.DigestMessage.ChecksumReply.Progress;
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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the part of a frame that {@link PeerMessageEncoder} writes, and defines the type codes of the messages. Huck 1.0 leaves out
 * the last fields of some messages if they have their defaults.
 */
final class PeerMessageDecoder {
    static final EnumCodes<Role> ROLE =
            new EnumCodes<>(List.of(Role.FOLLOWER, Role.CANDIDATE, Role.LEADER, Role.LEARNER, Role.SHUTDOWN));

    static final EnumCodes<Progress> PROGRESS =
            new EnumCodes<>(List.of(Progress.BEHIND, Progress.COMPUTING, Progress.DONE, Progress.UNAVAILABLE));

    static final byte PRE_VOTE = 1;
    static final byte PRE_VOTE_REPLY = 2;
    static final byte REQUEST_VOTE = 3;
    static final byte VOTE_REPLY = 4;
    static final byte APPEND = 5;
    static final byte APPEND_REPLY = 6;
    static final byte INSTALL_SNAPSHOT = 7;
    static final byte SNAPSHOT_REPLY = 8;
    static final byte TIMEOUT_NOW = 9;
    static final byte JOIN_REQUEST = 10;
    static final byte JOIN_REPLY = 11;
    static final byte INVITATION = 12;
    static final byte RECOVERY_TARGET = 13;
    static final byte RECOVERY_QUERY = 14;
    static final byte RECOVERY_QUERY_REPLY = 15;
    static final byte STATUS_REQUEST = 16;
    static final byte STATUS_REPLY = 17;
    static final byte READ_INDEX_REQUEST = 18;
    static final byte READ_INDEX_REPLY = 19;
    static final byte OUTDATED = 25; // The codes between READ_INDEX_REPLY and OUTDATED belong to ForwardingCodec.
    static final byte DIGEST_REPORT = 30;
    static final byte DIGEST_REQUEST = 31;
    static final byte DIGEST_REPLY = 32;
    static final byte SERVE_CHUNK = 33;
    static final byte CHUNK_UNAVAILABLE = 34;
    static final byte FETCH_ENTRIES = 35;
    static final byte FETCH_ENTRIES_REPLY = 36;
    static final byte BOOTSTRAP_ANNOUNCEMENT = 39;
    static final byte CONFIRM_JOIN = 40;
    static final byte TRANSPORT_REQUEST = 41;
    static final byte TRANSPORT_REPLY = 42;
    static final byte CHECKSUM_REQUEST = 43;
    static final byte CHECKSUM_REPLY = 44;
    static final byte CHOSEN_STATE_REQUEST = 45;
    static final byte CHOSEN_STATE_CHUNK = 46;

    /** The encoded size of an entry in {@link Append} without its payload: the term and the payload's length. */
    private static final int ENTRY_HEADER = 8 + 4;

    /** The encoded size of a statistic in {@link MemberStatusMessage.StatusReply} without its name: the name's length and the value. */
    private static final int STATISTIC_BYTES = 4 + 8;

    private PeerMessageDecoder() {}

    static PeerMessage read(PeerFrameReader in) throws MalformedFrameException {
        byte type = in.i8();
        return switch (type) {
            case JOIN_REQUEST ->
                new JoinRequest(
                        member(in),
                        in.bool(),
                        in.remaining() > 0 && in.bool(),
                        in.remaining() > 0 ? in.position() : LogPosition.START);
            case CONFIRM_JOIN -> new ConfirmJoin(in.i64(), in.position(), in.remaining() > 0 ? in.text() : "");
            case JOIN_REPLY -> new JoinReply(in.i64(), in.bool(), in.text());
            case INVITATION -> new JoinInvitation(in.text(), in.bool());
            case BOOTSTRAP_ANNOUNCEMENT ->
                new BootstrapAnnouncement(in.bool(), in.text(), in.i32(), member(in), in.i64(), texts(in));
            case STATUS_REQUEST -> new MemberStatusMessage.StatusRequest(in.i64(), in.remaining() > 0 && in.bool());
            case STATUS_REPLY ->
                new MemberStatusMessage.StatusReply(
                        in.i64(), in.i64(), in.coded(ROLE, "a role"), in.remaining() > 0 ? statistics(in) : Map.of());
            case OUTDATED -> new OutdatedIncarnation(in.i64(), in.i64(), in.i64(), in.i64());
            case DIGEST_REPORT ->
                new DigestMessage.DigestReport(in.i64(), in.i64(), in.i64(), in.remaining() > 0 ? in.i64() : 0);
            case DIGEST_REQUEST -> new DigestMessage.DigestRequest(in.i64(), in.i64());
            case DIGEST_REPLY ->
                new DigestMessage.DigestReply(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
            case CHECKSUM_REQUEST -> new DigestMessage.ChecksumRequest(in.i64());
            case CHECKSUM_REPLY ->
                new DigestMessage.ChecksumReply(
                        in.i64(), in.i64(), in.coded(PROGRESS, "a progress"), in.i64(), checksumParts(in));
            case CHOSEN_STATE_REQUEST ->
                new DigestMessage.ChosenStateRequest(in.i64(), in.i64(), in.i64(), in.position(), in.i64());
            case CHOSEN_STATE_CHUNK ->
                new DigestMessage.ChosenStateChunk(in.i64(), in.position(), in.i64(), in.i64(), in.bytes());
            case TRANSPORT_REQUEST ->
                new TransportMessage.TransportRequest(in.i64(), ForwardingCodec.command(in.bytes()));
            case TRANSPORT_REPLY -> new TransportMessage.TransportReply(in.i64(), in.text());
            default -> ForwardingCodec.knows(type) ? ForwardingCodec.read(type, in) : consensus(type, in);
        };
    }

    private static RaftMessage consensus(byte type, PeerFrameReader in) throws MalformedFrameException {
        if (type < PRE_VOTE || type > FETCH_ENTRIES_REPLY) {
            throw new MalformedFrameException("message type " + type + " unknown");
        }
        long from = in.i64();
        long to = in.i64();
        long term = in.i64();
        return switch (type) {
            case PRE_VOTE -> new PreVote(from, to, term, in.position());
            case PRE_VOTE_REPLY -> new PreVoteReply(from, to, term, in.bool(), in.position());
            case REQUEST_VOTE -> new RequestVote(from, to, term, in.position(), in.bool());
            case VOTE_REPLY -> new VoteReply(from, to, term, in.bool());
            case APPEND -> append(from, to, term, in);
            case APPEND_REPLY ->
                new AppendReply(
                        from,
                        to,
                        term,
                        in.i64(),
                        in.i64(),
                        in.bool(),
                        in.i64(),
                        in.i64(),
                        in.position(),
                        in.i64(),
                        applied(in));
            case INSTALL_SNAPSHOT -> install(from, to, term, in);
            case SERVE_CHUNK ->
                new ServeChunk(from, to, term, in.i64(), in.i64(), in.i64(), in.position(), in.i64(), in.i64());
            case CHUNK_UNAVAILABLE -> new ChunkUnavailable(from, to, term, in.i64(), in.i64(), in.bool());
            case FETCH_ENTRIES -> new FetchEntries(from, to, term, in.position(), in.position());
            case FETCH_ENTRIES_REPLY -> {
                LogPosition previous = in.position();
                yield new FetchEntriesReply(from, to, term, previous, in.position(), entries(previous, in));
            }
            case SNAPSHOT_REPLY ->
                new SnapshotReply(
                        from, to, term, in.i64(), in.i64(), in.position(), in.i64(), in.bool(), in.i64(), in.i64());
            case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
            case RECOVERY_TARGET -> new RecoveryTarget(from, to, term, in.i64(), in.i64());
            case RECOVERY_QUERY -> new RecoveryQuery(from, to, term, in.i64());
            case RECOVERY_QUERY_REPLY ->
                new RecoveryQueryReply(
                        from, to, term, in.i64(), in.i64(), in.bool(), in.bool(), in.position(), configuration(in));
            case READ_INDEX_REQUEST -> new ReadIndexRequest(from, to, term, in.i64());
            case READ_INDEX_REPLY -> new ReadIndexReply(from, to, term, in.i64(), in.i64());
            default -> throw new MalformedFrameException("message type " + type + " unknown");
        };
    }

    private static InstallSnapshot install(long from, long to, long term, PeerFrameReader in)
            throws MalformedFrameException {
        long stream = in.i64();
        long round = in.i64();
        LogPosition position = in.position();
        long total = in.i64();
        long offset = in.i64();
        byte[] bytes = in.bytes();
        long leader = in.remaining() == 0 ? from : in.i64();
        List<LogPosition> ends = new ArrayList<>();
        for (int left = in.remaining() == 0 ? 0 : in.u16(); left > 0; left--) {
            ends.add(in.position());
        }
        return new InstallSnapshot(
                from, to, term, leader, stream, round, position, total, offset, bytes, new CommittedTerms(ends));
    }

    private static @Nullable Applied applied(PeerFrameReader in) throws MalformedFrameException {
        return in.remaining() == 0 ? null : new Applied(in.i64(), in.i64());
    }

    private static Append append(long from, long to, long term, PeerFrameReader in) throws MalformedFrameException {
        long stream = in.i64();
        long round = in.i64();
        LogPosition previous = in.position();
        long commit = in.i64();
        List<LogEntry> entries = entries(previous, in);
        return new Append(from, to, term, stream, round, previous, entries, commit, applied(in));
    }

    private static List<LogEntry> entries(LogPosition previous, PeerFrameReader in) throws MalformedFrameException {
        int count = in.i32();
        if (count < 0 || count > in.remaining() / ENTRY_HEADER || previous.index() > Long.MAX_VALUE - count) {
            throw new MalformedFrameException("nonsense: " + count + " entries after index " + previous.index() + " in "
                    + in.remaining() + " bytes");
        }
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            entries.add(new LogEntry(previous.index() + i, in.i64(), in.bytes()));
        }
        return entries;
    }

    private static Map<String, Long> statistics(PeerFrameReader in) throws MalformedFrameException {
        int count = in.i32();
        if (count < 0 || count > in.remaining() / STATISTIC_BYTES) {
            throw new MalformedFrameException(
                    "cut off: " + count + " figures announced, " + in.remaining() + " bytes left");
        }
        Map<String, Long> statistics = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            statistics.put(in.text(), in.i64());
        }
        return statistics;
    }

    private static Map<String, Long> checksumParts(PeerFrameReader in) throws MalformedFrameException {
        Map<String, Long> parts = statistics(in);
        try {
            return StateChecksum.fromValues(parts).values();
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("nonsense: " + e.getMessage());
        }
    }

    private static Configuration configuration(PeerFrameReader in) throws MalformedFrameException {
        long index = in.i64();
        byte[] payload = in.bytes();
        try {
            return LogEntryCodec.configuration(index, payload);
        } catch (RuntimeException e) {
            throw new MalformedFrameException("nonsense: a configuration that can't be read: " + e.getMessage());
        }
    }

    private static List<String> texts(PeerFrameReader in) throws MalformedFrameException {
        int count = in.u16();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(in.text());
        }
        return texts;
    }

    private static Member member(PeerFrameReader in) throws MalformedFrameException {
        long storeId = in.i64();
        String nodeId = in.text();
        String address = in.text();
        VotingStatus voting = in.coded(EnumCodes.VOTING, "a member's part");
        SupportedVersions versions = new SupportedVersions(in.i32(), in.i32(), in.i32(), in.i32());
        if (storeId == 0 || nodeId.isEmpty() || address.isEmpty()) {
            throw new MalformedFrameException("nonsense: a member without a store id, a node id or an address");
        }
        return new Member(storeId, nodeId, address, voting, versions);
    }
}
