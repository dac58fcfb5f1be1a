package dev.huck.engine.ratis;

import dev.huck.raft.api.internal.HostPort;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * What all members know of a member. It is its id in Ratis, as Ratis's configuration has no other place for it.
 *
 * @param store random id of its directory, so that a node that has lost its disk is another member
 * @param address host:port at which clients reach it
 * @param id the node's id
 */
record MemberName(long store, String address, String id) {
    /** As between the ports of a Redis server and its cluster bus. */
    private static final int APART = 10_000;

    /** From here on, Linux takes ports for outgoing connections. */
    private static final int TEMPORARY = 32_768;

    static MemberName of(RaftPeerId peer) {
        return parse(peer.toString());
    }

    static MemberName of(RaftPeerProto peer) {
        return parse(peer.getId().toStringUtf8());
    }

    static MemberName parse(String text) {
        String[] parts = text.split("@");
        return new MemberName(
                Long.parseUnsignedLong(parts[0], 16),
                URLDecoder.decode(parts[1], StandardCharsets.UTF_8),
                URLDecoder.decode(parts[2], StandardCharsets.UTF_8));
    }

    /** Ratis also uses it as a name in JMX, where a colon is not allowed. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%016x@%s@%s",
                store,
                URLEncoder.encode(address, StandardCharsets.UTF_8),
                URLEncoder.encode(id, StandardCharsets.UTF_8));
    }

    RaftPeerId peerId() {
        return RaftPeerId.valueOf(toString());
    }

    RaftPeer peer(boolean learner) {
        return RaftPeer.newBuilder()
                .setId(peerId())
                .setAddress(ratisAddress(address))
                .setStartupRole(learner ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .build();
    }

    /** Where Ratis listens if clients reach the node at an address. */
    static String ratisAddress(String address) {
        HostPort at = HostPort.parse(address)
                .orElseThrow(() -> new IllegalArgumentException("'" + address + "' is not host:port"));
        return new HostPort(at.host(), ratisPort(at.port())).toString();
    }

    static int ratisPort(int port) {
        return port + APART < TEMPORARY ? port + APART : port - APART;
    }
}
