package dev.huck.raft.core.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.Admission.Confirm;
import dev.huck.raft.core.message.Admission.JoinReply;
import dev.huck.raft.core.message.Admission.JoinRequest;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.TestTransport;
import dev.huck.raft.core.watch.View;
import dev.huck.raft.core.wire.FrameException;
import dev.huck.raft.core.wire.PeerCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the join requests and address announcements that a node sends for itself. */
class OwnPlaceTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Shell shell;
    private final List<JoinRequest> asked = new ArrayList<>();
    private final Set<String> askedAt = new TreeSet<>();
    private final Peers peers =
            new Peers(9, new Incarnation(1, 1), "host:9", new TestTransport(this::sent), 1, new Metrics());
    private Configuration configuration = Configuration.EMPTY;
    private long commit;
    private long leader = 1;
    private boolean removed;
    private List<Long> silent = List.of();
    private @Nullable Throwable ended;
    private final OwnPlace place;

    OwnPlaceTest() throws IOException {
        shell = new Shell();
        Member self = member(9, "host:9", Part.JOINING);
        place = new OwnPlace(shell.environment, shell.stage, peers, self, this::view, change -> {}, e -> ended = e);
    }

    private final List<String> addresses = new ArrayList<>();

    private void sent(String address, byte[] frame) {
        addresses.add(address);
        try {
            asked.add((JoinRequest) PeerCodec.decode(frame).message());
            askedAt.add(address);
        } catch (FrameException e) {
            throw new AssertionError(e);
        }
    }

    private static Member member(long id, String address, Part voting) {
        return new Member(id, "n" + id, address, voting, Member.Versions.CURRENT);
    }

    private View view() {
        return new View(
                Role.LEARNER,
                4,
                leader,
                new LogPosition(configuration.index(), 4),
                commit,
                LogPosition.START,
                configuration,
                0,
                List.of(),
                Loss.NONE,
                false,
                removed,
                silent,
                0);
    }

    private void inForce(long index, Member... members) {
        configuration = new Configuration(index, List.of(members), Configuration.Settings.DEFAULT);
        peers.configuration(configuration);
        place.configurationChanged(configuration);
    }

    private List<JoinRequest> askedWithin(long nanos) {
        asked.clear();
        shell.stage.pass(nanos);
        return List.copyOf(asked);
    }

    @Test
    void itAsksToJoinUntilAConfigurationThatNamesItIsCommitted() {
        place.start(Options.builder().join("host:1").build());
        Member first = member(1, "host:1", Part.VOTER);
        inForce(5, first, member(9, "host:9", Part.JOINING));
        assertFalse(askedWithin(5 * SECOND).isEmpty(), "the leader may be gone, and this configuration with it");
        commit = 5;
        askedWithin(3 * SECOND);
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    @Test
    void itStandsByItsRequestUntilItIsAMember() {
        LogPosition basis = new LogPosition(4, 4);
        place.start(Options.builder().join("host:1").readmit(true).build());
        asked.clear();
        place.confirm(new Confirm(8, basis), "host:1");
        assertEquals(List.of(), asked, "another node was here before");
        place.confirm(new Confirm(9, basis), "host:1");
        assertEquals(List.of(new JoinRequest(member(9, "host:9", Part.JOINING), false, true, basis)), asked);
        commit = 5;
        inForce(5, member(1, "host:1", Part.VOTER), member(9, "host:9", Part.JOINING));
        askedWithin(3 * SECOND);
        inForce(6, member(1, "host:1", Part.VOTER));
        asked.clear();
        place.confirm(new Confirm(9, basis), "host:1");
        assertEquals(List.of(), asked, "an operator has removed it");
    }

    @Test
    void aNodeThatIsRemovedRightAfterItWasAddedDoesNotAskAgain() {
        place.start(Options.builder().join("host:1").build());
        assertEquals(1, askedWithin(SECOND / 10).size());
        inForce(5, member(1, "host:1", Part.VOTER), member(9, "host:9", Part.JOINING));
        commit = 5;
        place.replied(new JoinReply(9, true, "host:1"));
        inForce(6, member(1, "host:1", Part.VOTER));
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    @Test
    void aMemberThatHasMovedSaysSoAndDoesNotAskToJoin() {
        inForce(5, member(1, "host:1", Part.VOTER), member(9, "elsewhere:9", Part.LEARNER));
        assertEquals(List.of(new JoinRequest(member(9, "host:9", Part.VOTER), false, false)), askedWithin(SECOND / 10));
    }

    /** The other members may have moved too, so trying them in turn can take long. */
    @Test
    void aMemberThatHasMovedTellsTheLeaderIfItKnowsOneAndOtherwiseEachMemberInTurn() {
        leader = 2;
        inForce(5, member(1, "host:1", Part.VOTER), member(2, "host:2", Part.VOTER), member(9, "gone:9", Part.VOTER));
        assertEquals(Set.of("host:2"), askedInThreeTurns());
        leader = 0;
        assertEquals(Set.of("host:1", "host:2"), askedInThreeTurns());
    }

    @Test
    void aMemberThatNoLeaderFindsAlsoSpeaksToTheAddressThatItWasTold() {
        leader = 0; // All members have moved at once, so no address in the configuration is correct.
        inForce(5, member(1, "gone:1", Part.VOTER), member(9, "gone:9", Part.VOTER));
        place.start(Options.builder().join("host:1").build());
        askedWithin(5 * SECOND);
        assertEquals(Set.of("gone:1", "host:1"), askedAt);
    }

    @Test
    void aMemberThatIsWhereItShouldBeSpeaksWhenNoLeaderFindsItAndThenNoMore() {
        inForce(5, member(1, "host:1", Part.VOTER), member(9, "host:9", Part.VOTER));
        place.start(Options.builder().build());
        assertEquals(List.of(), askedWithin(10 * SECOND));
        leader = 0; // The entry with this node's address may exist only in its own log.
        assertFalse(askedWithin(5 * SECOND).isEmpty());
        leader = 1;
        askedWithin(3 * SECOND);
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    /** A node that was restarted at another address while joining may not yet have the log entry that lists it. */
    @Test
    void aNodeThatItsLogDoesNotNameYetSaysWhereItIsAndARemovedOneDoesNot() {
        leader = 0;
        inForce(5, member(1, "host:1", Part.VOTER));
        commit = 5;
        place.start(Options.builder().build());
        assertEquals(Part.VOTER, askedWithin(5 * SECOND).get(0).member().part(), "an announcement, not a request to rejoin");
        removed = true;
        askedWithin(3 * SECOND);
        assertEquals(List.of(), askedWithin(10 * SECOND));
    }

    private final JoinReply refusal = new JoinReply(9, false, "ERR start it with the build that the others run");

    @Test
    void aNodeThatWasAddedIsNotEndedByALateRefusal() {
        leader = 0;
        place.start(Options.builder().join("host:1").build());
        place.replied(new JoinReply(9, true, "host:1"));
        refuseTwice();
        assertNull(ended);
    }

    @Test
    void aNodeThatHearsALeaderIsNotEndedByALateRefusal() {
        place.start(Options.builder().join("host:1").build());
        refuseTwice();
        assertNull(ended);
    }

    private void refuseTwice() {
        place.replied(refusal);
        askedWithin(SECOND);
        place.replied(refusal);
    }

    /** All members may have moved at once, and share only the same join address. */
    @Test
    void aLeaderCallsSilentMembersAtTheAddressThatItWasTold() {
        inForce(5, member(9, "host:9", Part.VOTER), member(1, "host:1", Part.VOTER));
        leader = 9;
        place.start(Options.builder().join("host:2").build());
        assertEquals(List.of(), askedWithin(5 * SECOND));
        silent = List.of(1L);
        assertFalse(askedWithin(5 * SECOND).isEmpty());
        assertEquals(Set.of("host:2"), askedAt);
    }

    /** Nodes that started late may know only other nodes that are waiting too. */
    @Test
    void aMemberOfAFormedClusterCallsThoseThatCameTooLateForThat() {
        inForce(5, member(9, "host:9", Part.VOTER), member(1, "host:1", Part.VOTER));
        place.start(Options.builder().join("host:9,host:1,host:2").expect(2).build());
        assertEquals(Set.of("host:2"), askedInThreeTurns());
        inForce(6, member(9, "host:9", Part.VOTER), member(1, "host:1", Part.VOTER), member(2, "host:2", Part.JOINING));
        assertEquals(Set.of(), askedInThreeTurns());
    }

    private Set<String> askedInThreeTurns() {
        askedAt.clear();
        for (int turn = 0; turn < 3; turn++) {
            askedWithin(2 * SECOND);
        }
        return askedAt;
    }

    /** The node may have been added again, although its log does not show that yet. */
    @Test
    void aRemovedNodeThatIsToldWhereTheClusterIsAnnouncesItself() {
        inForce(5, member(1, "host:1", Part.VOTER));
        commit = 5;
        removed = true;
        leader = 0;
        place.start(Options.builder().join("host:2").build());
        assertEquals(Part.VOTER, askedWithin(5 * SECOND).get(0).member().part(), "an announcement, not a request to rejoin");
        assertTrue(askedAt.contains("host:2"), askedAt::toString);
    }

    @Test
    void aRefusalOfAnEarlierStartThatComesLateDoesNotEndTheNode() {
        leader = 0;
        place.start(Options.builder().join("host:1").build());
        place.replied(refusal);
        place.replied(refusal);
        assertNull(ended);
        assertFalse(askedWithin(SECOND).isEmpty());
        place.replied(refusal);
        assertNotNull(ended);
        assertTrue(String.valueOf(ended.getMessage()).contains("refused this node"), ended::toString);
    }

    /** Any of the listed nodes may be down, or may itself be looking for the cluster. */
    @Test
    void everyMemberThatItWasToldIsAskedInTurn() {
        place.start(Options.builder().join("host:1, host:2").build());
        askedWithin(SECOND / 10);
        askedWithin(SECOND);
        askedWithin(SECOND);
        assertEquals(List.of("host:1", "host:2", "host:1"), addresses.subList(0, 3));
    }
}
