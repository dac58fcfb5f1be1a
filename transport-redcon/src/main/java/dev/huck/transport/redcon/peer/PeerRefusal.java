package dev.huck.transport.redcon.peer;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** Parses the RESP error line with which a node refuses a peer's connection. */
final class PeerRefusal {
    private static final int MAX_LINE_BYTES = 300;

    private PeerRefusal() {}

    static boolean begins(ByteBuf in) {
        return in.isReadable() && in.getByte(in.readerIndex()) == '-';
    }

    static boolean isComplete(ByteBuf in) {
        return in.bytesBefore((byte) '\n') >= 0 || in.readableBytes() >= MAX_LINE_BYTES;
    }

    /**
     * Reads the error line and formats it as the end of a log message. Unprintable characters are replaced, because the
     * sender is not authenticated.
     */
    static String read(ByteBuf in) {
        int end = in.bytesBefore((byte) '\n');
        int length = Math.min(MAX_LINE_BYTES, end < 0 ? in.readableBytes() : end);
        String line = in.toString(in.readerIndex() + 1, Math.max(0, length - 1), StandardCharsets.US_ASCII);
        in.skipBytes(in.readableBytes());
        return "it answers '" + line.strip().replaceAll("[^ -~]", "?") + "'";
    }
}
