package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.message.JoinMessage.OutdatedIncarnation;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the detection of nodes that run from an old backup, a copied directory or a rolled-back virtual machine. */
@Timeout(60)
class OutdatedDirectoryDetectionTest {
    private static final long OTHER = 4711;

    private final NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
    private final RaftNode node = world.open();

    private void receive(DataDirectoryIncarnation from, long receiver, PeerMessage message) {
        receive(node, from, 0, receiver, message);
    }

    private void receive(RaftNode to, DataDirectoryIncarnation from, long heard, long receiver, PeerMessage message) {
        world.receive(new PeerEnvelope(to.status().clusterId(), 0, receiver, "127.0.0.1:2", from, heard, message));
    }

    /** Waits until the node has sent a message of the given type, and returns the first such message. */
    private PeerEnvelope sent(Class<? extends PeerMessage> kind) throws InterruptedException {
        while (true) {
            for (PeerEnvelope envelope : world.sent) {
                if (kind.isInstance(envelope.message())) {
                    return envelope;
                }
            }
            Thread.sleep(1);
        }
    }

    /** Adds the other store as a member, and makes the node record that member's incarnation. */
    private DataDirectoryIncarnation admit(DataDirectoryIncarnation other) throws Exception {
        while (node.status().role() != Role.LEADER) {
            Thread.sleep(1);
        }
        Member member =
                new Member(OTHER, "b", "127.0.0.1:2", Member.VotingStatus.LEARNER, Member.SupportedVersions.CURRENT);
        while (world.sent.stream().noneMatch(envelope -> envelope.message() instanceof RaftMessage.Append)) {
            // The leader rejects the request until it has committed an entry of its term.
            receive(other, 0, new JoinRequest(member, false, false, NodeTestEnvironment.basis(node)));
            Thread.sleep(20);
        }
        PeerEnvelope append = sent(RaftMessage.Append.class);
        receive(
                other,
                node.raft().storeId(),
                new RaftMessage.RecoveryQuery(OTHER, node.raft().storeId(), 0, 5));
        sent(RaftMessage.RecoveryQueryReply.class);
        return append.incarnation();
    }

    @Test
    void membersNewIncarnationIsPersistedBeforeItsMessagesAreHandled() throws Exception {
        admit(new DataDirectoryIncarnation(5, 55));
        assertEquals(new DataDirectoryIncarnation(5, 55), world.record().seen().get(OTHER));
        node.close();
    }

    @Test
    void memberIsNotifiedOfItsPersistedIncarnation() throws Exception {
        admit(new DataDirectoryIncarnation(5, 55));
        assertEquals(55, sent(RaftMessage.RecoveryQueryReply.class).heard());
        node.close();
    }

    @Test
    void restartThatNoPeerHasRecordedKeepsIncarnation() throws Exception {
        admit(new DataDirectoryIncarnation(5, 55));
        DataDirectoryIncarnation first = world.record().incarnation();
        node.close();
        RaftNode again = world.open();
        assertEquals(first, world.record().incarnation());
        long self = again.raft().storeId();
        // The peer names a run of an earlier incarnation or of another copy.
        receive(
                again,
                new DataDirectoryIncarnation(5, 55),
                first.run() + 1,
                self,
                new RaftMessage.RecoveryQuery(OTHER, self, 0, 6));
        again.close();
        world.open().close();
        assertEquals(first, world.record().incarnation());
    }

    @Test
    void nodeWithoutPeersGetsNewIncarnationAtEveryStart() throws Exception {
        DataDirectoryIncarnation first = world.record().incarnation();
        node.close();
        world.open().close();
        assertEquals(first.number() + 1, world.record().incarnation().number());
        assertNotEquals(first.run(), world.record().incarnation().run());
    }

    @Test
    void restartAfterPeerHasRecordedIncarnationStartsNewIncarnation() throws Exception {
        DataDirectoryIncarnation first = world.record().incarnation();
        long self = node.raft().storeId();
        receive(
                node,
                new DataDirectoryIncarnation(5, 55),
                first.run(),
                self,
                new RaftMessage.RecoveryQuery(OTHER, self, 0, 6));
        while (!world.record().heard()) {
            Thread.sleep(1);
        }
        node.close();
        world.open().close();
        assertEquals(first.number() + 1, world.record().incarnation().number());
        assertNotEquals(first.run(), world.record().incarnation().run());
        assertFalse(world.record().heard());
    }

    @Test
    void outdatedCopyIsRejectedAndNotified() throws Exception {
        admit(new DataDirectoryIncarnation(5, 55));
        long self = node.raft().storeId();
        receive(new DataDirectoryIncarnation(4, 44), self, new RaftMessage.RecoveryQuery(OTHER, self, 0, 6));
        assertEquals(
                new OutdatedIncarnation(OTHER, 4, 44, 5),
                sent(OutdatedIncarnation.class).message());
        world.sent.removeIf(envelope -> envelope.message() instanceof OutdatedIncarnation);
        receive(new DataDirectoryIncarnation(5, 56), self, new RaftMessage.RecoveryQuery(OTHER, self, 0, 7));
        assertEquals(
                new OutdatedIncarnation(OTHER, 5, 56, 5),
                sent(OutdatedIncarnation.class).message(),
                "another copy with the same incarnation number");
        assertTrue(world.sent.stream()
                .noneMatch(e -> e.message() instanceof RaftMessage.RecoveryQueryReply reply && reply.nonce() != 5));
        node.close();
    }

    private void receiveFrom(String address, DataDirectoryIncarnation from, PeerMessage message) {
        long self = node.raft().storeId();
        world.receive(new PeerEnvelope(node.status().clusterId(), 0, self, address, from, 0, message));
    }

    private RaftMessage.RecoveryQuery query(long nonce) {
        return new RaftMessage.RecoveryQuery(OTHER, node.raft().storeId(), 0, nonce);
    }

    private boolean isAnswered(long nonce) {
        return world.sent.stream()
                .anyMatch(e -> e.message() instanceof RaftMessage.RecoveryQueryReply reply && reply.nonce() == nonce);
    }

    /** Only the member's old address can show that the member has not moved. */
    @Test
    void copyIsRejectedWhileOriginalRespondsWhateverItsIncarnation() throws Exception {
        DataDirectoryIncarnation known = new DataDirectoryIncarnation(5, 55);
        admit(known);
        for (DataDirectoryIncarnation copy : List.of(known, new DataDirectoryIncarnation(6, 66))) {
            world.sent.clear();
            receiveFrom("127.0.0.1:3", copy, query(9));
            PeerEnvelope asked = sent(MemberStatusMessage.StatusRequest.class);
            long call = ((MemberStatusMessage.StatusRequest) asked.message()).call();
            receiveFrom(
                    "127.0.0.1:2", known, new MemberStatusMessage.StatusReply(call, OTHER, Role.FOLLOWER, Map.of()));
            assertEquals(
                    new OutdatedIncarnation(OTHER, copy.number(), copy.run(), 5),
                    sent(OutdatedIncarnation.class).message());
            assertFalse(isAnswered(9));
        }
        receiveFrom("127.0.0.1:2", known, query(10));
        while (!isAnswered(10)) {
            Thread.sleep(1);
        }
        assertEquals(known, world.record().seen().get(OTHER));
        node.close();
    }

    @Test
    void movedMemberIsAcceptedOnceOldAddressIsSilent() throws Exception {
        admit(new DataDirectoryIncarnation(5, 55));
        Member moved =
                new Member(OTHER, "b", "127.0.0.1:3", Member.VotingStatus.LEARNER, Member.SupportedVersions.CURRENT);
        while (!isAnswered(11)) {
            receiveFrom(
                    "127.0.0.1:3",
                    new DataDirectoryIncarnation(6, 66),
                    new JoinRequest(moved, false, false, NodeTestEnvironment.basis(node)));
            receiveFrom("127.0.0.1:3", new DataDirectoryIncarnation(6, 66), query(11));
            Thread.sleep(20);
        }
        assertEquals(new DataDirectoryIncarnation(6, 66), world.record().seen().get(OTHER));
        node.close();
    }

    @Test
    void nodeStopsWhenNotifiedThatItIsOutdatedCopy() throws Exception {
        DataDirectoryIncarnation own = admit(new DataDirectoryIncarnation(5, 55));
        long self = node.raft().storeId();
        receive(
                new DataDirectoryIncarnation(5, 55),
                0,
                new OutdatedIncarnation(self, own.number(), own.run() + 1, own.number() + 1));
        receive(new DataDirectoryIncarnation(5, 55), self, new RaftMessage.RecoveryQuery(OTHER, self, 0, 8));
        while (world.sent.stream()
                .noneMatch(e -> e.message() instanceof RaftMessage.RecoveryQueryReply reply && reply.nonce() == 8)) {
            Thread.sleep(1); // A notice for another run must not stop the node.
        }
        receive(
                new DataDirectoryIncarnation(5, 55),
                0,
                new OutdatedIncarnation(self, own.number(), own.run(), own.number() + 1));
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("an old copy"), stopped.getMessage());
    }
}
