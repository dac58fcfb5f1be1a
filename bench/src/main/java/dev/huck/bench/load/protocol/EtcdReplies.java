package dev.huck.bench.load.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Counts gRPC's replies on an HTTP/2 connection by the frames that end their streams. */
final class EtcdReplies implements Replies {
    private static final int RST_STREAM = 3;
    private static final int GOAWAY = 7;

    private final Errors errors;
    /** The current frame's header and the first byte of its payload. */
    private final byte[] begin = new byte[EtcdPuts.FRAME_HEAD + 1];

    private int read;
    /** The number of unread bytes of the current frame. */
    private int rest;
    /** Whether the current frame ends a reply. */
    private boolean isLast;

    EtcdReplies(Errors errors) {
        this.errors = errors;
    }

    @Override
    public int count(ByteBuffer in) throws IOException {
        int complete = 0;
        while (in.hasRemaining()) {
            if (rest > 0) {
                int skipped = Math.min(rest, in.remaining());
                in.position(in.position() + skipped);
                rest -= skipped;
            } else {
                begin[read++] = in.get();
                int length = (begin[0] & 0xff) << 16 | (begin[1] & 0xff) << 8 | (begin[2] & 0xff);
                if (read < EtcdPuts.FRAME_HEAD + Math.min(length, 1)) {
                    continue;
                }
                read = 0;
                rest = Math.max(0, length - 1);
                frame(begin[3], begin[4]);
            }
            if (rest == 0 && isLast) {
                isLast = false;
                complete++;
            }
        }
        return complete;
    }

    private void frame(int type, int flags) throws IOException {
        if (type == GOAWAY) {
            throw new IOException("etcd has ended the connection");
        }
        isLast = type == RST_STREAM || (type == EtcdPuts.HEADERS && (flags & EtcdPuts.END_STREAM) != 0);
        if (isLast && (type == RST_STREAM || isStatus(begin[EtcdPuts.FRAME_HEAD] & 0xff))) {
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
