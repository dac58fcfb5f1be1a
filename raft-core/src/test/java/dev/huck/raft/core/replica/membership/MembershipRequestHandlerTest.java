package dev.huck.raft.core.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.DecodingTransport;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.MembershipChangePlan;
import dev.huck.runtime.cluster.ProgramSummary;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.message.JoinMessage.ConfirmJoin;
import dev.huck.runtime.message.JoinMessage.JoinInvitation;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a member handles join requests, address announcements and the changes of operators. */
class MembershipRequestHandlerTest {
    private static final long TIMEOUT = TimeUnit.SECONDS.toNanos(30);
    private static final ProgramSummary PROGRAM = new ProgramSummary("counter", List.of("inc"));

    /** The last message sent to each address. */
    private final Map<String, PeerMessage> sent = new LinkedHashMap<>();

    private final ManualEventThread thread = new ManualEventThread();
    private boolean hasGroups;
    private final List<RaftEvent> proposed = new ArrayList<>();
    private final PeerMessenger peers = new PeerMessenger(
            1, new DataDirectoryIncarnation(1, 1), "host:1", new DecodingTransport(sent::put), 1, new NodeMetrics());
    private final Configuration two =
            new Configuration(1, List.of(member(1), member(2)), Configuration.Settings.DEFAULT);
    private final MembershipRequestHandler handler = new MembershipRequestHandler(
            peers,
            member(1),
            this.proposed::add,
            new BatchExecutor(thread, thread::execute),
            store -> false,
            () -> hasGroups,
            PROGRAM);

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
                assertEquals(Map.of("host:9", new ConfirmJoin(store, new LogPosition(7, 4), PROGRAM.encode())), sent);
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
    void requestToJoinOffersNoNewerVersionThanTheOneInUseEvenIfItIsRepeated() {
        Member newcomer = joining(9)
                .at("host:9", new Member.SupportedVersions(6, Member.SupportedVersions.NEWEST_PROTOCOL, 1, 3));
        Configuration current = two;
        for (int request = 0; request < 2; request++) {
            handler.onJoinRequest(
                    new JoinRequest(newcomer, false, false, new LogPosition(current.index(), 4)),
                    0,
                    viewWithLeader(1, current));
            ConfigurationChange change = ((RaftEvent.ChangeMembers) proposed.get(request)).change();
            current = MembershipChangePlan.of(current, change).next();
            assertEquals(1, current.member(9).versions().machineMax());
        }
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
    void leaderlessNodeRelaysTheAddressOfANodeThatItsLogDoesNotListYet() {
        Configuration outdated = new Configuration(1, List.of(member(1), member(2)), Configuration.Settings.DEFAULT);
        handler.onJoinRequest(new JoinRequest(member(3), false, false), 1, viewWithLeader(0, outdated));
        assertEquals(new JoinRequest(member(3), true, false), sent.get("host:2"));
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

    /** Passes a confirmed join request to the leader of members 1 and 2. */
    private void join(Member newcomer, boolean readmit) {
        handler.onJoinRequest(new JoinRequest(newcomer, false, readmit, new LogPosition(1, 4)), 0, viewWithLeader(1));
    }

    private static Member joining(long store, String id, String address) {
        return new Member(store, id, address, Member.VotingStatus.JOINING, Member.SupportedVersions.CURRENT);
    }

    @ParameterizedTest
    @CsvSource({"9, n2, host:9, id n2", "9, n9, host:2, address host:2", "2, n1, host:2, id n1"})
    void nodeWithTheIdOrAddressOfAnotherMemberIsRefused(long store, String id, String address, String taken) {
        join(joining(store, id, address), false);
        JoinReply reply = (JoinReply) sent.get(address);
        assertFalse(reply.accepted());
        assertTrue(reply.message().startsWith("ERR a member with " + taken + " exists"), reply.message());
        assertEquals(List.of(), proposed);
    }

    /** Reports the result of the only proposed change; null for success. */
    private void endChange(@Nullable RejectionReason reason) {
        assertEquals(1, proposed.size());
        long request = ((RaftEvent.ChangeMembers) proposed.get(0)).request();
        handler.onChangeResult(new RaftEffect.MembershipChangeEnded(request, reason, true, List.of()));
        thread.run();
    }

    @Test
    void nodeIsNotReadmittedIfTheLostMemberCannotBeRemoved() {
        join(joining(9, "n2", "host:9"), true);
        endChange(RejectionReason.CHANGE_IN_PROGRESS);
        assertEquals(
                new JoinReply(9, false, "BUSY another membership change is in progress; try again"),
                sent.get("host:9"));
        assertEquals(1, proposed.size(), "only the removal was proposed");
    }

    @Test
    void onlyTheFirstResultOfAChangeIsAnswered() {
        join(joining(9), false);
        endChange(null);
        endChange(RejectionReason.SUPERSEDED);
        assertEquals(Map.of("host:9", new JoinReply(9, true, "host:1")), sent);
    }

    private CompletableFuture<Void> request(MembershipChange.Builder change) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        handler.change(change.build(), viewWithLeader(1), TIMEOUT, future);
        return future;
    }

    private static void assertFails(Class<? extends HuckException> type, String start, CompletableFuture<Void> future) {
        Throwable cause = assertThrows(CompletionException.class, () -> future.getNow(null))
                .getCause();
        assertInstanceOf(type, cause);
        assertTrue(String.valueOf(cause.getMessage()).startsWith(start), cause.getMessage());
    }

    private List<ConfigurationChange.Step> proposedSteps() {
        assertEquals(1, proposed.size());
        return ((RaftEvent.ChangeMembers) proposed.get(0)).change().steps();
    }

    static Stream<Arguments> rejections() {
        return Stream.of(
                Arguments.of(
                        RejectionReason.TRANSFERRING,
                        HuckException.NotLeader.class,
                        "CLUSTERDOWN this node does not lead"),
                Arguments.of(RejectionReason.BUSY, HuckException.Busy.class, "BUSY another membership change"),
                Arguments.of(RejectionReason.UNKNOWN_MEMBER, HuckException.Rejected.class, "peer is unknown"),
                Arguments.of(RejectionReason.LAST_VOTER, HuckException.Rejected.class, "ERR n2 is the last voter"),
                Arguments.of(
                        RejectionReason.CONFIGURATION_CHANGED,
                        HuckException.Rejected.class,
                        "ERR the configuration has changed"),
                Arguments.of(
                        RejectionReason.NAME_TAKEN,
                        HuckException.Rejected.class,
                        "ERR another member has the id or the address of n2"),
                Arguments.of(
                        RejectionReason.INCOMPATIBLE,
                        HuckException.Rejected.class,
                        "ERR n2 does not support the protocol"),
                Arguments.of(
                        RejectionReason.SUPERSEDED,
                        HuckException.Rejected.class,
                        "ERR a later membership change reverted"),
                Arguments.of(
                        RejectionReason.UNFIT_VOTERS,
                        HuckException.Busy.class,
                        "BUSY too few of the resulting voters"));
    }

    @ParameterizedTest
    @MethodSource("rejections")
    void operatorLearnsWhyAChangeWasRejected(
            RejectionReason reason, Class<? extends HuckException> type, String error) {
        CompletableFuture<Void> removal = request(MembershipChange.builder().remove("n2"));
        endChange(reason);
        assertFails(type, error, removal);
    }

    @Test
    void changeOfAnUnknownMemberOrToAnIncompleteAddressFailsAtOnce() {
        assertFails(
                HuckException.Rejected.class,
                "peer is unknown",
                request(MembershipChange.builder().remove("host:9")));
        assertFails(
                HuckException.Rejected.class,
                "ERR invalid address 'n9'",
                request(MembershipChange.builder().addVoter("n9")));
        assertFails(
                HuckException.Rejected.class,
                "ERR invalid address 'host'",
                request(MembershipChange.builder().move("n2", "host")));
        assertEquals(Map.of(), sent);
        assertEquals(List.of(), proposed);
    }

    @Test
    void addingAVoterAsALearnerDoesNotDemoteIt() {
        request(MembershipChange.builder().addLearner("host:2"));
        assertEquals(
                List.of(new ConfigurationChange.Update(2, "host:2", Member.SupportedVersions.CURRENT)),
                proposedSteps());
    }

    @Test
    void changeIsProposedOnceEveryInvitedNodeHasAnswered() {
        request(MembershipChange.builder().addLearner("host:8").addVoter("host:9"));
        assertEquals(
                Map.of("host:8", new JoinInvitation("host:1", true), "host:9", new JoinInvitation("host:1", false)),
                sent);
        join(joining(8), false);
        join(joining(8), false);
        assertEquals(List.of(), proposed);

        join(joining(9), false);
        assertEquals(
                List.of(
                        new ConfigurationChange.Add(member(8).withVotingStatus(Member.VotingStatus.LEARNER)),
                        new ConfigurationChange.Add(joining(9))),
                proposedSteps());
    }

    @Test
    void changeFailsOnlyIfAnInvitedNodeDeclines() {
        CompletableFuture<Void> added = request(MembershipChange.builder().addVoter("host:9"));
        handler.onInvitationDeclined(new JoinReply(8, false, "ERR not invited"), "host:8");
        handler.onInvitationDeclined(new JoinReply(9, true, "host:9"), "host:9");
        assertFalse(added.isDone());

        handler.onInvitationDeclined(new JoinReply(9, false, "ERR another cluster"), "host:9");
        assertFails(HuckException.Rejected.class, "ERR another cluster", added);
        sent.clear();
        thread.advanceTime(TIMEOUT);
        assertEquals(Map.of(), sent, "the invitation was repeated");
    }

    @Test
    void timeoutNamesTheSilentNodesWhichMayStillJoin() {
        CompletableFuture<Void> added =
                request(MembershipChange.builder().addVoter("host:8").addVoter("host:9"));
        join(joining(8), false);
        thread.advanceTime(TIMEOUT);
        assertFails(HuckException.OutcomeUnknown.class, "UNKNOWN no answer in time from host:9:", added);

        join(joining(9), false);
        assertEquals(List.of(new ConfigurationChange.Add(joining(9))), proposedSteps());
    }

    @Test
    void timeoutOfAProposedChangeSaysThatTheNewNodesHaveNotCaughtUp() {
        CompletableFuture<Void> added = request(MembershipChange.builder().addVoter("host:9"));
        join(joining(9), false);
        thread.advanceTime(TIMEOUT);
        assertFails(HuckException.OutcomeUnknown.class, "UNKNOWN not all new nodes have caught up", added);
    }

    @Test
    void changeThatAStoppingNodeHasFailedIsNotProposed() {
        request(MembershipChange.builder().addVoter("host:9"))
                .completeExceptionally(new HuckException.OutcomeUnknown("UNKNOWN the node stopped"));
        join(joining(9), false);
        assertEquals(List.of(), proposed);
    }

    @Test
    void stepThatWouldChangeANodeAddedByTheSameChangeIsRefused() {
        for (MembershipChange.Builder change : List.of(
                MembershipChange.builder().addLearner("host:9").promote("host:9"),
                MembershipChange.builder().addVoter("host:9").demote("host:9"),
                MembershipChange.builder().addVoter("host:9").remove("host:9"),
                MembershipChange.builder().addVoter("host:9").move("host:9", "host:8"))) {
            assertFails(HuckException.Rejected.class, "ERR host:9 is not a member yet", request(change));
        }
        assertEquals(Map.of(), sent);

        assertFalse(request(MembershipChange.builder().addVoter("host:9").promote("host:9"))
                .isDone());
        assertFalse(request(MembershipChange.builder().addLearner("host:9").demote("host:9"))
                .isDone());
        assertFalse(
                request(MembershipChange.builder().replace("host:9", "host:9")).isDone());
        assertFalse(request(MembershipChange.builder().addVoter("host:9").addVoter("host:9"))
                .isDone());
    }
}
