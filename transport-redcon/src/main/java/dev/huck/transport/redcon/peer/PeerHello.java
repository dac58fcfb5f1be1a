package dev.huck.transport.redcon.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.transport.redcon.tls.TlsManager;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.security.SecureRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first handshake message of each node, which identifies the node before either side proves knowledge of the
 * secret.
 *
 * @param nonce random bytes, so that a proof can't be replayed
 * @param self the sender's advertised address
 * @param target the advertised address of the node that the sender wants to reach; empty on the accepting side
 * @param connectedAddress the socket address that the sender is connected to, which the other side compares with its own; empty on
 *     the accepting side
 */
record PeerHello(byte[] nonce, String self, String target, String connectedAddress) {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BYTES = 32;
    private static final int FIELD_COUNT = 4;

    static PeerHello of(String self, String target, String connectedAddress) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return new PeerHello(nonce, self, target, connectedAddress);
    }

    private List<byte[]> fields() {
        return List.of(nonce, self.getBytes(UTF_8), target.getBytes(UTF_8), connectedAddress.getBytes(UTF_8));
    }

    void writeTo(ByteBuf out) {
        HandshakeCodec.write(out, fields());
    }

    /**
     * Reads a hello message.
     *
     * @return null if the message is incomplete
     * @throws IllegalArgumentException if the bytes are not a valid hello message
     */
    static @Nullable PeerHello read(ByteBuf in) {
        List<byte[]> fields = HandshakeCodec.read(in, FIELD_COUNT);
        if (fields == null) {
            return null;
        }
        if (fields.get(0).length != NONCE_BYTES) {
            throw new IllegalArgumentException("a nonce of " + fields.get(0).length + " bytes");
        }
        return new PeerHello(fields.get(0), text(fields, 1), text(fields, 2), text(fields, 3));
    }

    private static String text(List<byte[]> fields, int index) {
        return new String(fields.get(index), UTF_8);
    }

    /**
     * Returns the handshake transcript that a proof covers: both hello messages, and the fingerprint of the accepting
     * side's certificate.
     *
     * @param accepted whether this is the accepting side
     */
    static byte[] transcript(PeerHello caller, PeerHello called, Channel channel, boolean accepted) {
        ByteBuf all = Unpooled.buffer();
        caller.writeTo(all);
        called.writeTo(all);
        HandshakeCodec.write(all, List.of(TlsManager.fingerprint(channel, accepted)));
        return ByteBufUtil.getBytes(all);
    }
}
