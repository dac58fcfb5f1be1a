package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a node with an empty directory that asks to replace an existing member. */
@Timeout(60)
class MemberReadmissionTest {
    private static final long OLD = 4711;
    private static final long NEW = 815;

    private final NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
    private final RaftNode node = world.open();

    @BeforeEach
    void lead() throws Exception {
        while (node.status().role() != Role.LEADER) {
            Thread.sleep(1);
        }
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private static Member member(long store, String id, String address) {
        return new Member(store, id, address, Member.VotingStatus.LEARNER, Member.SupportedVersions.CURRENT);
    }

    /** Sends join requests until the node sends a message that matches the predicate. */
    private PeerMessage ask(Member member, boolean readmit, Predicate<PeerMessage> wanted) throws InterruptedException {
        while (true) {
            world.receive(new PeerEnvelope(
                    node.status().clusterId(),
                    0,
                    0,
                    member.address(),
                    new DataDirectoryIncarnation(1, member.storeId()),
                    0,
                    new JoinRequest(member, false, readmit, NodeTestEnvironment.basis(node))));
            Thread.sleep(10);
            for (PeerEnvelope envelope : world.sent) {
                if (wanted.test(envelope.message())) {
                    return envelope.message();
                }
            }
        }
    }

    private static Predicate<PeerMessage> append(long to) {
        return message -> message instanceof RaftMessage.Append append && append.to() == to;
    }

    private static Predicate<PeerMessage> reply(long to, String code) {
        return message -> message instanceof JoinReply reply
                && reply.storeId() == to
                && reply.message().startsWith(code);
    }

    @Test
    void silentMemberIsReplacedByReadmittedNode() throws Exception {
        ask(member(OLD, "b", "127.0.0.1:2"), false, append(OLD));
        ask(member(NEW, "b", "127.0.0.1:2"), true, append(NEW));
        assertEquals(
                0,
                node.raft().configuration().members().stream()
                        .filter(member -> member.storeId() == OLD)
                        .count());
    }

    @Test
    void duplicateNodeIdIsRejectedWithoutReadmitOption() throws Exception {
        ask(member(OLD, "b", "127.0.0.1:2"), false, append(OLD));
        JoinReply reply = (JoinReply) ask(member(NEW, "b", "127.0.0.1:3"), false, reply(NEW, "ERR"));
        assertTrue(reply.message().contains("id b") && reply.message().contains("RAFTREMOVEPEER b"), reply.message());
    }

    @Test
    void readmissionIsDeferredWhileOldMemberResponds() throws Exception {
        Member leader = node.raft().configuration().members().get(0);
        JoinReply reply = (JoinReply) ask(member(NEW, leader.nodeId(), "127.0.0.1:3"), true, reply(NEW, ""));
        assertTrue(reply.message().startsWith("BUSY") && !reply.accepted(), reply.message());
    }

    @Test
    void nodeCannotReplaceTwoMembersAtOnce() throws Exception {
        ask(member(OLD, "b", "127.0.0.1:2"), false, append(OLD));
        Member leader = node.raft().configuration().members().stream()
                .filter(member -> member.storeId() != OLD)
                .findFirst()
                .orElseThrow();
        JoinReply reply = (JoinReply) ask(member(NEW, "b", leader.address()), true, reply(NEW, ""));
        assertTrue(reply.message().startsWith("ERR") && reply.message().contains("two"), reply.message());
    }
}
