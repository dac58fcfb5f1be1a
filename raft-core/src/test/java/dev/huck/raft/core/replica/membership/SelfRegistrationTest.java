package dev.huck.raft.core.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.DecodingTransport;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.raft.core.testing.RecordedLog;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.ProgramSummary;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.message.JoinMessage.ConfirmJoin;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.process.VersionHold;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the join requests and address announcements that a node sends for itself. */
class SelfRegistrationTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    private final ManualEventThread thread = new ManualEventThread();
    private final Map<String, String> nodeAddresses = new HashMap<>();
    private @Nullable ReplicaIdentity replica;
    private final NodeEnvironment environment = new NodeTestEnvironment(store -> store) {
        @Override
        public long nanoTime() {
            return thread.now();
        }

        @Override
        public @Nullable ReplicaIdentity replica() {
            return replica;
        }

        @Override
        public @Nullable String addressOf(String nodeId) {
            return nodeAddresses.get(nodeId);
        }
    };
    private final List<JoinRequest> asked = new ArrayList<>();
    private final Set<String> askedAt = new TreeSet<>();
    private final PeerMessenger peers = new PeerMessenger(
            9, new DataDirectoryIncarnation(1, 1), "host:9", new DecodingTransport(this::sent), 1, new NodeMetrics());
    private Configuration configuration = Configuration.EMPTY;
    private long commit;
    private long leader = 1;
    private boolean removed;
    private List<Long> silent = List.of();
    private @Nullable Throwable ended;
    private final SelfRegistration registration;

    SelfRegistrationTest() {
        Member self = member(9, "host:9", VotingStatus.JOINING);
        registration = new SelfRegistration(
                environment,
                thread,
                peers,
                self,
                new VersionHold(Options.builder().build()),
                new ProgramSummary("counter", List.of("inc")),
                new SelfRegistration.Host() {
                    @Override
                    public RaftStatusView status() {
                        return view();
                    }

                    @Override
                    public void propose(ConfigurationChange change) {}

                    @Override
                    public void stop(Throwable failure) {
                        ended = failure;
                    }

                    @Override
                    public void offer(int machineMax) {}

                    @Override
                    public boolean hasReplayed() {
                        return true;
                    }
                });
    }

    private final List<String> addresses = new ArrayList<>();

    private void sent(String address, PeerMessage message) {
        addresses.add(address);
        asked.add((JoinRequest) message);
        askedAt.add(address);
    }

    private static Member member(long id, String address, VotingStatus voting) {
        return new Member(id, "n" + id, address, voting, Member.SupportedVersions.CURRENT);
    }

    private RaftStatusView view() {
        return new RaftStatusView(
                Role.LEARNER,
                4,
                leader,
                new LogPosition(configuration.index(), 4),
                commit,
                LogPosition.START,
                configuration,
                0,
                List.of(),
                DataLossCause.NONE,
                false,
                removed,
                silent,
                0);
    }

    private void setConfiguration(long index, Member... members) {
        configuration = new Configuration(index, List.of(members), Configuration.Settings.DEFAULT);
        peers.setConfiguration(configuration);
        registration.configurationChanged(configuration);
    }

    private List<JoinRequest> askedWithin(long nanos) {
        asked.clear();
        thread.advanceTime(nanos);
        return List.copyOf(asked);
    }

    @Test
    void nodeAsksToJoinUntilAConfigurationListingItIsCommitted() {
        registration.start(Options.builder().join("host:1").build());
        Member first = member(1, "host:1", VotingStatus.VOTER);
        setConfiguration(5, first, member(9, "host:9", VotingStatus.JOINING));
        assertFalse(askedWithin(5 * SECOND).isEmpty(), "the leader may be gone, and this configuration with it");
        commit = 5;
        askedWithin(3 * SECOND);
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    /** A node that takes an older configuration for its removal disconnects its subscribers and blocked clients. */
    @Test
    void newNodeIsJoiningUntilAConfigurationListsIt() {
        Member first = member(1, "host:1", VotingStatus.VOTER);
        registration.start(Options.builder().join("host:1").build());
        setConfiguration(2, first);
        assertTrue(registration.isJoining());
        setConfiguration(5, first, member(9, "host:9", VotingStatus.JOINING));
        setConfiguration(6, first);
        assertFalse(registration.isJoining());
    }

    @Test
    void memberThatAnnouncedItselfIsNotJoiningWhenItIsRemoved() {
        Member first = member(1, "host:1", VotingStatus.VOTER);
        leader = 0;
        setConfiguration(5, first, member(9, "host:9", VotingStatus.VOTER));
        registration.start(Options.builder().build());
        assertFalse(askedWithin(5 * SECOND).isEmpty());
        setConfiguration(6, first);
        assertFalse(registration.isJoining());
    }

    @Test
    void joinTimeoutRunsOnlyWhileNoLeaderSendsData() {
        registration.start(Options.builder().join("host:1").build());
        askedWithin(100 * SECOND);
        leader = 0;
        askedWithin(25 * SECOND);
        assertNull(ended);
        askedWithin(10 * SECOND);
        assertEquals(TimeoutException.class, ended.getCause().getClass());
    }

    @Test
    void nodeConfirmsItsJoinRequestUntilItIsAMember() {
        LogPosition basis = new LogPosition(4, 4);
        registration.start(Options.builder().join("host:1").readmit(true).build());
        asked.clear();
        registration.confirm(new ConfirmJoin(8, basis, ""), "host:1");
        assertEquals(List.of(), asked, "another node was here before");
        registration.confirm(new ConfirmJoin(9, basis, ""), "host:1");
        assertEquals(List.of(new JoinRequest(member(9, "host:9", VotingStatus.JOINING), false, true, basis)), asked);
        commit = 5;
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER), member(9, "host:9", VotingStatus.JOINING));
        askedWithin(3 * SECOND);
        setConfiguration(6, member(1, "host:1", VotingStatus.VOTER));
        asked.clear();
        registration.confirm(new ConfirmJoin(9, basis, ""), "host:1");
        assertEquals(List.of(), asked, "an operator has removed it");
    }

    @Test
    void nodeRemovedRightAfterJoiningDoesNotAskAgain() {
        registration.start(Options.builder().join("host:1").build());
        assertEquals(1, askedWithin(SECOND / 10).size());
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER), member(9, "host:9", VotingStatus.JOINING));
        commit = 5;
        registration.onJoinReply(new JoinReply(9, true, "host:1"));
        setConfiguration(6, member(1, "host:1", VotingStatus.VOTER));
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    @Test
    void movedMemberAnnouncesItsAddressAndDoesNotAskToJoin() {
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER), member(9, "elsewhere:9", VotingStatus.LEARNER));
        assertEquals(
                List.of(new JoinRequest(member(9, "host:9", VotingStatus.VOTER), false, false)),
                askedWithin(SECOND / 10));
    }

    /** The other members may have moved too, so trying them in turn can take long. */
    @Test
    void movedMemberAnnouncesToTheLeaderIfKnownAndOtherwiseToEachMember() {
        leader = 2;
        setConfiguration(
                5,
                member(1, "host:1", VotingStatus.VOTER),
                member(2, "host:2", VotingStatus.VOTER),
                member(9, "gone:9", VotingStatus.VOTER));
        assertEquals(Set.of("host:2"), addressesAskedInThreeRounds());
        leader = 0;
        assertEquals(Set.of("host:1", "host:2"), addressesAskedInThreeRounds());
    }

    @Test
    void leaderlessMemberAlsoAnnouncesItselfToItsJoinAddress() {
        leader = 0; // All members have moved at once, so no address in the configuration is correct.
        setConfiguration(5, member(1, "gone:1", VotingStatus.VOTER), member(9, "gone:9", VotingStatus.VOTER));
        registration.start(Options.builder().join("host:1").build());
        askedWithin(5 * SECOND);
        assertEquals(Set.of("gone:1", "host:1"), askedAt);
    }

    @Test
    void memberWithCorrectAddressAnnouncesItselfOnlyWhileItHasNoLeader() {
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER), member(9, "host:9", VotingStatus.VOTER));
        registration.start(Options.builder().build());
        assertEquals(List.of(), askedWithin(10 * SECOND));
        leader = 0; // The entry with this node's address may exist only in its own log.
        assertFalse(askedWithin(5 * SECOND).isEmpty());
        leader = 1;
        askedWithin(3 * SECOND);
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    /** A node that was restarted at another address while joining may not yet have the log entry that lists it. */
    @Test
    void nodeNotYetListedInItsLogAnnouncesItselfButRemovedNodeDoesNot() {
        leader = 0;
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER));
        commit = 5;
        registration.start(Options.builder().build());
        assertEquals(
                VotingStatus.VOTER,
                askedWithin(5 * SECOND).get(0).member().votingStatus(),
                "an announcement, not a request to rejoin");
        removed = true;
        askedWithin(3 * SECOND);
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    private final JoinReply refusal = new JoinReply(9, false, "ERR start it with the build that the others run");

    @Test
    void acceptedNodeIsNotStoppedByALateRefusal() {
        leader = 0;
        registration.start(Options.builder().join("host:1").build());
        registration.onJoinReply(new JoinReply(9, true, "host:1"));
        refuseTwice();
        assertNull(ended);
    }

    @Test
    void nodeThatKnowsALeaderIsNotStoppedByALateRefusal() {
        registration.start(Options.builder().join("host:1").build());
        refuseTwice();
        assertNull(ended);
    }

    private void refuseTwice() {
        registration.onJoinReply(refusal);
        askedWithin(SECOND);
        registration.onJoinReply(refusal);
    }

    /** All members may have moved at once, and share only the same join address. */
    @Test
    void leaderAnnouncesItselfAtItsJoinAddressWhileMembersAreSilent() {
        setConfiguration(5, member(9, "host:9", VotingStatus.VOTER), member(1, "host:1", VotingStatus.VOTER));
        leader = 9;
        registration.start(Options.builder().join("host:2").build());
        assertEquals(List.of(), askedWithin(5 * SECOND));
        silent = List.of(1L);
        assertFalse(askedWithin(5 * SECOND).isEmpty());
        assertEquals(Set.of("host:2"), askedAt);
    }

    /** Nodes that started late may know only other nodes that are also waiting for a cluster. */
    @Test
    void memberOfBootstrappedClusterContactsNodesThatMissedTheBootstrap() {
        setConfiguration(5, member(9, "host:9", VotingStatus.VOTER), member(1, "host:1", VotingStatus.VOTER));
        registration.start(
                Options.builder().join("host:9,host:1,host:2").expect(2).build());
        assertEquals(Set.of("host:2"), addressesAskedInThreeRounds());
        setConfiguration(
                6,
                member(9, "host:9", VotingStatus.VOTER),
                member(1, "host:1", VotingStatus.VOTER),
                member(2, "host:2", VotingStatus.JOINING));
        assertEquals(Set.of(), addressesAskedInThreeRounds());
    }

    private Set<String> addressesAskedInThreeRounds() {
        askedAt.clear();
        for (int turn = 0; turn < 3; turn++) {
            askedWithin(2 * SECOND);
        }
        return askedAt;
    }

    /** The node may have been added again, although its log does not show that yet. */
    @Test
    void removedNodeWithAJoinAddressAnnouncesItself() {
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER));
        commit = 5;
        removed = true;
        leader = 0;
        registration.start(Options.builder().join("host:2").build());
        assertEquals(
                VotingStatus.VOTER,
                askedWithin(5 * SECOND).get(0).member().votingStatus(),
                "an announcement, not a request to rejoin");
        assertTrue(askedAt.contains("host:2"), askedAt::toString);
    }

    @Test
    void lateRefusalOfAnEarlierStartDoesNotStopTheNode() {
        leader = 0;
        registration.start(Options.builder().join("host:1").build());
        registration.onJoinReply(refusal);
        registration.onJoinReply(refusal);
        assertNull(ended);
        assertFalse(askedWithin(SECOND).isEmpty());
        registration.onJoinReply(refusal);
        assertNotNull(ended);
        assertTrue(String.valueOf(ended.getMessage()).contains("refused this node"), ended::toString);
    }

    /** Any of the listed nodes may be down, or may itself be looking for the cluster. */
    @Test
    void everyJoinAddressIsAskedInTurn() {
        registration.start(Options.builder().join("host:1, host:2").build());
        askedWithin(SECOND / 10);
        askedWithin(SECOND);
        askedWithin(SECOND);
        assertEquals(List.of("host:1", "host:2", "host:1"), addresses.subList(0, 3));
    }

    @Test
    void nodeAsksDiscoveredMembersToJoin() {
        peers.setDiscoveredMembers(() -> List.of("host:3"));
        registration.start(Options.builder().discover("shop").build());
        assertEquals(Set.of("host:3"), addressesAskedInThreeRounds());
    }

    @ParameterizedTest
    @CsvSource({
        "host:1, host:1: no answer",
        "host.invalid:1, host.invalid:1: unknown host name or own address",
        ", an address found by --discover: none was found"
    })
    void joinTimeoutSaysWhyNoMemberWasReached(@Nullable String join, String why) {
        leader = 0;
        registration.start((join == null
                        ? Options.builder().discover("shop")
                        : Options.builder().join(join))
                .build());
        askedWithin(100 * SECOND);
        assertEquals(
                "ERR could not join the cluster at " + why
                        + ". Check that a member runs there and that it can reach host:9, and that this node has the cluster's password (--auth-file) and peer secret, if any",
                ended.getMessage());
    }

    @Test
    void nodeAsksAgainIfTheUncommittedEntryThatListedItIsTruncated() {
        Member first = member(1, "host:1", VotingStatus.VOTER);
        registration.start(Options.builder().join("host:1").build());
        setConfiguration(5, first, member(9, "host:9", VotingStatus.JOINING));
        askedWithin(SECOND);
        setConfiguration(2, first);
        assertEquals(
                List.of(new JoinRequest(member(9, "host:9", VotingStatus.JOINING), false, false)), askedWithin(SECOND));
    }

    @Test
    void nodeStopsInsteadOfJoiningTheClusterOfAnotherProgram() {
        registration.start(Options.builder().join("host:1").build());
        askedWithin(0);
        asked.clear();
        registration.confirm(new ConfirmJoin(9, new LogPosition(4, 4), "queue\npush"), "host:1");
        assertTrue(
                String.valueOf(ended.getMessage()).startsWith("ERR the cluster runs the program 'queue'"),
                ended::toString);
        assertEquals(List.of(), asked);
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    @Test
    void memberDoesNotAnnounceItselfAtItsOwnAddress() {
        leader = 0;
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER), member(9, "host:9", VotingStatus.VOTER));
        registration.start(Options.builder().join("host:9").build());
        assertEquals(Set.of("host:1"), addressesAskedInThreeRounds());
    }

    @Test
    void replicaLogsThatItHasJoinedItsGroup() {
        replica = new ReplicaIdentity("shop", 3, "default", 1, false, 1);
        registration.start(Options.builder().join("host:1").build());
        commit = 5;
        setConfiguration(5, member(1, "host:1", VotingStatus.VOTER), member(9, "host:9", VotingStatus.JOINING));
        askedWithin(SECOND);
        assertEquals(1, log.count("this replica has joined its group: host:1, host:9"));
    }

    @Test
    void leaderOfAGroupLearnsWhereTheNodeOfASilentMemberHasMoved() {
        leader = 9;
        silent = List.of(1L, 2L);
        nodeAddresses.putAll(Map.of("n1", "moved:1", "n2", "host:2"));
        setConfiguration(
                5,
                member(1, "host:1", VotingStatus.VOTER),
                member(2, "host:2", VotingStatus.VOTER),
                member(9, "host:9", VotingStatus.VOTER));
        registration.start(Options.builder().build());
        askedWithin(2 * SECOND);
        assertEquals("moved:1", peers.lastKnownAddressOf(1));
        assertNull(peers.lastKnownAddressOf(2));
    }
}
