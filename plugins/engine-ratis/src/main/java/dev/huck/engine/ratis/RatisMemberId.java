package dev.huck.engine.ratis;

import dev.huck.common.HostPort;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A member's store id, client address and node id. All three are encoded in the Ratis peer id, because Ratis's
 * configuration has no other field for them.
 *
 * @param store the random id of the member's data directory, so that a node that has lost its disk counts as a
 *     different member
 * @param address the host:port at which clients reach the member
 * @param id the node's id
 */
record RatisMemberId(long store, String address, String id) {
    /**
     * The distance between the client port and Ratis's port; the same as between a Redis server's port and its cluster
     * bus.
     */
    private static final int PORT_OFFSET = 10_000;

    /** The first port that Linux assigns to outgoing connections. */
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    static RatisMemberId of(RaftPeerId peer) {
        return parse(peer.toString());
    }

    static RatisMemberId of(RaftPeerProto peer) {
        return parse(peer.getId().toStringUtf8());
    }

    static RatisMemberId parse(String text) {
        String[] parts = text.split("@");
        return new RatisMemberId(
                Long.parseUnsignedLong(parts[0], 16),
                URLDecoder.decode(parts[1], StandardCharsets.UTF_8),
                URLDecoder.decode(parts[2], StandardCharsets.UTF_8));
    }

    /**
     * Returns the Ratis peer id. It is URL-encoded, because Ratis also uses it as a JMX name, which may not contain a
     * colon.
     */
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

    /** Returns the address at which Ratis listens on the node with the given client address. */
    static String ratisAddress(String address) {
        HostPort at = HostPort.parse(address)
                .orElseThrow(() -> new IllegalArgumentException("'" + address + "' is not host:port"));
        return new HostPort(at.host(), ratisPort(at.port())).toString();
    }

    static int ratisPort(int port) {
        return port + PORT_OFFSET < FIRST_EPHEMERAL_PORT ? port + PORT_OFFSET : port - PORT_OFFSET;
    }
}
