package dev.huck.raft.core.replica.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.RecordedLog;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.TransportMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.TestTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node remembers the sender addresses of all members, and of a limited number of other nodes. */
class PeerMessengerTest {
    private static final int MAX_NON_MEMBERS = 64;

    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    private final List<String> sentTo = new ArrayList<>();
    private final TestTransport transport = new TestTransport((address, frame) -> sentTo.add(address));
    private final NodeMetrics metrics = new NodeMetrics();
    private final PeerMessenger peers =
            new PeerMessenger(1, new DataDirectoryIncarnation(1, 1), "host:1", transport, 1, metrics);

    private void receiveFrom(long store) {
        receiveFrom(store, "host:" + store);
    }

    private void receiveFrom(long store, String address) {
        RaftMessage message = new RaftMessage.RecoveryQuery(store, 1, 1, 1);
        peers.received(
                PeerCodec.encode(new PeerEnvelope(1, 0, 1, address, new DataDirectoryIncarnation(1, 1), 0, message)),
                sender -> {},
                (envelope, taken) -> {});
    }

    /** Sets a configuration whose addresses differ from those that the members send from. */
    private void configure(long index, long... stores) {
        List<Member> members = LongStream.of(stores)
                .mapToObj(store ->
                        new Member(store, "n" + store, "old:" + store, VotingStatus.VOTER, SupportedVersions.CURRENT))
                .toList();
        peers.setConfiguration(new Configuration(index, members, Settings.DEFAULT));
    }

    private List<String> addressesOf(long store) {
        sentTo.clear();
        peers.send(new RaftMessage.RecoveryQuery(1, store, 1, 1));
        return List.copyOf(sentTo);
    }

    @Test
    void addressesOfTheMostRecentlyHeardNonMembersAreKept() {
        LongStream.range(100, 100 + MAX_NON_MEMBERS).forEach(this::receiveFrom);
        receiveFrom(100);
        receiveFrom(200);
        receiveFrom(201);
        assertEquals("host:100", peers.addressOf(100), "it has spoken since");
        assertNull(peers.addressOf(101));
        assertNull(peers.addressOf(102));
        assertEquals("host:103", peers.addressOf(103));
        assertEquals("host:201", peers.addressOf(201));
    }

    @Test
    void memberAddressesAreKeptHoweverManyNonMembersSend() {
        configure(1, 1, 2, 3);
        receiveFrom(2);
        LongStream.range(100, 1000).forEach(this::receiveFrom);
        assertEquals(List.of("old:2", "host:2"), addressesOf(2));
        assertEquals(List.of("host:" + (1000 - MAX_NON_MEMBERS)), addressesOf(1000 - MAX_NON_MEMBERS));
        assertEquals(List.of(), addressesOf(1000 - MAX_NON_MEMBERS - 1));
    }

    @Test
    void forwardingMessageReachesAMemberWhoseConfiguredAddressIsOutdated() {
        configure(1, 1, 2);
        receiveFrom(2);
        peers.send(2, new ForwardingMessage.OpenLink(1, 2, 1, 1));
        assertEquals(List.of("old:2", "host:2"), sentTo);
    }

    @Test
    void removedMemberCountsTowardsTheLimitForNonMembers() {
        configure(1, 1, 2, 3);
        receiveFrom(2);
        LongStream.range(100, 100 + MAX_NON_MEMBERS).forEach(this::receiveFrom);
        configure(2, 1, 3);
        assertEquals(List.of(), addressesOf(2));
        assertEquals("host:100", peers.addressOf(100));
    }

    @Test
    void overlongSenderAddressIsRefused() {
        receiveFrom(2, "h".repeat(300));
        receiveFrom(3, "h".repeat(301));
        assertEquals("h".repeat(300), peers.addressOf(2));
        assertNull(peers.addressOf(3));
        assertEquals(1, metrics.get("received_query"));
    }

    /**
     * The transport uses the sender's address to find the peer, and closes connections whose frames are meant for
     * another node.
     */
    @Test
    void transportLearnsTheSenderAndWhetherAFrameIsForAnotherNode() {
        List<String> senders = new ArrayList<>();
        assertTrue(peers.received(frame(1, 1), senders::add, (envelope, taken) -> {}));
        assertFalse(peers.received(frame(1, 2), senders::add, (envelope, taken) -> {}), "another directory");
        assertFalse(peers.received(frame(2, 1), senders::add, (envelope, taken) -> {}), "another cluster");
        byte[] damaged = frame(1, 1);
        damaged[damaged.length / 2] ^= 1;
        assertFalse(peers.received(damaged, senders::add, (envelope, taken) -> {}), "a damaged frame");
        assertFalse(peers.received(new byte[2], senders::add, (envelope, taken) -> {}), "a frame that is cut off");
        peers.setProtocolMax(0);
        assertTrue(peers.received(frame(1, 1), senders::add, (envelope, taken) -> {}), "a newer version");
        assertEquals(List.of("host:7"), senders);
    }

    @Test
    void movedNodeDropsAFrameForAnotherMemberButKeepsTheLink() {
        configure(1, 1, 2);
        List<PeerEnvelope> delivered = new ArrayList<>();
        assertTrue(peers.received(frame(1, 2), sender -> {}, (envelope, taken) -> delivered.add(envelope)));
        assertEquals(List.of(), delivered);
        assertFalse(peers.received(frame(2, 2), sender -> {}, (envelope, taken) -> {}), "another cluster");

        Member updated = new Member(1, "n1", "host:1", VotingStatus.VOTER, SupportedVersions.CURRENT);
        peers.setConfiguration(new Configuration(2, List.of(updated), Settings.DEFAULT));
        assertFalse(peers.received(frame(1, 2), sender -> {}, (envelope, taken) -> {}));
    }

    private static byte[] frame(long cluster, long receiver) {
        RaftMessage message = new RaftMessage.RecoveryQuery(7, receiver, 1, 1);
        return PeerCodec.encode(
                new PeerEnvelope(cluster, 0, receiver, "host:7", new DataDirectoryIncarnation(1, 1), 0, message));
    }

    @Test
    void replyOfATransportDoesNotShareItsLaneWithHeartbeatsOrEntries() {
        peers.send("host:2", 0, new TransportMessage.TransportReply(1, "id=1"));
        assertEquals(Lane.SNAPSHOT, transport.lastLane());
    }

    /** Only a frame for a particular store of another cluster shows that this node's address is a member's there. */
    @ParameterizedTest
    @CsvSource({"2, 2, true", "2, 0, false", "0, 2, false", "1, 2, false"})
    void frameForAMemberOfAnotherClusterIsReported(long cluster, long receiver, boolean isReported) {
        List<String> reported = new ArrayList<>();
        peers.onForeignClusterMessage(reported::add);
        peers.received(frame(cluster, receiver), sender -> {}, (envelope, taken) -> fail("delivered"));
        assertEquals(isReported ? List.of("host:7") : List.of(), reported);
    }

    private boolean receiveForGroup(long group, String sender) {
        RaftMessage message = new RaftMessage.RecoveryQuery(7, 1, 1, 1);
        return peers.received(
                PeerCodec.encode(new PeerEnvelope(1, group, 1, sender, new DataDirectoryIncarnation(1, 1), 0, message)),
                address -> {},
                (envelope, taken) -> fail("delivered"));
    }

    @Test
    void frameForAnotherGroupIsDroppedAndLoggedOnceButKeepsTheLink() {
        assertTrue(receiveForGroup(5, "host:7"));
        assertTrue(receiveForGroup(5, "host:7"));
        assertEquals(1, log.count("refused from host:7: group 5, which does not exist here"));
    }

    @Test
    void refusalsOfAtMostAThousandSendersAreLogged() {
        for (int port = 1; port <= 1_001; port++) {
            receiveForGroup(5, "host:" + port);
        }
        assertEquals(1_000, log.count("refused from"));
    }
}
