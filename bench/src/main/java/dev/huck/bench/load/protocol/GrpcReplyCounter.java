package dev.huck.bench.load.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Counts gRPC's replies on an HTTP/2 connection by the frames that end their streams. */
final class GrpcReplyCounter implements ProtocolReplyCounter {
    private static final int RST_STREAM = 3;
    private static final int GOAWAY = 7;

    private final ErrorReplyCounter errors;
    /** The current frame's header and the first byte of its payload. */
    private final byte[] frameStart = new byte[EtcdPutProtocol.FRAME_HEADER_BYTES + 1];

    private int read;
    /** The number of unread bytes of the current frame. */
    private int remainingFrameBytes;
    /** Whether the current frame ends a reply. */
    private boolean endsReply;

    GrpcReplyCounter(ErrorReplyCounter errors) {
        this.errors = errors;
    }

    @Override
    public int count(ByteBuffer in) throws IOException {
        int complete = 0;
        while (in.hasRemaining()) {
            if (remainingFrameBytes > 0) {
                int skipped = Math.min(remainingFrameBytes, in.remaining());
                in.position(in.position() + skipped);
                remainingFrameBytes -= skipped;
            } else {
                frameStart[read++] = in.get();
                int length = (frameStart[0] & 0xff) << 16 | (frameStart[1] & 0xff) << 8 | (frameStart[2] & 0xff);
                if (read < EtcdPutProtocol.FRAME_HEADER_BYTES + Math.min(length, 1)) {
                    continue;
                }
                read = 0;
                remainingFrameBytes = Math.max(0, length - 1);
                frame(frameStart[3], frameStart[4]);
            }
            if (remainingFrameBytes == 0 && endsReply) {
                endsReply = false;
                complete++;
            }
        }
        return complete;
    }

    private void frame(int type, int flags) throws IOException {
        if (type == GOAWAY) {
            throw new IOException("etcd has ended the connection");
        }
        endsReply =
                type == RST_STREAM || (type == EtcdPutProtocol.HEADERS && (flags & EtcdPutProtocol.END_STREAM) != 0);
        if (endsReply && (type == RST_STREAM || isStatus(frameStart[EtcdPutProtocol.FRAME_HEADER_BYTES] & 0xff))) {
            errors.add("etcd has refused a put");
        }
    }

    /**
     * Whether a frame's first header is the HTTP status. If that frame also ends the stream, the reply has no message,
     * which means an error.
     */
    private static boolean isStatus(int header) {
        return (header >= 0x88 && header <= 0x8e) || header == 0x48;
    }
}
