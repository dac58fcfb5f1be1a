package dev.huck.transport.redcon.resp;

import dev.huck.raft.api.Command;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits an inline command into words by Redis's rules. Words are separated by whitespace. In double quotes, {@code \n
 * \r \t \b \a \xHH} are escapes, and a backslash before any other character stands for that character. In single
 * quotes, only {@code \'} is an escape. A closing quote ends its word.
 */
final class InlineCommandParser {
    private final byte[] line;
    private final int end;
    private int at;

    /** The unescaped words. They are never longer than the line, so one array of the line's length suffices. */
    private final byte[] words;

    private int length;
    private int[] bounds = new int[16];
    private int filled;

    private InlineCommandParser(byte[] bytes, int start, int end) {
        this.line = bytes;
        this.at = start;
        this.end = end;
        this.words = new byte[end - start];
    }

    /**
     * Parses the command on one line.
     *
     * @return the command; null for an empty line
     * @throws RespProtocolException if a quote is not closed, or is followed by anything but whitespace
     */
    static @Nullable Command split(byte[] bytes, int start, int end) throws RespProtocolException {
        InlineCommandParser splitter = new InlineCommandParser(bytes, start, end);
        while (splitter.skipBlanks()) {
            splitter.word();
        }
        return splitter.filled == 0
                ? null
                : new Command(splitter.words, Arrays.copyOf(splitter.bounds, splitter.filled));
    }

    private boolean skipBlanks() {
        while (at < end && isBlank(line[at])) {
            at++;
        }
        return at < end;
    }

    private void word() throws RespProtocolException {
        int start = length;
        boolean closed = false;
        while (!closed && at < end && !separates(line[at])) {
            byte next = line[at++];
            if (next == '"') {
                doubleQuoted();
                closed = true;
            } else if (next == '\'') {
                singleQuoted();
                closed = true;
            } else {
                words[length++] = next;
            }
        }
        if (filled == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * filled);
        }
        bounds[filled++] = start;
        bounds[filled++] = length;
    }

    private void doubleQuoted() throws RespProtocolException {
        while (at < end) {
            byte next = line[at++];
            if (next == '"') {
                closeQuote();
                return;
            }
            if (next == '\\' && at < end) {
                next = escaped();
            }
            words[length++] = next;
        }
        throw unbalanced();
    }

    private byte escaped() {
        byte code = line[at++];
        if (code == 'x' && at + 1 < end && hex(line[at]) >= 0 && hex(line[at + 1]) >= 0) {
            at += 2;
            return (byte) (16 * hex(line[at - 2]) + hex(line[at - 1]));
        }
        return switch (code) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> code;
        };
    }

    private void singleQuoted() throws RespProtocolException {
        while (at < end) {
            byte next = line[at++];
            if (next == '\'') {
                closeQuote();
                return;
            }
            if (next == '\\' && at < end && line[at] == '\'') {
                next = line[at++];
            }
            words[length++] = next;
        }
        throw unbalanced();
    }

    private void closeQuote() throws RespProtocolException {
        if (at < end && !isBlank(line[at])) {
            throw unbalanced();
        }
    }

    private static RespProtocolException unbalanced() {
        return new RespProtocolException("unbalanced quotes in request");
    }

    /** Whitespace as defined by C's {@code isspace}. */
    private static boolean isBlank(byte b) {
        return b == ' ' || (b >= '\t' && b <= '\r');
    }

    /**
     * Whether a character ends an unquoted word. As in Redis, fewer characters end a word than count as whitespace
     * between words.
     */
    private static boolean separates(byte b) {
        return b == ' ' || b == '\t' || b == '\n' || b == '\r';
    }

    private static int hex(byte b) {
        return b < 0 ? -1 : Character.digit(b, 16);
    }
}
