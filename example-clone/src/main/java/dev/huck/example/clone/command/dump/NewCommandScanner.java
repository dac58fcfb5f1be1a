package dev.huck.example.clone.command.dump;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first command of a replication stream that a follower may lack. Takes the stream in pieces of any size, from the start of a
 * command, and skips long arguments without reading them.
 */
final class NewCommandScanner {
    private static final int MAX_WORD_BYTES = 16;
    private static final int CRLF_BYTES = 2;

    /** A dump payload ends with two bytes of version and eight of checksum. */
    private static final int TRAILER_BYTES = 10;

    private static final int PAYLOAD_ARGUMENT = 3;

    /** The first byte of a payload that has the version of Redis 7.0, although that Redis can't load it. */
    private static final int STREAM_OF_REDIS_7_2 = 21;

    private final Predicate<RedisFeature> isKnown;
    private final StringBuilder word = new StringBuilder();

    /** The first byte of the header that is being read; 0 between headers. */
    private byte headerType;

    private long number;

    /** The bytes that are left of the current argument and its line break. */
    private long left;

    private boolean isWordKept;
    private int argument;
    private String name = "";

    /** Whether the entry ID or threshold of {@code XADD} or {@code XTRIM} is still to come. */
    private boolean isInOptions;

    private String previous = "";

    NewCommandScanner(Predicate<RedisFeature> isKnown) {
        this.isKnown = isKnown;
    }

    /**
     * Consumes the bytes up to a point within the first command that needs an unknown feature, or else all of them.
     *
     * @return the feature, after which the scanner must not be used again; null if there is none
     */
    @Nullable
    RedisFeature scan(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            if (left == 0) {
                readHeader(bytes.get());
            } else if (left == number + CRLF_BYTES
                    && isPayload()
                    && bytes.get(bytes.position()) == STREAM_OF_REDIS_7_2
                    && !isKnown.test(RedisFeature.REDIS_8_EFFECTS)) {
                return RedisFeature.REDIS_8_EFFECTS;
            } else if (left > CRLF_BYTES + MAX_WORD_BYTES) {
                int skipped = (int) Math.min(bytes.remaining(), left - CRLF_BYTES - MAX_WORD_BYTES);
                bytes.position(bytes.position() + skipped);
                left -= skipped;
            } else {
                RedisFeature needed = left == CRLF_BYTES ? endArgument() : null;
                if (needed != null && !isKnown.test(needed)) {
                    return needed;
                }
                word.append((char) (bytes.get() & 0xff));
                left--;
            }
        }
        return null;
    }

    private boolean isPayload() {
        return argument == PAYLOAD_ARGUMENT && name.equals("restore");
    }

    private void readHeader(byte next) {
        if (headerType == 0) {
            headerType = next;
            number = 0;
        } else if (next >= '0' && next <= '9') {
            number = number * 10 + next - '0';
        } else if (next == '\n') {
            argument = headerType == '*' ? -1 : argument + 1;
            left = headerType == '*' ? 0 : number + CRLF_BYTES;
            isWordKept = number <= MAX_WORD_BYTES;
            word.setLength(0);
            headerType = 0;
        }
    }

    private @Nullable RedisFeature endArgument() {
        if (argument == 0) {
            name = isWordKept ? word.toString().toLowerCase(Locale.ROOT) : "";
            isInOptions = name.equals("xadd") || name.equals("xtrim");
            previous = "";
            return RedisFeature.ofCommand(name);
        } else if (isPayload() && word.length() >= TRAILER_BYTES) {
            return RedisFeature.ofPayloadVersion(word.charAt(word.length() - TRAILER_BYTES));
        } else if (argument > 1 && isInOptions) {
            String option = isWordKept ? word.toString().toLowerCase(Locale.ROOT) : "0";
            boolean isValue = previous.matches("maxlen|minid|limit|=|~");
            isInOptions = isValue || !option.matches("\\d.*");
            previous = option;
            return option.matches("keepref|delref|acked") ? RedisFeature.REDIS_8_EFFECTS : null;
        }
        return null;
    }
}
