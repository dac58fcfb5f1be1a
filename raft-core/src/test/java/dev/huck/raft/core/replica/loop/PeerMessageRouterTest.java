package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.ForwardingMessage.ClientDisconnected;
import dev.huck.runtime.message.ForwardingMessage.CommandBatch;
import dev.huck.runtime.message.ForwardingMessage.ForwardedCommand;
import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.message.ForwardingMessage.LinkClosed;
import dev.huck.runtime.message.ForwardingMessage.LinkOpened;
import dev.huck.runtime.message.ForwardingMessage.OpenLink;
import dev.huck.runtime.message.ForwardingMessage.OutstandingCommands;
import dev.huck.runtime.message.ForwardingMessage.ReplyBatch;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.TransportMessage.TransportReply;
import dev.huck.runtime.message.TransportMessage.TransportRequest;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class PeerMessageRouterTest {
    private final ManualCluster cluster = new ManualCluster();

    private TestNode joining() {
        return cluster.start(1, Options.builder().join(ManualCluster.address(9)));
    }

    @Test
    void joiningNodeFollowsOnlyTheFirstOfTwoClustersThatCallIt() {
        TestNode joining = joining();
        long self = joining.storeId();
        joining.receive(77, self, new RaftMessage.Append(8, self, 3, 1, 1, LogPosition.START, List.of(), 0));
        joining.receive(78, self, new RaftMessage.Append(9, self, 4, 1, 1, LogPosition.START, List.of(), 0));
        cluster.run(0);
        assertEquals(77, joining.node.status().clusterId());
        assertEquals(3, joining.node.status().term());
    }

    @Test
    void nodeWithoutAClusterAnswersNoForwardingMessage() {
        TestNode joining = joining();
        long self = joining.storeId();
        for (ForwardingMessage message : List.of(
                new OpenLink(9, self, 1, 1),
                new LinkOpened(9, self, 1, 1),
                new CommandBatch(9, self, 1, 0, List.of(new ForwardedCommand(1, -1, 0, 0, Command.of("inc")))),
                new ReplyBatch(9, self, 1, List.of(new ForwardedReply(0, 1, ReplyCodec.encoded("ERR no")))),
                new LinkClosed(9, self, 1, 0),
                new ClientDisconnected(9, self, 1, 1),
                new OutstandingCommands(9, self, 1, 0, List.of(), List.of()))) {
            joining.receive(77, self, message);
        }
        cluster.run(0);
        assertEquals(List.of(), joining.sent(ForwardingMessage.class));
        assertEquals(0, joining.node.status().clusterId());
    }

    @Test
    void transportAnswersOnlyRequestsOfItsClusterThatNameThisNode() {
        TestNode member = cluster.start(1, Options.builder());
        long own = member.node.status().clusterId();
        member.receive(own + 1, member.storeId(), new TransportRequest(1, Command.of("list")));
        member.receive(own, member.storeId() + 1, new TransportRequest(2, Command.of("list")));
        member.receive(own, member.storeId(), new TransportRequest(3, Command.of("list")));
        cluster.run(0);
        assertEquals(List.of(new TransportReply(3, "list at node 1")), member.sent(TransportReply.class));
    }

    @Test
    void transportReplyOfAnotherClusterIsIgnored() {
        TestNode asking = cluster.startVoters(2, Options::builder).get(0);
        cluster.loses = envelope -> envelope.message() instanceof TransportRequest;
        CompletionStage<List<String>> answers =
                asking.node.asReplica().context().cluster().askPeers(Command.of("list"));
        long call = asking.sent(TransportRequest.class).get(0).call();
        long own = asking.node.status().clusterId();
        asking.receive(own + 1, 0, new TransportReply(call, "foreign"));
        asking.receive(own, 0, new TransportReply(call, "own"));
        assertEquals(List.of("own"), cluster.await(answers));
    }

    /** The default group would admit it as a learner. */
    @Test
    void nodeThatAsksToJoinFiveVotersOfAFurtherGroupIsToBecomeAVoter() {
        List<RaftNode> nodes = new ArrayList<>();
        for (int number = 1; number <= GroupDirectory.MAX_VOTERS; number++) {
            TestNode folder = cluster.new TestNode(10 + number);
            TestNode host = cluster.new TestNode(number) {
                @Override
                public NodeEnvironment openReplicaFolder(String name) {
                    return folder;
                }
            };
            nodes.add(host.start(
                            number == 1 ? Options.builder() : Options.builder().join(ManualCluster.address(1)))
                    .node);
            cluster.run(500);
        }
        cluster.await(nodes.get(0).groups().create("orders", Groups.DEFAULT, GroupDirectory.MAX_VOTERS));
        cluster.run(500);
        RaftNode leader = nodes.stream()
                .map(node -> (RaftNode) node.groups().replica("orders").orElseThrow())
                .filter(replica -> replica.status().role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
        Member newcomer =
                new Member(9, "n9", ManualCluster.address(9), VotingStatus.JOINING, SupportedVersions.CURRENT);
        JoinRequest request = new JoinRequest(newcomer, false, false, NodeTestEnvironment.basis(leader));
        long groupId = nodes.get(0).groups().list().stream()
                .filter(group -> group.name().equals("orders"))
                .findFirst()
                .orElseThrow()
                .id();
        leader.received(PeerCodec.encode(
                new PeerEnvelope(0, groupId, 0, newcomer.address(), new DataDirectoryIncarnation(1, 1), 0, request)));
        cluster.run(0);
        assertEquals(newcomer, leader.raft().configuration().member(9));
    }
}
