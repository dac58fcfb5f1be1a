package dev.huck.transport.redcon.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that random input gives the same commands and the same error however it is split, and that the decoder's
 * memory stays bounded. Part of {@code bin/huck-fuzz}.
 */
@Tag("fuzz")
class RespDecoderFuzzTest {
    private static final int ROUNDS = 20_000;
    private static final long NANOS = Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;
    private static final long SEED = Long.getLong("huck.seed", 1);
    private static final int MAX_COMMAND_BYTES = 300;

    private static final String[] PIECES = {
        "PING\r\n",
        "*1\r\n$4\r\nPING\r\n",
        "*2\r\n$4\r\nECHO\r\n$3\r\na\r\n\r\n",
        "*3\r\n$3\r\nSET\r\n$0\r\n\r\n$200\r\n" + "v".repeat(200) + "\r\n",
        "set \"a\\x00b\" 'c d'\r\n",
        "*0\r\n",
        "*-1\r\n",
        "*",
        "$",
        "\r\n",
        "\r",
        "\n",
        "2",
        "9999999999",
        "-",
        "\"",
        "'",
        "\\",
        "\\x",
        " ",
        "\0",
        "\u00ff",
        "x".repeat(100),
    };

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    void decodingDoesNotDependOnHowTheInputIsSplit() {
        long end = System.nanoTime() + NANOS;
        int refused = 0;
        for (int round = 0; round < ROUNDS || System.nanoTime() - end < 0; round++) {
            String stream = stream();
            boolean isUnauthenticated = random.nextBoolean();
            List<String> whole = decode(isUnauthenticated, List.of(stream));
            List<String> pieces = new ArrayList<>();
            for (int at = 0; at < stream.length(); ) {
                int next = Math.min(stream.length(), at + 1 + random.nextInt(1 + random.nextInt(40)));
                pieces.add(stream.substring(at, next));
                at = next;
            }
            String what = "round " + round + " of -Dhuck.seed=" + SEED + ": " + pieces;
            assertEquals(whole, decode(isUnauthenticated, pieces), what);
            refused += !whole.isEmpty() && whole.get(whole.size() - 1).startsWith("ERR ") ? 1 : 0;
        }
        assertTrue(refused > ROUNDS / 20, refused + " were refused");
    }

    private String stream() {
        StringBuilder stream = new StringBuilder();
        for (int i = random.nextInt(12); i >= 0; i--) {
            stream.append(PIECES[random.nextInt(random.nextInt(3) == 0 ? PIECES.length : 6)]);
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            int at = random.nextInt(stream.length());
            switch (random.nextInt(4)) {
                case 0 -> stream.setCharAt(at, (char) random.nextInt(256));
                case 1 -> stream.deleteCharAt(at).append('\n');
                case 2 -> stream.insert(at, PIECES[random.nextInt(PIECES.length)]);
                default -> stream.setLength(at + 1);
            }
        }
        return stream.toString();
    }

    /** Returns the decoded commands, followed by the error if there was one. */
    private List<String> decode(boolean isUnauthenticated, List<String> pieces) {
        List<String> decoded = new ArrayList<>();
        RespRequestDecoder decoder = new RespRequestDecoder(20, MAX_COMMAND_BYTES, 256 << 20);
        decoder.unauthenticated(isUnauthenticated);
        try {
            for (String piece : pieces) {
                decoder.append(Unpooled.copiedBuffer(piece, ISO_8859_1));
                for (Command command = decoder.next(); command != null; command = decoder.next()) {
                    decoded.add(text(command));
                    if (random.nextInt(8) == 0) {
                        // Simulates a pause in reading, which removes the remaining input and appends it again.
                        decoder.append(Unpooled.wrappedBuffer(decoder.takeRemaining()));
                    }
                }
                decoder.trim();
                assertTrue(
                        decoder.heldBytes() <= 4 * (MAX_COMMAND_BYTES + 40 + longestLine(piece)),
                        "holds " + decoder.heldBytes());
            }
        } catch (RespProtocolException e) {
            decoded.add(e.reply());
        }
        return decoded;
    }

    /** An inline command has its own limit, {@link RespRequestDecoder#MAX_LINE_BYTES}. */
    private static int longestLine(String piece) {
        return Math.max(piece.length(), 4000);
    }

    private static String text(Command command) {
        StringBuilder text = new StringBuilder(command.typedName());
        for (int i = 0; i < command.count(); i++) {
            text.append('|').append(new String(command.bytes(i), ISO_8859_1));
        }
        return text.toString();
    }
}
