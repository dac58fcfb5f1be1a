package dev.huck.transport.redcon.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** Inspects the first bytes of a connection for a TLS ClientHello. */
public final class Hello {
    /** The type of a TLS record with a handshake message. No text starts with this byte. */
    private static final int HANDSHAKE = 0x16;

    private static final int HEADER = 5;
    private static final int LONGEST = 1 << 14;

    /** The application protocol name (ALPN) with which nodes identify their connections. */
    static final String PEER = "huck-peer";

    /** The ALPN name as the ClientHello encodes it, with a length prefix. */
    private static final ByteBuf OFFER = Unpooled.unreleasableBuffer(
            Unpooled.wrappedBuffer(new byte[] {(byte) PEER.length()}, PEER.getBytes(StandardCharsets.US_ASCII))
                    .asReadOnly());

    private Hello() {}

    /** Whether the bytes begin with a TLS handshake record. */
    public static boolean begins(ByteBuf in) {
        return in.getByte(in.readerIndex()) == HANDSHAKE;
    }

    /** Whether the first TLS record has fully arrived, or announces an invalid length. */
    public static boolean isWhole(ByteBuf in) {
        if (in.readableBytes() < HEADER) {
            return false;
        }
        int length = in.getUnsignedShort(in.readerIndex() + HEADER - 2);
        return length > LONGEST || in.readableBytes() >= HEADER + length;
    }

    /**
     * Whether the ClientHello claims to come from a node. Anybody can claim that; the claim only selects the thread
     * that runs the handshake.
     */
    public static boolean isPeers(ByteBuf in) {
        return ByteBufUtil.indexOf(OFFER.duplicate(), in) >= 0;
    }
}
