package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages random logs in random places. Each log must either open with its original bounds or be refused, and a read
 * must never return a wrong entry.
 */
@Tag("long")
class ChronicleRandomCorruptionTest {
    private static final int LOGS = Integer.getInteger("huck.log.damaged", 40);
    private static final long SEGMENT_BYTES = 150_000; // Chronicle's own data takes most of a segment.

    @TempDir
    private Path folder;

    /** The entries that the log should contain, by index. */
    private final TreeMap<Long, LogEntry> entries = new TreeMap<>();

    private LogPosition base = LogPosition.START;
    private long term = 1;
    private int opened;
    private int refused;
    private int intactEntries;

    @Test
    void randomDamageNeverYieldsWrongBoundsOrEntries() throws IOException {
        long seed = Long.getLong("huck.log.seed", new Random().nextLong());
        System.out.println("any damage: seed " + seed + ", repeat with -Dhuck.log.seed=" + seed);
        Random random = new Random(seed);
        for (int i = 0; i < LOGS; i++) {
            Path directory = folder.resolve("log" + i);
            write(directory, random);
            for (int j = 0; j < 6; j++) {
                String damage = damage(directory, random);
                check(directory, "log " + i + " of seed " + seed + " after " + damage);
            }
        }
        System.out.println("opened " + opened + ", refused " + refused + ", entries whole " + intactEntries);
        assertTrue(refused < opened / 2, "refused " + refused + ", opened " + opened);
    }

    private void write(Path directory, Random random) throws IOException {
        entries.clear();
        base = LogPosition.START;
        for (int opening = 0; opening < 3; opening++) {
            try (ChronicleLogStore store =
                    ChronicleLogStore.open(directory, ChronicleDiskOperations.REAL, SEGMENT_BYTES)) {
                for (int i = 0; i < 12; i++) {
                    change(store, random);
                }
                store.sync();
            }
        }
    }

    private LogPosition last() {
        return entries.isEmpty()
                ? base
                : new LogPosition(
                        entries.lastKey(), entries.lastEntry().getValue().term());
    }

    private void change(LogStore store, Random random) throws IOException {
        long last = last().index();
        int count = (int) (last - base.index());
        int roll = random.nextInt(20);
        if (roll < 12 || count == 0) {
            List<LogEntry> more = new ArrayList<>();
            term += random.nextInt(3) == 0 ? 1 : 0;
            for (long index = last + 1; index <= last + 1 + random.nextInt(60); index++) {
                byte[] payload = new byte[random.nextInt(300)];
                random.nextBytes(payload);
                more.add(new LogEntry(index, term, payload));
            }
            store.append(more);
            more.forEach(entry -> entries.put(entry.index(), entry));
        } else if (roll < 16) {
            long from = base.index() + 1 + random.nextInt(count);
            store.truncateSuffix(from);
            entries.tailMap(from, true).clear();
        } else if (roll < 18) {
            long through = base.index() + 1 + random.nextInt(count);
            base = new LogPosition(through, entries.get(through).term());
            store.truncatePrefix(through);
            entries.headMap(through, true).clear();
        } else if (roll < 19) {
            base = new LogPosition(Math.max(1, last - 50 + random.nextInt(100)), ++term);
            store.reset(base);
            entries.clear();
        } else {
            store.sync();
        }
    }

    /** Overwrites a random number of bytes in a segment, or deletes a segment's file. */
    private static String damage(Path directory, Random random) throws IOException {
        List<Path> files = ChronicleTestLogs.segmentFiles(directory);
        if (files.isEmpty()) {
            return "nothing";
        }
        Path file = files.get(random.nextInt(files.size()));
        if (random.nextInt(12) == 0) {
            Files.delete(file);
            return "deleting " + file;
        }
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
            long at = randomRecordOffset(directory, file, random);
            int[] lengths = {1, 1, 1, 512, 4096, 30_000};
            byte[] bytes = new byte[lengths[random.nextInt(lengths.length)]];
            if (bytes.length == 1) {
                opened.seek(at);
                bytes[0] = (byte) (opened.read() ^ 1 << random.nextInt(8));
            } else {
                at &= -512;
            }
            opened.seek(at);
            opened.write(bytes);
            return bytes.length + " bytes at " + at + " of " + file;
        }
    }

    /** Returns a random offset within a record. Most of a file is Chronicle's own data, where damage has no effect. */
    private static long randomRecordOffset(Path directory, Path file, Random random) throws IOException {
        List<Long> records = new ArrayList<>(List.of(0L));
        ChronicleSegment segment = segment(directory, file);
        try (ChronicleSegmentReader reader = new ChronicleSegmentReader(segment)) {
            while (reader.next() != null) {
                records.add(reader.offset());
            }
        }
        segment.close();
        return records.get(random.nextInt(records.size())) + random.nextInt(60);
    }

    private static ChronicleSegment segment(Path directory, Path file) throws IOException {
        return ChronicleSegment.list(directory).stream()
                .filter(segment -> segment.file().equals(file))
                .findAny()
                .orElseThrow();
    }

    private void check(Path directory, String after) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, ChronicleDiskOperations.REAL, SEGMENT_BYTES)) {
            assertEquals(base, store.base(), after);
            assertEquals(last(), store.last(), after);
            long next = base.index() + 1;
            while (next <= last().index()) {
                try {
                    next += store.read(next, entry -> assertExpectedEntry(entry, after));
                } catch (CorruptLogException e) {
                    next = e.through() + 1;
                }
            }
            opened++;
        } catch (CorruptLogException e) {
            refused++;
        }
    }

    private boolean assertExpectedEntry(LogEntry entry, String after) {
        LogEntry expected = entries.get(entry.index());
        assertTrue(
                expected != null
                        && expected.term() == entry.term()
                        && java.util.Arrays.equals(expected.payload(), entry.payload()),
                () -> "entry " + entry.index() + " " + after);
        intactEntries++;
        return true;
    }
}
