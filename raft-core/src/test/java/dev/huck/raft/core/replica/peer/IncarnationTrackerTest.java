package dev.huck.raft.core.replica.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.DecodingTransport;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.message.JoinMessage;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Store 1 records the incarnations of its peers, in a node file that has space for a limited number of them. */
class IncarnationTrackerTest {
    private static final DataDirectoryIncarnation FIRST = new DataDirectoryIncarnation(1, 11);
    private static final DataDirectoryIncarnation SECOND = new DataDirectoryIncarnation(2, 22);
    private static final DataDirectoryIncarnation THIRD = new DataDirectoryIncarnation(3, 33);

    /** The node file's writes, which complete when the test runs this thread. */
    private final ManualEventThread disk = new ManualEventThread();

    private final List<RaftMessage> delivered = new ArrayList<>();
    /** The last message sent to each address. */
    private final Map<String, PeerMessage> sent = new HashMap<>();

    private Configuration configuration = new Configuration(
            1,
            LongStream.rangeClosed(1, 50)
                    .mapToObj(id -> new Member(
                            id, "n" + id, "host:" + id, Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT))
                    .toList(),
            Configuration.Settings.DEFAULT);
    private NodeRecord record = NodeRecord.create(1, "n1", 1, "host:1", 1, "boot", Durability.HIGH);

    /** Returns a tracker that has recorded the first incarnation of this number of stores, from store 2 on. */
    private IncarnationTracker trackerKnowing(int stores) {
        record = record.withSeen(
                LongStream.range(2, 2L + stores).boxed().collect(Collectors.toMap(id -> id, id -> FIRST)));
        PeerMessenger peers =
                new PeerMessenger(1, FIRST, "host:1", new DecodingTransport(sent::put), 1, new NodeMetrics());
        return new IncarnationTracker(
                record,
                (change, whenDurable) -> disk.execute(() -> {
                    record = change.apply(record);
                    whenDurable.run();
                }),
                peers,
                new DuplicateNodeDetector(() -> 0, peers, 7),
                new BatchExecutor(disk, Runnable::run),
                delivered::add);
    }

    private RaftMessage receive(IncarnationTracker tracker, long from, DataDirectoryIncarnation incarnation) {
        return receive(tracker, from, incarnation, "host:" + from);
    }

    private RaftMessage receive(
            IncarnationTracker tracker, long from, DataDirectoryIncarnation incarnation, String address) {
        RaftMessage message = new RaftMessage.RecoveryQuery(from, 1, 1, incarnation.run());
        tracker.onUnverifiedMessage(
                new PeerEnvelope(1, 0, 1, address, incarnation, 0, message), message, configuration);
        return message;
    }

    @Test
    void messagesOfAnIncarnationThatIsReplacedBeforeItIsOnDiskAreDropped() {
        IncarnationTracker tracker = trackerKnowing(1);
        receive(tracker, 2, SECOND);
        RaftMessage newest = receive(tracker, 2, THIRD);
        disk.run();
        assertEquals(List.of(newest), delivered);
        assertEquals(Map.of(2L, THIRD), record.seen());
    }

    @Test
    void fullRecordStillTracksTheMembersThatItLists() {
        IncarnationTracker tracker = trackerKnowing(NodeRecord.MAX_SEEN);
        RaftMessage message = receive(tracker, 2, SECOND);
        assertEquals(List.of(), delivered);
        disk.run();
        assertEquals(List.of(message), delivered);
        assertEquals(SECOND, record.seen().get(2L));
    }

    @Test
    void memberBeyondTheCapacityOfTheRecordIsHeardUnchecked() {
        IncarnationTracker tracker = trackerKnowing(NodeRecord.MAX_SEEN);
        RaftMessage message = receive(tracker, 50, FIRST);
        assertEquals(List.of(message), delivered);
        disk.run();
        assertFalse(record.seen().containsKey(50L));
    }

    @Test
    void formerMemberGivesItsPlaceInAFullRecordToANewMember() {
        IncarnationTracker tracker = trackerKnowing(NodeRecord.MAX_SEEN);
        configuration = configuration.without(3);
        receive(tracker, 50, SECOND);
        disk.run();
        assertEquals(SECOND, record.seen().get(50L));
        assertFalse(record.seen().containsKey(3L));
        assertEquals(SECOND.run(), tracker.runIdOf(50));
        assertEquals(0, tracker.runIdOf(3));
    }

    @Test
    void twoMembersThatCompeteForTheLastPlaceAreBothHeard() {
        IncarnationTracker tracker = trackerKnowing(NodeRecord.MAX_SEEN - 1);
        List<RaftMessage> messages = List.of(receive(tracker, 49, FIRST), receive(tracker, 50, FIRST));
        disk.run();
        assertEquals(messages, delivered);
        assertTrue(record.seen().containsKey(49L));
        assertFalse(record.seen().containsKey(50L));
    }

    @Test
    void copyIsRefusedOnlyIfTheMemberItselfAnswersAtItsOldAddress() {
        IncarnationTracker tracker = trackerKnowing(1);
        receive(tracker, 2, FIRST, "copy:2");
        long call = ((MemberStatusMessage.StatusRequest) sent.get("host:2")).call();
        tracker.onStatusAnswer(status(call + 1, 2), "host:2");
        tracker.onStatusAnswer(status(call, 3), "host:2");
        tracker.onStatusAnswer(status(call, 2), "copy:2");
        assertNull(sent.get("copy:2"));

        tracker.onStatusAnswer(status(call, 2), "host:2");
        assertEquals(new JoinMessage.OutdatedIncarnation(2, 1, 11, 1), sent.get("copy:2"));
        assertEquals(List.of(), delivered);
    }

    @Test
    void copyIsRefusedEvenIfNoIncarnationOfTheMemberIsRecorded() {
        IncarnationTracker tracker = trackerKnowing(0);
        receive(tracker, 2, SECOND, "copy:2");
        long call = ((MemberStatusMessage.StatusRequest) sent.get("host:2")).call();
        tracker.onStatusAnswer(status(call, 2), "host:2");
        assertEquals(new JoinMessage.OutdatedIncarnation(2, 2, 22, 2), sent.get("copy:2"));
        disk.run();
        assertEquals(Map.of(), record.seen());
    }

    private static MemberStatusMessage.StatusReply status(long call, long store) {
        return new MemberStatusMessage.StatusReply(call, store, Role.FOLLOWER, Map.of());
    }
}
