package dev.huck.runtime.entry;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class EntryCompressionTest {
    private static final long SEED = 11;

    @Test
    @SuppressWarnings("ReferenceEquality")
    void compressedEntryDecodesToTheOriginalCommands() {
        SplittableRandom random = new SplittableRandom(SEED);
        for (int run = 0; run < 200; run++) {
            List<Command> commands = new ArrayList<>();
            for (int i = 0; i < 1 + random.nextInt(20); i++) {
                commands.add(Command.of("SET", "key" + i, "{\"name\":\"value\"},".repeat(random.nextInt(5_000))));
            }
            byte[] plain = LogEntryCodec.commands(5, 7, commands);
            byte[] compressed = LogEntryCodec.compressed(plain);
            assertArrayEquals(plain, LogEntryCodec.commands(5, 7, LogEntryCodec.commands(compressed)));
            assertEquals(5, LogEntryCodec.stamp(compressed));
            assertEquals(7, LogEntryCodec.seed(compressed));
            assertEquals(LogEntryCodec.stampEnd(plain), LogEntryCodec.stampEnd(compressed));
            assertTrue(compressed == plain || compressed.length < plain.length);
        }
    }

    @Test
    void incompressibleEntryIsLeftUncompressed() {
        byte[] noise = new byte[300_000];
        new SplittableRandom(SEED).nextBytes(noise);
        byte[] plain = LogEntryCodec.commands(5, 7, List.of(Command.of("SET", "key", noise)));
        assertSame(plain, LogEntryCodec.compressed(plain));
    }

    @Test
    void damagedCompressedEntryIsRejectedOrDecodesUnchanged() {
        byte[] plain = LogEntryCodec.commands(5, 7, List.of(Command.of("SET", "k", "v".repeat(50_000))));
        byte[] compressed = LogEntryCodec.compressed(plain);
        int start = 22; // This offset is just after the header, the count and the kind.
        for (int at = start; at < compressed.length; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] damaged = compressed.clone();
                damaged[at] ^= (byte) (1 << bit);
                assertTrue(isRefusedOr(plain, damaged), "bit " + bit + " of byte " + at);
            }
            byte[] cut = Arrays.copyOf(compressed, at);
            assertThrows(IllegalArgumentException.class, () -> LogEntryCodec.commands(cut), "cut at " + at);
        }
    }

    /** Whether a damaged entry is rejected or decodes to the original; some bits of a zlib stream have no effect. */
    private static boolean isRefusedOr(byte[] plain, byte[] damaged) {
        try {
            return Arrays.equals(plain, LogEntryCodec.commands(5, 7, LogEntryCodec.commands(damaged)));
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    @Test
    void lastCommandsCanBeReplacedInCompressedAndUncompressedEntries() {
        Command set = Command.of("SET", "k", "v".repeat(50_000));
        Command get = Command.of("GETDEL", "k");
        Command nothing = Command.of(SessionTag.ENGINE, "nothing");
        byte[] plain = LogEntryCodec.commands(5, 7, List.of(set, get, set));
        for (byte[] payload : List.of(plain, LogEntryCodec.compressed(plain))) {
            assertArrayEquals(
                    LogEntryCodec.commands(5, 7, List.of(set, get, nothing)),
                    LogEntryCodec.replaceLastCommands(payload, 2, nothing));
            assertArrayEquals(
                    LogEntryCodec.commands(5, 7, List.of(nothing, nothing, nothing)),
                    LogEntryCodec.replaceLastCommands(payload, 0, nothing));
        }
    }
}
