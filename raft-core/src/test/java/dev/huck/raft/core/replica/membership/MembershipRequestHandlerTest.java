package dev.huck.raft.core.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.ConfigurationChange;
import dev.huck.raft.core.model.cluster.DataLossCause;
import dev.huck.raft.core.model.cluster.Member;
import dev.huck.raft.core.model.cluster.MembershipChangePlan;
import dev.huck.raft.core.model.cluster.ProgramSummary;
import dev.huck.raft.core.model.message.JoinMessage.ConfirmJoin;
import dev.huck.raft.core.model.message.JoinMessage.JoinReply;
import dev.huck.raft.core.model.message.JoinMessage.JoinRequest;
import dev.huck.raft.core.model.message.PeerMessage;
import dev.huck.raft.core.model.message.RaftMessage;
import dev.huck.raft.core.platform.env.BatchExecutor;
import dev.huck.raft.core.platform.jvm.NodeMetrics;
import dev.huck.raft.core.platform.storage.DataDirectoryIncarnation;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.testing.ManualEventThread;
import dev.huck.raft.core.testing.TestTransport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how a member handles join requests and address announcements. */
class MembershipRequestHandlerTest {
    /** The last message sent to each address. */
    private final Map<String, PeerMessage> sent = new LinkedHashMap<>();

    private boolean hasGroups;
    private final List<RaftEvent> proposed = new ArrayList<>();
    private final PeerMessenger peers = new PeerMessenger(
            1, new DataDirectoryIncarnation(1, 1), "host:1", new TestTransport(this::sent), 1, new NodeMetrics());
    private final Configuration two =
            new Configuration(1, List.of(member(1), member(2)), Configuration.Settings.DEFAULT);
    private final MembershipRequestHandler handler = new MembershipRequestHandler(
            peers,
            member(1),
            this.proposed::add,
            new BatchExecutor(new ManualEventThread(), turn -> {}),
            store -> false,
            () -> hasGroups,
            ProgramSummary.UNKNOWN);

    private void sent(String address, byte[] frame) {
        try {
            sent.put(address, PeerCodec.decode(frame).message());
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    private Member.VotingStatus admitted(int voters, Member newcomer) {
        List<Member> members =
                LongStream.rangeClosed(1, voters).mapToObj(id -> member(id)).toList();
        proposed.clear();
        handler.onJoinRequest(
                new JoinRequest(newcomer, false, false, new LogPosition(1, 4)),
                0,
                viewWithLeader(1, new Configuration(1, members, Configuration.Settings.DEFAULT)));
        ConfigurationChange change = ((RaftEvent.ChangeMembers) proposed.get(0)).change();
        return ((ConfigurationChange.Add) change.steps().get(0)).member().votingStatus();
    }

    @Test
    void nodeJoinsAsALearnerOnlyIfAClusterWithGroupsHasFiveVotersAndCanPromoteIt() {
        assertEquals(Member.VotingStatus.JOINING, admitted(5, joining(9)));
        hasGroups = true;
        assertEquals(Member.VotingStatus.JOINING, admitted(4, joining(9)));
        assertEquals(Member.VotingStatus.LEARNER, admitted(5, joining(9)));
        Member released = joining(9).at("host:9", new Member.SupportedVersions(1, 4, 1, 1));
        assertEquals(Member.VotingStatus.JOINING, admitted(5, released));
    }

    private static Member member(long id) {
        return new Member(id, "n" + id, "host:" + id, Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT);
    }

    private RaftStatusView viewWithLeader(long leader) {
        return viewWithLeader(leader, two);
    }

    private RaftStatusView viewWithLeader(long leader, Configuration configuration) {
        peers.setConfiguration(configuration);
        LogPosition last = new LogPosition(1, 1);
        return new RaftStatusView(
                Role.FOLLOWER,
                4,
                leader,
                last,
                1,
                LogPosition.START,
                configuration,
                0,
                List.of(),
                DataLossCause.NONE,
                false,
                false,
                List.of(),
                0);
    }

    @Test
    void removedMemberDoesNotRejoinByAnnouncingItsAddress() {
        handler.onJoinRequest(new JoinRequest(member(9), true, false), 1, viewWithLeader(1));
        assertEquals(List.of(), proposed);
        JoinReply reply = (JoinReply) sent.get("host:9");
        assertTrue(!reply.accepted() && reply.message().contains("it was removed"), reply.message());
        // The node was restarted with an empty directory or invited, so it sends a real join request.
        handler.onJoinRequest(new JoinRequest(joining(9), true, false, new LogPosition(1, 4)), 1, viewWithLeader(1));
        assertEquals(1, proposed.size());
    }

    private static Member joining(long id) {
        return member(id).withVotingStatus(Member.VotingStatus.JOINING);
    }

    /** Covers four requests: to join, to replace a member, to join as a learner, and to change an address. */
    @Test
    void joinRequestOlderThanTheConfigurationIsExecutedOnlyAfterConfirmation() {
        Member another = new Member(9, "n2", "host:9", Member.VotingStatus.JOINING, Member.SupportedVersions.CURRENT);
        Configuration later = new Configuration(7, two.members(), Configuration.Settings.DEFAULT);
        for (JoinRequest request : List.of(
                new JoinRequest(joining(9), false, false),
                new JoinRequest(another, false, true),
                new JoinRequest(member(9).withVotingStatus(Member.VotingStatus.LEARNER), false, false),
                new JoinRequest(member(2).at("host:9", Member.SupportedVersions.CURRENT), false, false))) {
            long store = request.member().storeId();
            for (LogPosition before : List.of(LogPosition.START, new LogPosition(1, 4), new LogPosition(7, 3))) {
                sent.clear();
                handler.onJoinRequest(
                        new JoinRequest(request.member(), false, request.readmit(), before),
                        1,
                        viewWithLeader(1, later));
                assertEquals(Map.of("host:9", new ConfirmJoin(store, new LogPosition(7, 4))), sent);
                assertEquals(List.of(), proposed);
            }
            handler.onJoinRequest(
                    new JoinRequest(request.member(), false, request.readmit(), new LogPosition(7, 4)),
                    1,
                    viewWithLeader(1, later));
            assertEquals(1, proposed.size(), request::toString);
            proposed.clear();
        }
    }

    @Test
    void nodeOfFirstReleaseIsNotAskedToConfirmItsJoinRequest() {
        Member old = joining(9).at("host:9", new Member.SupportedVersions(1, 2, 1, 1));
        handler.onJoinRequest(new JoinRequest(old, false, false), 0, viewWithLeader(1));
        assertEquals(1, proposed.size());
    }

    @Test
    void delayedRemovalDoesNotRemoveANewMemberWithTheSameId() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        handler.change(
                MembershipChange.builder().remove("n2").addVoter("host:9").build(), viewWithLeader(1), 1000, ended);
        Member another = new Member(22, "n2", "host:2", Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT);
        Configuration later = new Configuration(7, List.of(member(1), another), Configuration.Settings.DEFAULT);
        handler.onJoinRequest(
                new JoinRequest(joining(9), false, false, new LogPosition(7, 4)), 0, viewWithLeader(1, later));
        assertEquals(List.of(), proposed);
        assertTrue(ended.isCompletedExceptionally());
    }

    @Test
    void joinRequestIsForwardedToTheLeaderAtMostOnce() {
        Member newcomer = member(9);
        handler.onJoinRequest(new JoinRequest(newcomer, false, false), 0, viewWithLeader(2));
        assertEquals(Map.of("host:2", new JoinRequest(newcomer, true, false)), sent);
        sent.clear();
        // A node that believes this node to be the leader has forwarded the request.
        handler.onJoinRequest(new JoinRequest(newcomer, true, false), 0, viewWithLeader(2));
        assertEquals(Map.of("host:9", new JoinReply(9, false, "CLUSTERDOWN no leader is known at the moment")), sent);
    }

    /** All nodes have moved at once, and know the new address of only one node, which has lost its log. */
    @Test
    void nodeThatLostItsLogRelaysAddressAnnouncementsBetweenMembers() {
        RaftStatusView lost = viewWithLeader(0, Configuration.EMPTY);
        handler.onJoinRequest(new JoinRequest(member(2), false, false), 1, lost);
        sent.clear();
        handler.onJoinRequest(new JoinRequest(member(3), false, false), 1, lost);
        assertEquals(new JoinRequest(member(3), true, false), sent.get("host:2"));
        sent.clear();
        handler.onJoinRequest(new JoinRequest(member(2), false, false), 1, lost);
        assertEquals(new JoinRequest(member(2), true, false), sent.get("host:3"));
    }

    @Test
    void leaderlessNodeRelaysAMembersNewAddressAndSendsToThatAddress() {
        Configuration three =
                new Configuration(1, List.of(member(1), member(2), member(3)), Configuration.Settings.DEFAULT);
        RaftStatusView alone = viewWithLeader(0, three);
        Member moved = member(2).at("elsewhere:2", Member.SupportedVersions.CURRENT);
        handler.onJoinRequest(new JoinRequest(moved, false, false), 1, alone);
        assertEquals(new JoinRequest(moved, true, false), sent.get("host:3"));
        sent.clear();
        peers.send(new RaftMessage.PreVote(1, 2, 5, new LogPosition(1, 1)));
        assertEquals(Set.of("host:2", "elsewhere:2"), sent.keySet());
        sent.clear();
        handler.onJoinRequest(new JoinRequest(moved, true, false), 1, alone);
        assertEquals(Set.of("elsewhere:2"), sent.keySet(), "what was passed on goes no further");
    }

    /** Announces a member's address to the leader, which is member 1 and runs at {@code host:1}. */
    private void announce(long id, String address, Configuration configuration) {
        handler.onJoinRequest(
                new JoinRequest(at(id, address), false, false, new LogPosition(1, 4)),
                1,
                viewWithLeader(1, configuration));
    }

    private static Member at(long id, String address) {
        return member(id).at(address, Member.SupportedVersions.CURRENT);
    }

    @Test
    void membersThatExchangedTheirAddressesAreUpdatedInOneChange() {
        Configuration before = new Configuration(
                1, List.of(at(1, "host:2"), at(2, "host:3"), at(3, "host:1")), Configuration.Settings.DEFAULT);
        announce(2, "host:2", before);
        assertEquals(List.of(), proposed, "the new address of member 3 is unknown");
        announce(3, "host:3", before);
        MembershipChangePlan plan =
                MembershipChangePlan.of(before, ((RaftEvent.ChangeMembers) proposed.get(0)).change());
        assertEquals(List.of(member(1), member(2), member(3)), plan.next().members());
    }

    @Test
    void memberAtTheAddressOfASilentMemberIsNotToldThatADirectoryIsLost() {
        Configuration three =
                new Configuration(1, List.of(member(1), member(2), member(3)), Configuration.Settings.DEFAULT);
        announce(2, "host:3", three);
        assertEquals(List.of(), proposed);
        String error = "ERR the configuration keeps this node's old address while it lists member n3 at host:3:"
                + " start n3 at another address, or remove it if it is lost";
        assertEquals(new JoinReply(2, false, error), sent.get("host:3"));
    }
}
