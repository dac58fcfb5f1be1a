package dev.huck.transport.redcon.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import dev.huck.transport.redcon.RawSocketClient;
import dev.huck.transport.redcon.TransportFixture;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the peer authentication handshake by sending its raw messages to a node. */
@Timeout(60)
@Tag("ci")
class PeerHandshakeTest {
    private static final Options.Builder OPTIONS = TransportFixture.options().peerSecret("a secret of nodes");
    private static final byte[] FRAME = {0, 0, 0, 2, 'h', 'i'};
    private static final String UNPROVEN = "-ERR it does not know the peers' secret (--peer-secret)\r\n";

    private static PeerSecret secret;
    private static TransportFixture node;

    @BeforeAll
    static void open() throws IOException {
        secret = Objects.requireNonNull(PeerSecret.of(OPTIONS.build()));
        node = new TransportFixture(OPTIONS, true);
    }

    @AfterAll
    static void close() throws IOException {
        node.close();
    }

    @Test
    void framesAreAcceptedAfterBothProofs() throws Exception {
        PeerHello own = caller(node.transport.address());
        RawSocketClient wire = greet(own);
        byte[] transcript = transcript(own, introduction(wire));
        wire.send(message(List.of(secret.proof(0, HandshakeRole.CONNECTS, transcript))))
                .send(FRAME);
        assertArrayEquals(
                secret.proof(0, HandshakeRole.ACCEPTS, transcript), fields(wire).get(0));
        assertArrayEquals(new byte[] {'h', 'i'}, node.engine.frames.take());
    }

    @Test
    void replayedProofIsRefused() throws Exception {
        PeerHello own = caller(node.transport.address());
        RawSocketClient first = greet(own);
        byte[] proof = message(List.of(secret.proof(0, HandshakeRole.CONNECTS, transcript(own, introduction(first)))));
        first.send(proof);
        fields(first);
        RawSocketClient second = greet(own);
        introduction(second);
        assertEquals(UNPROVEN, second.send(proof).send(FRAME).readToEnd());
        assertTrue(node.engine.frames.isEmpty());
    }

    @Test
    void proofComputedForTheOtherRoleIsRefused() throws Exception {
        PeerHello own = caller(node.transport.address());
        RawSocketClient wire = greet(own);
        byte[] transcript = transcript(own, introduction(wire));
        wire.send(message(List.of(secret.proof(0, HandshakeRole.ACCEPTS, transcript))));
        assertEquals(UNPROVEN, wire.readToEnd());
    }

    @Test
    void frameInsteadOfAProofIsRefused() throws Exception {
        RawSocketClient wire = greet(caller(node.transport.address()));
        introduction(wire);
        assertEquals(
                "-ERR it doesn't speak the protocol of Huck's nodes\r\n",
                wire.send(new byte[] {0, 2, 'h', 'i'}).send(FRAME).readToEnd());
        assertTrue(node.engine.frames.isEmpty());
    }

    @Test
    void peerThatAddressesAnotherNodeIsRefused() throws Exception {
        RawSocketClient wire = greet(PeerHello.of("10.0.0.1:7481", "10.0.0.2:7481", "10.0.0.2:7481"));
        assertEquals("-ERR it wants to reach another node, not " + node.transport.address() + "\r\n", wire.readToEnd());
    }

    @Test
    void peerThatClaimsTheNodesOwnAddressIsRefused() throws Exception {
        String address = node.transport.address();
        assertEquals(
                "-ERR it says that it is this node\r\n",
                greet(PeerHello.of(address, address, address)).readToEnd());
    }

    /** An attacker who listens at a peer's address can't authenticate by reflecting the node's own proof. */
    @Test
    void listenerThatReflectsTheProofGetsNoFrames() throws Exception {
        try (ServerSocket stranger = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            node.transport.send("127.0.0.1:" + stranger.getLocalPort(), Lane.CONTROL, new byte[] {'h', 'i'});
            try (Socket accepted = stranger.accept()) {
                DataInputStream in = new DataInputStream(accepted.getInputStream());
                in.readInt();
                in.readNBytes(in.readUnsignedShort());
                ByteBuf answer = Unpooled.buffer();
                PeerHello.of("127.0.0.1:1", "", "").writeTo(answer);
                accepted.getOutputStream().write(ByteBufUtil.getBytes(answer));
                byte[] proof = in.readNBytes(in.readUnsignedShort());
                accepted.getOutputStream().write(new byte[] {0, (byte) proof.length});
                accepted.getOutputStream().write(proof);
                assertEquals(-1, in.read(), "a byte after the proof");
            }
        }
    }

    private static PeerHello caller(String wanted) {
        return PeerHello.of("10.0.0.1:7481", wanted, "");
    }

    private static RawSocketClient greet(PeerHello own) throws IOException {
        ByteBuf greeting = Unpooled.buffer();
        PeerProtocol.writeGreeting(greeting, PeerProtocol.AUTHENTICATED_VERSION);
        own.writeTo(greeting);
        return node.connect().send(ByteBufUtil.getBytes(greeting));
    }

    private static byte[] message(List<byte[]> fields) {
        ByteBuf message = Unpooled.buffer();
        HandshakeCodec.write(message, fields);
        return ByteBufUtil.getBytes(message);
    }

    private static byte[] transcript(PeerHello caller, PeerHello called) {
        return PeerHello.transcript(caller, called, new EmbeddedChannel(), false);
    }

    private static PeerHello introduction(RawSocketClient wire) throws IOException {
        return Objects.requireNonNull(PeerHello.read(read(wire)));
    }

    private static List<byte[]> fields(RawSocketClient wire) throws IOException {
        return Objects.requireNonNull(HandshakeCodec.read(read(wire), -1));
    }

    private static ByteBuf read(RawSocketClient wire) throws IOException {
        String length = wire.read(2);
        return Unpooled.copiedBuffer(length + wire.read((length.charAt(0) << 8) + length.charAt(1)), ISO_8859_1);
    }
}
