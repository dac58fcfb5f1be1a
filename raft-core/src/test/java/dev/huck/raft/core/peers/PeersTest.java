package dev.huck.raft.core.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Configuration.Settings;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.cluster.Member.Versions;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.TestTransport;
import dev.huck.raft.core.wire.Envelope;
import dev.huck.raft.core.wire.PeerCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A node remembers the sender addresses of all members, and of a limited number of other nodes. */
class PeersTest {
    private static final int OTHERS = 64;

    private final List<String> sentTo = new ArrayList<>();
    private final Metrics metrics = new Metrics();
    private final Peers peers = new Peers(
            1, new Incarnation(1, 1), "host:1", new TestTransport((address, frame) -> sentTo.add(address)), 1, metrics);

    private void heard(long store) {
        heard(store, "host:" + store);
    }

    private void heard(long store, String address) {
        Message message = new Message.Query(store, 1, 1, 1);
        peers.received(
                PeerCodec.encode(new Envelope(1, 0, 1, address, new Incarnation(1, 1), 0, message)),
                sender -> {},
                (envelope, taken) -> {});
    }

    /** Sets a configuration whose addresses differ from those that the members send from. */
    private void configure(long index, long... stores) {
        List<Member> members = LongStream.of(stores)
                .mapToObj(store -> new Member(store, "n" + store, "old:" + store, Part.VOTER, Versions.CURRENT))
                .toList();
        peers.configuration(new Configuration(index, members, Settings.DEFAULT));
    }

    private List<String> addressesOf(long store) {
        sentTo.clear();
        peers.send(new Message.Query(1, store, 1, 1));
        return List.copyOf(sentTo);
    }

    @Test
    void ofStoresThatAreNoMembersTheLastOnesToSpeakAreRemembered() {
        LongStream.range(100, 100 + OTHERS).forEach(this::heard);
        heard(100);
        heard(200);
        heard(201);
        assertEquals("host:100", peers.addressOf(100), "it has spoken since");
        assertNull(peers.addressOf(101));
        assertNull(peers.addressOf(102));
        assertEquals("host:103", peers.addressOf(103));
        assertEquals("host:201", peers.addressOf(201));
    }

    @Test
    void membersAreRememberedHoweverManyOthersSpeak() {
        configure(1, 1, 2, 3);
        heard(2);
        LongStream.range(100, 1000).forEach(this::heard);
        assertEquals(List.of("old:2", "host:2"), addressesOf(2));
        assertEquals(List.of("host:" + (1000 - OTHERS)), addressesOf(1000 - OTHERS));
        assertEquals(List.of(), addressesOf(1000 - OTHERS - 1));
    }

    @Test
    void whoIsNoMemberAnyMoreIsOneOfTheOthers() {
        configure(1, 1, 2, 3);
        heard(2);
        LongStream.range(100, 100 + OTHERS).forEach(this::heard);
        configure(2, 1, 3);
        assertEquals(List.of(), addressesOf(2));
        assertEquals("host:100", peers.addressOf(100));
    }

    @Test
    void anAddressThatIsLongerThanAnyIsRefused() {
        heard(2, "h".repeat(300));
        heard(3, "h".repeat(301));
        assertEquals("h".repeat(300), peers.addressOf(2));
        assertNull(peers.addressOf(3));
        assertEquals(1, metrics.get("received_query"));
    }

    /**
     * The transport uses the sender's address to find the peer, and closes connections whose frames are meant for
     * another node.
     */
    @Test
    void theTransportIsToldWhoSpeaksAndWhoLooksForAnotherNode() {
        List<String> speak = new ArrayList<>();
        assertTrue(peers.received(frame(1, 1), speak::add, (envelope, taken) -> {}));
        assertFalse(peers.received(frame(1, 2), speak::add, (envelope, taken) -> {}), "another directory");
        assertFalse(peers.received(frame(2, 1), speak::add, (envelope, taken) -> {}), "another cluster");
        assertTrue(peers.received(new byte[9], speak::add, (envelope, taken) -> {}), "the receiver of an invalid frame is unknown");
        assertEquals(List.of("host:7"), speak);
    }

    private static byte[] frame(long cluster, long receiver) {
        Message message = new Message.Query(7, receiver, 1, 1);
        return PeerCodec.encode(new Envelope(cluster, 0, receiver, "host:7", new Incarnation(1, 1), 0, message));
    }
}
