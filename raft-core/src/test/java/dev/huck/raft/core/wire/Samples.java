package dev.huck.raft.core.wire;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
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
import dev.huck.raft.core.message.Message.InstallSnapshot;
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
import dev.huck.raft.core.storage.Incarnation;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** At least one sample message of each type, in which each field differs from its neighbours. */
final class Samples {
    private static final LogPosition POSITION = new LogPosition(1_000_000_007L, 41);

    private Samples() {}

    static List<PeerMessage> messages() {
        Member member =
                new Member(-77, "zürich-1", "10.0.0.1:7481", Member.Part.JOINING, new Member.Versions(1, 2, 3, 4));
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
                new Message.NoChunk(1, -2, 3, 4, 5, true),
                new Message.Fetch(1, -2, 3, POSITION, new LogPosition(44, 9)),
                new Message.Fetched(
                        1,
                        -2,
                        3,
                        new LogPosition(6, 2),
                        LogPosition.START,
                        List.of(new LogEntry(7, 2, utf8("lost")), new LogEntry(8, 3, new byte[0]))),
                new SnapshotReply(1, -2, 3, 4, 5, POSITION, 1L << 40, true, 6, 7),
                new TimeoutNow(1, -2, 3),
                new CatchUp(1, -2, 3, 4, 5),
                new Query(1, -2, 3, 4),
                new QueryReply(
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
                new Forwarding.Open(1, -2, 3, 4),
                new Forwarding.Opened(1, -2, 3, 4),
                new Forwarding.Commands(
                        1, -2, 3, 4, List.of(new Forwarding.Item(5, -1, 6, 0, Command.of("set", "a", "b")))),
                new Forwarding.Commands(
                        1, -2, 3, 4, List.of(new Forwarding.Item(5, -1, 6, 7, Command.of("blpop", "a", "0")))),
                new Forwarding.Answers(1, -2, 3, List.of(new Forwarding.Answer(4, 5, utf8("a reply")))),
                new Forwarding.Closed(1, -2, 3, 4),
                new Forwarding.Left(1, -2, 3, 4),
                new Forwarding.Expected(1, -2, 3, 9, List.of(4L, 6L), List.of(8L)),
                new JoinRequest(member, true, false),
                new JoinRequest(member, false, true),
                new JoinRequest(member, false, true, POSITION),
                new JoinRequest(member, true, false, POSITION),
                new Confirm(-77, POSITION),
                new JoinReply(-77, true, "welcome"),
                new RollCall.Question(5),
                new RollCall.Answer(5, -77, Role.CANDIDATE),
                new RollCall.Question(5, true),
                new RollCall.Answer(5, -77, Role.LEADER, Map.of("term", 7L, "größe", -1L)),
                new Outdated(-77, 2, 3, 4),
                new Invitation("10.0.0.1:7481", true),
                new Introduction(true, "a name", 3, member, -77, List.of("10.0.0.1:7481", "10.0.0.2:7481")),
                new Comparison.Report(-77, 5, -6, 0),
                new Comparison.Report(-77, 5, -6, 7),
                new Comparison.Question(4, 5),
                new Comparison.Answer(4, -77, 5, 3, 9, -6));
    }

    static Envelope envelope(PeerMessage message) {
        return new Envelope(0x1122334455667788L, 9, -2, "127.0.0.1:7481", new Incarnation(12, -13), 14, message);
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
    static String inWords(Object value) {
        if (value instanceof byte[] bytes) {
            return Arrays.toString(bytes);
        }
        if (value instanceof List<?> list) {
            return list.stream().map(Samples::inWords).toList().toString();
        }
        if (!(value instanceof Record)) {
            return String.valueOf(value);
        }
        List<String> fields = new ArrayList<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            try {
                fields.add(component.getName() + "="
                        + inWords(component.getAccessor().invoke(value)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
        return value.getClass().getSimpleName() + fields;
    }
}
