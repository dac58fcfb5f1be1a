package dev.huck.transport.redcon.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.transport.redcon.tls.Tls;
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
 * @param wanted the advertised address of the node that the sender wants to reach; empty on the accepting side
 * @param place the socket address that the sender is connected to, which the other side compares with its own; empty on
 *     the accepting side
 */
record Introduction(byte[] nonce, String self, String wanted, String place) {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE = 32;
    private static final int FIELDS = 4;

    static Introduction of(String self, String wanted, String place) {
        byte[] nonce = new byte[NONCE];
        RANDOM.nextBytes(nonce);
        return new Introduction(nonce, self, wanted, place);
    }

    private List<byte[]> fields() {
        return List.of(nonce, self.getBytes(UTF_8), wanted.getBytes(UTF_8), place.getBytes(UTF_8));
    }

    void writeTo(ByteBuf out) {
        Fields.write(out, fields());
    }

    /**
     * Reads a hello message.
     *
     * @return null if the message is incomplete
     * @throws IllegalArgumentException if the bytes are not a valid hello message
     */
    static @Nullable Introduction read(ByteBuf in) {
        List<byte[]> fields = Fields.read(in, FIELDS);
        if (fields == null) {
            return null;
        }
        if (fields.get(0).length != NONCE) {
            throw new IllegalArgumentException("a nonce of " + fields.get(0).length + " bytes");
        }
        return new Introduction(fields.get(0), text(fields, 1), text(fields, 2), text(fields, 3));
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
    static byte[] said(Introduction caller, Introduction called, Channel channel, boolean accepted) {
        ByteBuf all = Unpooled.buffer();
        caller.writeTo(all);
        called.writeTo(all);
        Fields.write(all, List.of(Tls.fingerprint(channel, accepted)));
        return ByteBufUtil.getBytes(all);
    }
}
