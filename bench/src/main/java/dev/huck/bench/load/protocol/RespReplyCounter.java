package dev.huck.bench.load.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Counts RESP's replies, and ignores all content except error texts. */
public final class RespReplyCounter implements ProtocolReplyCounter {
    private static final char NO_TYPE = 0;
    private static final int LINE_END = 2;

    private final ErrorReplyCounter errors;
    private final StringBuilder error = new StringBuilder();
    /** The number of values that the current reply still lacks; an array header adds its element count. */
    private long missing = 1;
    /** The RESP type byte of the line being read. */
    private char type = NO_TYPE;
    /** The length that the current line announces. */
    private long length;

    private boolean negative;
    /** The number of unread bytes of the current bulk string, including its CRLF. */
    private long body;

    public RespReplyCounter(ErrorReplyCounter errors) {
        this.errors = errors;
    }

    @Override
    public int count(ByteBuffer in) throws IOException {
        int complete = 0;
        while (in.hasRemaining()) {
            if (body > 0) {
                int skipped = (int) Math.min(body, in.remaining());
                in.position(in.position() + skipped);
                body -= skipped;
                complete += body == 0 ? value() : 0;
            } else {
                char next = (char) (in.get() & 0xff);
                if (type == NO_TYPE) {
                    begin(next);
                } else if (next == '\n') {
                    complete += line();
                } else {
                    inLine(next);
                }
            }
        }
        return complete;
    }

    private void begin(char first) throws IOException {
        if ("+-:$*".indexOf(first) < 0) {
            throw new IOException("a reply begins with byte " + (int) first + ", which is not valid in RESP2");
        }
        type = first;
        length = 0;
        negative = false;
    }

    private void inLine(char next) {
        if (next == '\r') {
            return;
        }
        if (type == '-') {
            error.append(next);
        } else if (next == '-') {
            negative = true;
        } else if (type == '$' || type == '*') {
            length = 10 * length + next - '0';
        }
    }

    /** Handles the end of a line; returns 1 if the line completes a reply, otherwise 0. */
    private int line() {
        char ended = type;
        type = NO_TYPE;
        if (ended == '-') {
            errors.add(error.toString());
            error.setLength(0);
        } else if (ended == '$' && !negative) {
            body = length + LINE_END;
            return 0;
        } else if (ended == '*' && !negative) {
            missing += length;
        }
        return value();
    }

    private int value() {
        missing--;
        if (missing > 0) {
            return 0;
        }
        missing = 1;
        return 1;
    }
}
