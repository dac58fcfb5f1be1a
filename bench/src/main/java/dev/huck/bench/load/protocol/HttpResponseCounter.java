package dev.huck.bench.load.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Counts HTTP/1.1 responses, and treats a status of 400 or above as an error. */
final class HttpResponseCounter implements ProtocolReplyCounter {
    private static final byte[] HEAD_END = ascii("\r\n\r\n");
    private static final byte[] LENGTH = ascii("\r\ncontent-length: ");
    private static final int FIRST_ERROR = 400;
    private static final int STATUS = "HTTP/1.1 ".length();

    private final ErrorReplyCounter errors;
    private final byte[] head = new byte[8 << 10];
    private int length;
    /** The number of unread bytes of the current response's body. */
    private int body;

    HttpResponseCounter(ErrorReplyCounter errors) {
        this.errors = errors;
    }

    @Override
    public int count(ByteBuffer in) throws IOException {
        int complete = 0;
        while (in.hasRemaining()) {
            if (body > 0) {
                int skipped = Math.min(body, in.remaining());
                in.position(in.position() + skipped);
                body -= skipped;
                complete += body == 0 ? 1 : 0;
            } else if (readHead(in)) {
                body = number(find(LENGTH));
                int status = number(STATUS);
                if (status >= FIRST_ERROR) {
                    errors.add("HTTP status " + status);
                }
                length = 0;
                complete += body == 0 ? 1 : 0;
            }
        }
        return complete;
    }

    /** Reads the status line and headers, and returns whether they are complete. */
    private boolean readHead(ByteBuffer in) throws IOException {
        while (in.hasRemaining()) {
            if (length == head.length) {
                throw new IOException("the headers of a response are longer than " + head.length + " bytes");
            }
            byte next = in.get();
            head[length++] = next;
            if (next == '\n' && endsWith(HEAD_END, length)) {
                return true;
            }
        }
        return false;
    }

    private boolean endsWith(byte[] text, int end) {
        return end >= text.length && Arrays.equals(head, end - text.length, end, text, 0, text.length);
    }

    /** Finds the text in the response's headers, and returns the offset just after it. */
    private int find(byte[] text) throws IOException {
        for (int end = text.length; end < length; end++) {
            if (head[end - 1] == ' ' && endsWith(text, end)) {
                return end;
            }
        }
        throw new IOException(
                "a response has no content-length: " + new String(head, 0, length, StandardCharsets.US_ASCII));
    }

    private int number(int from) {
        int number = 0;
        for (int i = from; head[i] >= '0' && head[i] <= '9'; i++) {
            number = 10 * number + head[i] - '0';
        }
        return number;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
