package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.JoinMessage.ConfirmJoin;
import dev.huck.runtime.message.JoinMessage.JoinInvitation;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.message.JoinMessage.OutdatedIncarnation;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a node survives invalid join requests, invitations and replies, which anyone who can reach the node may
 * send.
 */
@Timeout(60)
class InvalidJoinMessagesTest {
    private final NodeTestEnvironment world = new NodeTestEnvironment(store -> store);

    /** Returns join messages that are invalid or meant for another node. */
    private static List<PeerMessage> invalidMessages(long self, String address) {
        List<PeerMessage> all = new ArrayList<>();
        for (long store : new long[] {self, -1, Long.MIN_VALUE, 4711}) {
            for (String where : List.of(address, "no address", ":0", "127.0.0.1:2")) {
                for (VotingStatus voting : VotingStatus.values()) {
                    for (String name : List.of("n", address)) {
                        Member member = new Member(store, name, where, voting, SupportedVersions.CURRENT);
                        all.add(new JoinRequest(member, true, true));
                        all.add(new JoinRequest(member, false, true));
                        all.add(new JoinRequest(member, true, false));
                    }
                }
                all.add(new JoinInvitation(where, true));
                all.add(new JoinInvitation(where, false));
            }
            for (String text : List.of("", "welcome", "BUSY", "UNKNOWN")) {
                all.add(new JoinReply(store, true, text));
                all.add(new ConfirmJoin(store, new LogPosition(text.length(), 1), ""));
                all.add(new JoinReply(store, false, text));
            }
            if (store != self) {
                all.add(new JoinReply(store, false, "ERR no"));
            }
            all.add(new OutdatedIncarnation(store, 0, 0, 0));
            all.add(new OutdatedIncarnation(store, Long.MAX_VALUE, -1, Long.MIN_VALUE));
        }
        return all;
    }

    private void deliver(RaftNode node, long cluster, List<PeerMessage> messages) {
        long self = node.raft().storeId();
        for (PeerMessage message : messages) {
            for (long receiver : new long[] {0, self, 5}) {
                world.receive(new PeerEnvelope(
                        cluster, 0, receiver, "127.0.0.1:2", new DataDirectoryIncarnation(1, 1), 0, message));
            }
        }
    }

    @Test
    void leaderIgnoresInvalidJoinMessages() throws Exception {
        RaftNode node = world.open();
        while (node.status().role() != Role.LEADER) {
            Thread.sleep(1);
        }
        NodeTestEnvironment.changeAddress(node, node.address());
        deliver(node, node.status().clusterId() + 1, invalidMessages(node.raft().storeId(), node.address()));
        deliver(node, 0, invalidMessages(node.raft().storeId(), node.address()));
        assertEquals(
                "Int[value=1]",
                node.client()
                        .send("inc")
                        .toCompletableFuture()
                        .get(10, TimeUnit.SECONDS)
                        .toString());
        node.close();
        node.awaitClose();
    }

    @Test
    void joiningNodeIgnoresInvalidJoinMessages() throws Exception {
        RaftNode node = world.open(Options.builder().join("127.0.0.1:9"));
        deliver(node, 0, invalidMessages(node.raft().storeId(), node.address()));
        deliver(node, 77, invalidMessages(node.raft().storeId(), node.address()));
        assertEquals(0, node.raft().configuration().members().size());
        node.close();
        node.awaitClose();
    }

    @Test
    void memberOfAnotherClusterCannotJoin() throws Exception {
        RaftNode node = world.open();
        while (node.status().role() != Role.LEADER) {
            Thread.sleep(1);
        }
        Member stranger = new Member(4711, "stranger", "127.0.0.1:2", VotingStatus.JOINING, SupportedVersions.CURRENT);
        deliver(node, node.status().clusterId() + 1, List.of(new JoinRequest(stranger, false, false)));
        while (world.sent.stream()
                .noneMatch(envelope -> envelope.message() instanceof JoinReply reply
                        && !reply.accepted()
                        && reply.message().contains("belongs to another cluster"))) {
            Thread.sleep(1);
        }
        assertEquals(1, node.status().members().size());
        node.close();
    }
}
