package dev.huck.raft.core.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.Admission.Confirm;
import dev.huck.raft.core.message.Admission.JoinReply;
import dev.huck.raft.core.message.Admission.JoinRequest;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.PeerMessage;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.StepStage;
import dev.huck.raft.core.testing.TestTransport;
import dev.huck.raft.core.watch.View;
import dev.huck.raft.core.wire.FrameException;
import dev.huck.raft.core.wire.PeerCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a member handles join requests and address announcements. */
class AdmissionsTest {
    /** The last message sent to each address. */
    private final Map<String, PeerMessage> sent = new LinkedHashMap<>();

    private final List<Event> proposed = new ArrayList<>();
    private final Peers peers =
            new Peers(1, new Incarnation(1, 1), "host:1", new TestTransport(this::sent), 1, new Metrics());
    private final Configuration two =
            new Configuration(1, List.of(member(1), member(2)), Configuration.Settings.DEFAULT);
    private final Admissions admissions =
            new Admissions(new StepStage(), peers, member(1), this.proposed::add, turn -> {}, store -> false);

    private void sent(String address, byte[] frame) {
        try {
            sent.put(address, PeerCodec.decode(frame).message());
        } catch (FrameException e) {
            throw new AssertionError(e);
        }
    }

    private static Member member(long id) {
        return new Member(id, "n" + id, "host:" + id, Member.Part.VOTER, Member.Versions.CURRENT);
    }

    private View follows(long leader) {
        return follows(leader, two);
    }

    private View follows(long leader, Configuration configuration) {
        peers.configuration(configuration);
        LogPosition last = new LogPosition(1, 1);
        return new View(
                Role.FOLLOWER,
                4,
                leader,
                last,
                1,
                LogPosition.START,
                configuration,
                0,
                List.of(),
                Loss.NONE,
                false,
                false,
                List.of(),
                0);
    }

    @Test
    void aMemberThatWasRemovedDoesNotComeBackBySayingWhereItIs() {
        admissions.requested(new JoinRequest(member(9), true, false), 1, follows(1));
        assertEquals(List.of(), proposed);
        JoinReply reply = (JoinReply) sent.get("host:9");
        assertTrue(!reply.accepted() && reply.message().contains("it was removed"), reply.message());
        // The node was restarted with an empty directory or invited, so it sends a real join request.
        admissions.requested(new JoinRequest(joining(9), true, false, new LogPosition(1, 4)), 1, follows(1));
        assertEquals(1, proposed.size());
    }

    private static Member joining(long id) {
        return member(id).as(Member.Part.JOINING);
    }

    /** Covers four requests: to join, to replace a member, to join as a learner, and to change an address. */
    @Test
    void aRequestThatAChangeHasOvertakenIsCarriedOutOnlyIfItStillHolds() {
        Member another = new Member(9, "n2", "host:9", Member.Part.JOINING, Member.Versions.CURRENT);
        Configuration later = new Configuration(7, two.members(), Configuration.Settings.DEFAULT);
        for (JoinRequest request : List.of(
                new JoinRequest(joining(9), false, false),
                new JoinRequest(another, false, true),
                new JoinRequest(member(9).as(Member.Part.LEARNER), false, false),
                new JoinRequest(member(2).at("host:9", Member.Versions.CURRENT), false, false))) {
            long store = request.member().storeId();
            for (LogPosition before : List.of(LogPosition.START, new LogPosition(1, 4), new LogPosition(7, 3))) {
                sent.clear();
                admissions.requested(
                        new JoinRequest(request.member(), false, request.readmit(), before), 1, follows(1, later));
                assertEquals(Map.of("host:9", new Confirm(store, new LogPosition(7, 4))), sent);
                assertEquals(List.of(), proposed);
            }
            admissions.requested(
                    new JoinRequest(request.member(), false, request.readmit(), new LogPosition(7, 4)),
                    1,
                    follows(1, later));
            assertEquals(1, proposed.size(), request::toString);
            proposed.clear();
        }
    }

    @Test
    void aNodeOfTheFirstReleaseIsNotAskedWhatItDoesNotUnderstand() {
        Member old = joining(9).at("host:9", new Member.Versions(1, 2, 1, 1));
        admissions.requested(new JoinRequest(old, false, false), 0, follows(1));
        assertEquals(1, proposed.size());
    }

    @Test
    void aRemovalThatWaitsForNewNodesSparesWhoHasTakenTheMembersPlace() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        admissions.change(
                MembershipChange.builder().remove("n2").addVoter("host:9").build(), follows(1), 1000, ended);
        Member another = new Member(22, "n2", "host:2", Member.Part.VOTER, Member.Versions.CURRENT);
        Configuration later = new Configuration(7, List.of(member(1), another), Configuration.Settings.DEFAULT);
        admissions.requested(new JoinRequest(joining(9), false, false, new LogPosition(7, 4)), 0, follows(1, later));
        assertEquals(List.of(), proposed);
        assertTrue(ended.isCompletedExceptionally());
    }

    @Test
    void aRequestIsPassedOnToTheLeaderOnceAndNeverInACircle() {
        Member newcomer = member(9);
        admissions.requested(new JoinRequest(newcomer, false, false), 0, follows(2));
        assertEquals(Map.of("host:2", new JoinRequest(newcomer, true, false)), sent);
        sent.clear();
        // A node that believes this node to be the leader has forwarded the request.
        admissions.requested(new JoinRequest(newcomer, true, false), 0, follows(2));
        assertEquals(Map.of("host:9", new JoinReply(9, false, "CLUSTERDOWN no leader is known at the moment")), sent);
    }

    /** All nodes have moved at once, and know the new address of only one node, which has lost its log. */
    @Test
    void aNodeThatLostItsLogTellsThoseThatSpeakToItOfEachOther() {
        View lost = follows(0, Configuration.EMPTY);
        admissions.requested(new JoinRequest(member(2), false, false), 1, lost);
        sent.clear();
        admissions.requested(new JoinRequest(member(3), false, false), 1, lost);
        assertEquals(new JoinRequest(member(3), true, false), sent.get("host:2"));
        sent.clear();
        admissions.requested(new JoinRequest(member(2), false, false), 1, lost);
        assertEquals(new JoinRequest(member(2), true, false), sent.get("host:3"));
    }

    @Test
    void whoHasNoLeaderTellsTheOthersWhereAMemberIsAndSpeaksToItThere() {
        Configuration three =
                new Configuration(1, List.of(member(1), member(2), member(3)), Configuration.Settings.DEFAULT);
        View alone = follows(0, three);
        Member moved = member(2).at("elsewhere:2", Member.Versions.CURRENT);
        admissions.requested(new JoinRequest(moved, false, false), 1, alone);
        assertEquals(new JoinRequest(moved, true, false), sent.get("host:3"));
        sent.clear();
        peers.send(new Message.PreVote(1, 2, 5, new LogPosition(1, 1)));
        assertEquals(Set.of("host:2", "elsewhere:2"), sent.keySet());
        sent.clear();
        admissions.requested(new JoinRequest(moved, true, false), 1, alone);
        assertEquals(Set.of("elsewhere:2"), sent.keySet(), "what was passed on goes no further");
    }
}
