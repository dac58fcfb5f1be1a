package dev.huck.raft.core.entry;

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

final class CompressionTest {
    private static final long SEED = 11;

    @Test
    void commandsOfACompressedEntryAreWhatTheyWere() {
        SplittableRandom random = new SplittableRandom(SEED);
        for (int run = 0; run < 200; run++) {
            List<Command> commands = new ArrayList<>();
            for (int i = 0; i < 1 + random.nextInt(20); i++) {
                commands.add(Command.of("SET", "key" + i, "{\"name\":\"value\"},".repeat(random.nextInt(5_000))));
            }
            byte[] plain = Entries.commands(5, 7, commands);
            byte[] compressed = Entries.compressed(plain);
            assertArrayEquals(plain, Entries.commands(5, 7, Entries.commands(compressed)));
            assertEquals(5, Entries.stamp(compressed));
            assertEquals(7, Entries.seed(compressed));
            assertEquals(Entries.stampEnd(plain), Entries.stampEnd(compressed));
            assertTrue(compressed == plain || compressed.length < plain.length);
        }
    }

    @Test
    void whatDoesNotGetShorterStaysAsItIs() {
        byte[] noise = new byte[300_000];
        new SplittableRandom(SEED).nextBytes(noise);
        byte[] plain = Entries.commands(5, 7, List.of(Command.of("SET", "key", noise)));
        assertSame(plain, Entries.compressed(plain));
    }

    @Test
    void aDamagedEntryIsRefusedOrReadAsItWas() {
        byte[] plain = Entries.commands(5, 7, List.of(Command.of("SET", "k", "v".repeat(50_000))));
        byte[] compressed = Entries.compressed(plain);
        int start = 22; // after the header, the count and the kind
        for (int at = start; at < compressed.length; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] damaged = compressed.clone();
                damaged[at] ^= (byte) (1 << bit);
                assertTrue(isRefusedOr(plain, damaged), "bit " + bit + " of byte " + at);
            }
            byte[] cut = Arrays.copyOf(compressed, at);
            assertThrows(IllegalArgumentException.class, () -> Entries.commands(cut), "cut at " + at);
        }
    }

    /** Whether a damaged entry is rejected or decodes to the original; some bits of a zlib stream have no effect. */
    private static boolean isRefusedOr(byte[] plain, byte[] damaged) {
        try {
            return Arrays.equals(plain, Entries.commands(5, 7, Entries.commands(damaged)));
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    @Test
    void anEntryIsCutShortWhetherItIsCompressedOrNot() {
        Command set = Command.of("SET", "k", "v".repeat(50_000));
        Command get = Command.of("GETDEL", "k");
        Command nothing = Command.of(SessionTag.ENGINE, "nothing");
        byte[] plain = Entries.commands(5, 7, List.of(set, get, set));
        for (byte[] payload : List.of(plain, Entries.compressed(plain))) {
            assertArrayEquals(
                    Entries.commands(5, 7, List.of(set, get, nothing)), Entries.cutShort(payload, 2, nothing));
            assertArrayEquals(
                    Entries.commands(5, 7, List.of(nothing, nothing, nothing)), Entries.cutShort(payload, 0, nothing));
        }
    }
}
