package dev.huck.raft.core.replica.wire;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.message.BootstrapAnnouncement;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.DigestMessage.ChecksumReply.Progress;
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
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** At least one sample message of each type, in which each field differs from its neighbours. */
final class SamplePeerMessages {
    private static final LogPosition POSITION = new LogPosition(1_000_000_007L, 41);

    private SamplePeerMessages() {}

    static List<PeerMessage> messages() {
        Member member = new Member(
                -77,
                "zürich-1",
                "10.0.0.1:7481",
                Member.VotingStatus.JOINING,
                new Member.SupportedVersions(1, 2, 3, 4));
        return List.of(
                new PreVote(1, -2, 3, POSITION),
                new PreVoteReply(1, -2, 3, true, new LogPosition(4, 2)),
                new RequestVote(1, -2, 3, POSITION, true),
                new VoteReply(1, -2, 3, true),
                new Append(1, -2, 3, 4, 5, POSITION, List.of(), 6),
                new Append(1, -2, 3, 4, 5, POSITION, entries(POSITION.index(), 2), 6, new Applied(7, -8)),
                new AppendReply(1, -2, 3, 4, 5, true, 6, 7, POSITION, 8, new Applied(9, 10)),
                new Append(1, -2, 3, 4, 5, POSITION, entries(POSITION.index(), 3), 6),
                new AppendReply(1, -2, 3, 4, 5, true, 6, 7, POSITION, 8),
                new InstallSnapshot(1, -2, 3, 1, 4, 5, POSITION, 1L << 40, 6, utf8("a piece")),
                new InstallSnapshot(1, -2, 3, 7, 4, 5, POSITION, 1L << 40, 6, utf8("a member's")),
                new ServeChunk(1, -2, 3, 4, 5, 6, POSITION, 7, 8),
                new RaftMessage.ChunkUnavailable(1, -2, 3, 4, 5, true),
                new RaftMessage.FetchEntries(1, -2, 3, POSITION, new LogPosition(44, 9)),
                new RaftMessage.FetchEntriesReply(
                        1,
                        -2,
                        3,
                        new LogPosition(6, 2),
                        LogPosition.START,
                        List.of(new LogEntry(7, 2, utf8("lost")), new LogEntry(8, 3, new byte[0]))),
                new SnapshotReply(1, -2, 3, 4, 5, POSITION, 1L << 40, true, 6, 7),
                new TimeoutNow(1, -2, 3),
                new RecoveryTarget(1, -2, 3, 4, 5),
                new RecoveryQuery(1, -2, 3, 4),
                new RecoveryQueryReply(
                        1,
                        -2,
                        3,
                        4,
                        5,
                        true,
                        false,
                        POSITION,
                        new Configuration(6, List.of(member), Configuration.Settings.DEFAULT)),
                new ReadIndexRequest(1, -2, 3, 4),
                new ReadIndexReply(1, -2, 3, 4, 5),
                new ForwardingMessage.OpenLink(1, -2, 3, 4),
                new ForwardingMessage.LinkOpened(1, -2, 3, 4),
                new ForwardingMessage.CommandBatch(
                        1,
                        -2,
                        3,
                        4,
                        List.of(new ForwardingMessage.ForwardedCommand(5, -1, 6, 0, Command.of("set", "a", "b")))),
                new ForwardingMessage.CommandBatch(
                        1,
                        -2,
                        3,
                        4,
                        List.of(new ForwardingMessage.ForwardedCommand(5, -1, 6, 7, Command.of("blpop", "a", "0")))),
                new ForwardingMessage.ReplyBatch(
                        1, -2, 3, List.of(new ForwardingMessage.ForwardedReply(4, 5, utf8("a reply")))),
                new ForwardingMessage.LinkClosed(1, -2, 3, 4),
                new ForwardingMessage.ClientDisconnected(1, -2, 3, 4),
                new ForwardingMessage.OutstandingCommands(1, -2, 3, 9, List.of(4L, 6L), List.of(8L)),
                new JoinRequest(member, true, false),
                new JoinRequest(member, false, true),
                new JoinRequest(member, false, true, POSITION),
                new JoinRequest(member, true, false, POSITION),
                new ConfirmJoin(-77, POSITION, ""),
                new ConfirmJoin(-77, POSITION, "clone\nset"),
                new JoinReply(-77, true, "welcome"),
                new MemberStatusMessage.StatusRequest(5),
                new MemberStatusMessage.StatusReply(5, -77, Role.CANDIDATE, Map.of()),
                new MemberStatusMessage.StatusRequest(5, true),
                new MemberStatusMessage.StatusReply(5, -77, Role.LEADER, Map.of("term", 7L, "größe", -1L)),
                new OutdatedIncarnation(-77, 2, 3, 4),
                new JoinInvitation("10.0.0.1:7481", true),
                new BootstrapAnnouncement(true, "a name", 3, member, -77, List.of("10.0.0.1:7481", "10.0.0.2:7481")),
                new DigestMessage.DigestReport(-77, 5, -6, 0),
                new DigestMessage.DigestReport(-77, 5, -6, 7),
                new TransportMessage.TransportRequest(4, Command.of("client", "list")),
                new TransportMessage.TransportReply(4, "id=7\n"),
                new DigestMessage.ChecksumRequest(5),
                new DigestMessage.ChecksumReply(-77, 5, Progress.BEHIND),
                new DigestMessage.ChecksumReply(-77, 5, Progress.DONE, -6, Map.of("größe", -1L)),
                new DigestMessage.ChosenStateRequest(-77, 5, 6, new LogPosition(7, 2), 8),
                new DigestMessage.ChosenStateChunk(-77, new LogPosition(7, 2), 11, 8, new byte[] {1, 2, 3}),
                new DigestMessage.DigestRequest(4, 5),
                new DigestMessage.DigestReply(4, -77, 5, 3, 9, -6));
    }

    static PeerEnvelope envelope(PeerMessage message) {
        return new PeerEnvelope(
                0x1122334455667788L, 9, -2, "127.0.0.1:7481", new DataDirectoryIncarnation(12, -13), 14, message);
    }

    static List<LogEntry> entries(long behind, int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(i -> new LogEntry(behind + i, 41 + i, new byte[(int) i - 1]))
                .toList();
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Describes a record's fields as text, including the content of arrays, which a record's own equality ignores. */
    static String describe(Object value) {
        if (value instanceof byte[] bytes) {
            return Arrays.toString(bytes);
        }
        if (value instanceof List<?> list) {
            return list.stream().map(SamplePeerMessages::describe).toList().toString();
        }
        if (!(value instanceof Record)) {
            return String.valueOf(value);
        }
        List<String> fields = new ArrayList<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            try {
                fields.add(component.getName() + "="
                        + describe(component.getAccessor().invoke(value)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
        return value.getClass().getSimpleName() + fields;
    }
}
