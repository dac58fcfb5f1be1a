package dev.huck.raft.core.wire;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Codes;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.cluster.Member.Versions;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes the part of a frame that {@link MessageWriter} writes, and defines the type codes of the messages. */
final class MessageCodec {
    static final Codes<Role> ROLE =
            new Codes<>(List.of(Role.FOLLOWER, Role.CANDIDATE, Role.LEADER, Role.LEARNER, Role.SHUTDOWN));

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
    static final byte CATCH_UP = 13;
    static final byte QUERY = 14;
    static final byte QUERY_REPLY = 15;
    static final byte ROLL_CALL_QUESTION = 16;
    static final byte ROLL_CALL_ANSWER = 17;
    static final byte READ_INDEX_REQUEST = 18;
    static final byte READ_INDEX_REPLY = 19;
    static final byte OUTDATED = 25; // the codes in between belong to ForwardingCodec
    static final byte COMPARISON_REPORT = 30;
    static final byte COMPARISON_QUESTION = 31;
    static final byte COMPARISON_ANSWER = 32;
    static final byte SERVE_CHUNK = 33;
    static final byte NO_CHUNK = 34;
    static final byte FETCH = 35;
    static final byte FETCHED = 36;
    static final byte INTRODUCTION = 39;
    static final byte CONFIRM = 40;

    /** The encoded size of an entry in {@link Append} without its payload: the term and the payload's length. */
    private static final int ENTRY_HEADER = 8 + 4;

    /** The encoded size of a statistic in {@link RollCall.Answer} without its name: the name's length and the value. */
    private static final int FIGURE = 4 + 8;

    private MessageCodec() {}

    /**
     * Returns the oldest protocol version that can express the message, so that older nodes understand as many messages
     * as possible.
     */
    static int version(PeerMessage message) {
        boolean two = message instanceof ServeChunk
                || message instanceof NoChunk
                || message instanceof Fetch
                || message instanceof Fetched
                || (message instanceof InstallSnapshot install && isServed(install))
                || (message instanceof Append append && append.applied() != null)
                || (message instanceof AppendReply reply && reply.applied() != null)
                || (message instanceof JoinRequest request && request.readmit());
        boolean three = message instanceof Introduction
                || message instanceof Confirm
                || (message instanceof JoinRequest request && !request.basis().equals(LogPosition.START))
                || (message instanceof Forwarding.Commands commands
                        && commands.items().stream().anyMatch(item -> item.rank() != 0))
                || message instanceof Forwarding.Left
                || message instanceof Forwarding.Expected
                || (message instanceof RollCall.Question question && question.detailed())
                || (message instanceof RollCall.Answer answer
                        && !answer.figures().isEmpty())
                || (message instanceof Comparison.Report report && report.wallNanos() != 0);
        return three ? 3 : two ? 2 : 1;
    }

    static PeerMessage read(FrameReader in, int version) throws FrameException {
        byte type = in.i8();
        return switch (type) {
            case JOIN_REQUEST ->
                new JoinRequest(
                        member(in),
                        in.bool(),
                        version >= 2 && in.bool(),
                        version >= 3 ? in.position() : LogPosition.START);
            case CONFIRM -> new Confirm(in.i64(), in.position());
            case JOIN_REPLY -> new JoinReply(in.i64(), in.bool(), in.text());
            case INVITATION -> new Invitation(in.text(), in.bool());
            case INTRODUCTION -> new Introduction(in.bool(), in.text(), in.i32(), member(in), in.i64(), texts(in));
            case ROLL_CALL_QUESTION -> new RollCall.Question(in.i64(), version >= 3 && in.bool());
            case ROLL_CALL_ANSWER ->
                new RollCall.Answer(
                        in.i64(), in.i64(), in.coded(ROLE, "a role"), version >= 3 ? figures(in) : Map.of());
            case OUTDATED -> new Outdated(in.i64(), in.i64(), in.i64(), in.i64());
            case COMPARISON_REPORT -> new Comparison.Report(in.i64(), in.i64(), in.i64(), version >= 3 ? in.i64() : 0);
            case COMPARISON_QUESTION -> new Comparison.Question(in.i64(), in.i64());
            case COMPARISON_ANSWER -> new Comparison.Answer(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
            default -> ForwardingCodec.knows(type) ? ForwardingCodec.read(type, in) : consensus(type, in, version);
        };
    }

    private static Message consensus(byte type, FrameReader in, int version) throws FrameException {
        boolean known = (type >= PRE_VOTE && type <= READ_INDEX_REPLY)
                || (type >= SERVE_CHUNK && type <= FETCHED && version >= 2);
        if (!known) {
            throw new FrameException("message type " + type + " unknown");
        }
        long from = in.i64();
        long to = in.i64();
        long term = in.i64();
        return switch (type) {
            case PRE_VOTE -> new PreVote(from, to, term, in.position());
            case PRE_VOTE_REPLY -> new PreVoteReply(from, to, term, in.bool(), in.position());
            case REQUEST_VOTE -> new RequestVote(from, to, term, in.position(), in.bool());
            case VOTE_REPLY -> new VoteReply(from, to, term, in.bool());
            case APPEND -> append(from, to, term, in, version);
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
                        applied(in, version));
            case INSTALL_SNAPSHOT -> install(from, to, term, in, version);
            case SERVE_CHUNK ->
                new ServeChunk(from, to, term, in.i64(), in.i64(), in.i64(), in.position(), in.i64(), in.i64());
            case NO_CHUNK -> new NoChunk(from, to, term, in.i64(), in.i64(), in.bool());
            case FETCH -> new Fetch(from, to, term, in.position(), in.position());
            case FETCHED -> {
                LogPosition previous = in.position();
                yield new Fetched(from, to, term, previous, in.position(), entries(previous, in));
            }
            case SNAPSHOT_REPLY ->
                new SnapshotReply(
                        from, to, term, in.i64(), in.i64(), in.position(), in.i64(), in.bool(), in.i64(), in.i64());
            case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
            case CATCH_UP -> new CatchUp(from, to, term, in.i64(), in.i64());
            case QUERY -> new Query(from, to, term, in.i64());
            case QUERY_REPLY ->
                new QueryReply(
                        from, to, term, in.i64(), in.i64(), in.bool(), in.bool(), in.position(), configuration(in));
            case READ_INDEX_REQUEST -> new ReadIndexRequest(from, to, term, in.i64());
            case READ_INDEX_REPLY -> new ReadIndexReply(from, to, term, in.i64(), in.i64());
            default -> throw new FrameException("message type " + type + " unknown");
        };
    }

    static boolean isServed(InstallSnapshot message) {
        return message.leader() != message.from();
    }

    /**
     * Decodes a snapshot chunk. From version 2 on, the leader's store id comes last, if the leader is not the sender.
     */
    private static InstallSnapshot install(long from, long to, long term, FrameReader in, int version)
            throws FrameException {
        long stream = in.i64();
        long round = in.i64();
        LogPosition position = in.position();
        long total = in.i64();
        long offset = in.i64();
        byte[] bytes = in.bytes();
        long leader = version < 2 ? from : in.i64();
        return new InstallSnapshot(from, to, term, leader, stream, round, position, total, offset, bytes);
    }

    private static @Nullable Applied applied(FrameReader in, int version) throws FrameException {
        return version < 2 ? null : new Applied(in.i64(), in.i64());
    }

    private static Append append(long from, long to, long term, FrameReader in, int version) throws FrameException {
        long stream = in.i64();
        long round = in.i64();
        LogPosition previous = in.position();
        long commit = in.i64();
        List<LogEntry> entries = entries(previous, in);
        return new Append(from, to, term, stream, round, previous, entries, commit, applied(in, version));
    }

    private static List<LogEntry> entries(LogPosition previous, FrameReader in) throws FrameException {
        int count = in.i32();
        if (count < 0 || count > in.remaining() / ENTRY_HEADER || previous.index() > Long.MAX_VALUE - count) {
            throw new FrameException("nonsense: " + count + " entries after index " + previous.index() + " in "
                    + in.remaining() + " bytes");
        }
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            entries.add(new LogEntry(previous.index() + i, in.i64(), in.bytes()));
        }
        return entries;
    }

    private static Map<String, Long> figures(FrameReader in) throws FrameException {
        int count = in.i32();
        if (count < 0 || count > in.remaining() / FIGURE) {
            throw new FrameException("cut off: " + count + " figures announced, " + in.remaining() + " bytes left");
        }
        Map<String, Long> figures = new HashMap<>();
        for (int i = 0; i < count; i++) {
            figures.put(in.text(), in.i64());
        }
        return figures;
    }

    private static Configuration configuration(FrameReader in) throws FrameException {
        long index = in.i64();
        byte[] payload = in.bytes();
        try {
            return Entries.configuration(index, payload);
        } catch (RuntimeException e) {
            throw new FrameException("nonsense: a configuration that can't be read: " + e.getMessage());
        }
    }

    private static List<String> texts(FrameReader in) throws FrameException {
        int count = in.u16();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(in.text());
        }
        return texts;
    }

    private static Member member(FrameReader in) throws FrameException {
        long storeId = in.i64();
        String nodeId = in.text();
        String address = in.text();
        Part voting = in.coded(Codes.VOTING, "a member's part");
        Versions versions = new Versions(in.i32(), in.i32(), in.i32(), in.i32());
        if (storeId == 0 || nodeId.isEmpty() || address.isEmpty()) {
            throw new FrameException("nonsense: a member without a store id, a node id or an address");
        }
        return new Member(storeId, nodeId, address, voting, versions);
    }
}
