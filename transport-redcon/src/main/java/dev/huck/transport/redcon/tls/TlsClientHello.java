package dev.huck.transport.redcon.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** Inspects the first bytes of a connection for a TLS ClientHello. */
public final class TlsClientHello {
    /** The type of a TLS record with a handshake message. No text starts with this byte. */
    private static final int HANDSHAKE_RECORD_TYPE = 0x16;

    private static final int RECORD_HEADER_BYTES = 5;
    private static final int MAX_RECORD_BYTES = 1 << 14;

    /** The application protocol name (ALPN) with which nodes identify their connections. */
    static final String PEER_ALPN = "huck-peer";

    /** The ALPN name as the ClientHello encodes it, with a length prefix. */
    private static final ByteBuf PEER_ALPN_BYTES = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(
                    new byte[] {(byte) PEER_ALPN.length()}, PEER_ALPN.getBytes(StandardCharsets.US_ASCII))
            .asReadOnly());

    private TlsClientHello() {}

    /** Whether the bytes begin with a TLS handshake record. */
    public static boolean isTlsHandshake(ByteBuf in) {
        return in.getByte(in.readerIndex()) == HANDSHAKE_RECORD_TYPE;
    }

    /** Whether the first TLS record has fully arrived, or announces an invalid length. */
    public static boolean isComplete(ByteBuf in) {
        if (in.readableBytes() < RECORD_HEADER_BYTES) {
            return false;
        }
        int length = in.getUnsignedShort(in.readerIndex() + RECORD_HEADER_BYTES - 2);
        return length > MAX_RECORD_BYTES || in.readableBytes() >= RECORD_HEADER_BYTES + length;
    }

    /**
     * Whether the ClientHello claims to come from a node. Anybody can claim that; the claim only selects the thread
     * that runs the handshake.
     */
    public static boolean offersPeerProtocol(ByteBuf in) {
        return ByteBufUtil.indexOf(PEER_ALPN_BYTES.duplicate(), in) >= 0;
    }
}
