package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.message.Admission.JoinRequest;
import dev.huck.raft.core.message.Admission.Outdated;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.PeerMessage;
import dev.huck.raft.core.message.RollCall;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.NodeWorld;
import dev.huck.raft.core.wire.Envelope;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the detection of nodes that run from an old backup, a copied directory or a rolled-back virtual machine. */
@Timeout(60)
class OldCopyTest {
    private static final long OTHER = 4711;

    private final NodeWorld world = new NodeWorld(store -> store);
    private final RaftNode node = world.open();

    private void receive(Incarnation from, long receiver, PeerMessage message) {
        receive(node, from, 0, receiver, message);
    }

    private void receive(RaftNode to, Incarnation from, long heard, long receiver, PeerMessage message) {
        world.receive(new Envelope(to.status().clusterId(), 0, receiver, "127.0.0.1:2", from, heard, message));
    }

    /** Waits until the node has sent a message of the given type, and returns the first such message. */
    private Envelope sent(Class<? extends PeerMessage> kind) throws InterruptedException {
        while (true) {
            for (Envelope envelope : world.sent) {
                if (kind.isInstance(envelope.message())) {
                    return envelope;
                }
            }
            Thread.sleep(1);
        }
    }

    /** Adds the other store as a member, and makes the node record that member's incarnation. */
    private Incarnation admit(Incarnation other) throws Exception {
        while (node.status().role() != Role.LEADER) {
            Thread.sleep(1);
        }
        Member member = new Member(OTHER, "b", "127.0.0.1:2", Member.Part.LEARNER, Member.Versions.CURRENT);
        while (world.sent.stream().noneMatch(envelope -> envelope.message() instanceof Message.Append)) {
            receive(
                    other,
                    0,
                    new JoinRequest(
                            member,
                            false,
                            false,
                            NodeWorld.basis(node))); // The leader rejects the request until it has committed an entry of its term.
            Thread.sleep(20);
        }
        Envelope append = sent(Message.Append.class);
        receive(
                other,
                node.raft().storeId(),
                new Message.Query(OTHER, node.raft().storeId(), 0, 5));
        sent(Message.QueryReply.class);
        return append.incarnation();
    }

    @Test
    void whatIsNewAboutAMemberIsWrittenDownBeforeItIsListenedTo() throws Exception {
        admit(new Incarnation(5, 55));
        assertEquals(new Incarnation(5, 55), world.record().seen().get(OTHER));
        node.close();
    }

    @Test
    void aMemberIsToldWhichOfItsRunsIsWrittenDown() throws Exception {
        admit(new Incarnation(5, 55));
        assertEquals(55, sent(Message.QueryReply.class).heard());
        node.close();
    }

    @Test
    void startsThatNobodyHasHeardOfDoNotCount() throws Exception {
        admit(new Incarnation(5, 55));
        Incarnation first = world.record().incarnation();
        node.close();
        RaftNode again = world.open();
        assertEquals(first, world.record().incarnation());
        long self = again.raft().storeId();
        // The peer names a run of an earlier incarnation or of another copy.
        receive(again, new Incarnation(5, 55), first.run() + 1, self, new Message.Query(OTHER, self, 0, 6));
        again.close();
        world.open().close();
        assertEquals(first, world.record().incarnation());
    }

    @Test
    void ofANodeThatKnowsNobodyEveryStartCounts() throws Exception {
        Incarnation first = world.record().incarnation();
        node.close();
        world.open().close();
        assertEquals(first.number() + 1, world.record().incarnation().number());
        assertNotEquals(first.run(), world.record().incarnation().run());
    }

    @Test
    void aStartAfterOneThatSomebodyHasWrittenDownIsANewLife() throws Exception {
        Incarnation first = world.record().incarnation();
        long self = node.raft().storeId();
        receive(node, new Incarnation(5, 55), first.run(), self, new Message.Query(OTHER, self, 0, 6));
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
    void anOldCopyIsRefusedAndTold() throws Exception {
        admit(new Incarnation(5, 55));
        long self = node.raft().storeId();
        receive(new Incarnation(4, 44), self, new Message.Query(OTHER, self, 0, 6));
        assertEquals(new Outdated(OTHER, 4, 44, 5), sent(Outdated.class).message());
        world.sent.removeIf(envelope -> envelope.message() instanceof Outdated);
        receive(new Incarnation(5, 56), self, new Message.Query(OTHER, self, 0, 7));
        assertEquals(new Outdated(OTHER, 5, 56, 5), sent(Outdated.class).message(), "another copy with the same incarnation number");
        assertTrue(world.sent.stream()
                .noneMatch(e -> e.message() instanceof Message.QueryReply reply && reply.nonce() != 5));
        node.close();
    }

    private void receiveFrom(String address, Incarnation from, PeerMessage message) {
        long self = node.raft().storeId();
        world.receive(new Envelope(node.status().clusterId(), 0, self, address, from, 0, message));
    }

    private Message.Query query(long nonce) {
        return new Message.Query(OTHER, node.raft().storeId(), 0, nonce);
    }

    private boolean isAnswered(long nonce) {
        return world.sent.stream()
                .anyMatch(e -> e.message() instanceof Message.QueryReply reply && reply.nonce() == nonce);
    }

    /** Only the member's old address can show that the member has not moved. */
    @Test
    void aCopyBesideWhichTheOriginalAnswersIsRefusedWhateverItCounts() throws Exception {
        Incarnation known = new Incarnation(5, 55);
        admit(known);
        for (Incarnation copy : List.of(known, new Incarnation(6, 66))) {
            world.sent.clear();
            receiveFrom("127.0.0.1:3", copy, query(9));
            Envelope asked = sent(RollCall.Question.class);
            long call = ((RollCall.Question) asked.message()).call();
            receiveFrom("127.0.0.1:2", known, new RollCall.Answer(call, OTHER, Role.FOLLOWER));
            assertEquals(
                    new Outdated(OTHER, copy.number(), copy.run(), 5),
                    sent(Outdated.class).message());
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
    void aMemberThatHasMovedIsHeardOnceNobodyAnswersWhereItWas() throws Exception {
        admit(new Incarnation(5, 55));
        Member moved = new Member(OTHER, "b", "127.0.0.1:3", Member.Part.LEARNER, Member.Versions.CURRENT);
        while (!isAnswered(11)) {
            receiveFrom(
                    "127.0.0.1:3", new Incarnation(6, 66), new JoinRequest(moved, false, false, NodeWorld.basis(node)));
            receiveFrom("127.0.0.1:3", new Incarnation(6, 66), query(11));
            Thread.sleep(20);
        }
        assertEquals(new Incarnation(6, 66), world.record().seen().get(OTHER));
        node.close();
    }

    @Test
    void whoIsToldThatItIsAnOldCopyStops() throws Exception {
        Incarnation own = admit(new Incarnation(5, 55));
        long self = node.raft().storeId();
        receive(new Incarnation(5, 55), 0, new Outdated(self, own.number(), own.run() + 1, own.number() + 1));
        receive(new Incarnation(5, 55), self, new Message.Query(OTHER, self, 0, 8));
        while (world.sent.stream()
                .noneMatch(e -> e.message() instanceof Message.QueryReply reply && reply.nonce() == 8)) {
            Thread.sleep(1); // A notice for another run must not stop the node.
        }
        receive(new Incarnation(5, 55), 0, new Outdated(self, own.number(), own.run(), own.number() + 1));
        HuckException stopped = assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(String.valueOf(stopped.getMessage()).contains("an old copy"), stopped.getMessage());
    }
}
