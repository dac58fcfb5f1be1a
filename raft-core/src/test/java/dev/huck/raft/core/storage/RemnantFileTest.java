package dev.huck.raft.core.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.env.Disk;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RemnantFileTest {
    private static final LogPosition BEFORE = new LogPosition(4, 1);
    private static final LogPosition LAST = new LogPosition(2_000, 3);

    private final CrashDisk disk = new CrashDisk(1);

    private static LogEntry entry(long index) {
        return new LogEntry(index, index < 1_000 ? 2 : 3, Entries.noop(index));
    }

    /** Writes a salvaged tail with all entries after the truncation point except every tenth. */
    private static void write(Disk disk) throws IOException {
        try (RemnantFile.Writer writer = new RemnantFile.Writer(disk, BEFORE, LAST)) {
            for (long index = 5; index <= 2_000; index++) {
                if (index % 10 != 0) {
                    writer.add(entry(index));
                }
            }
            writer.publish();
        }
    }

    private static RemnantFile open(Disk disk) throws IOException {
        RemnantFile file = RemnantFile.open(disk);
        assertNotNull(file);
        return file;
    }

    private static List<Long> indexes(List<LogEntry> entries) {
        return entries.stream().map(LogEntry::index).toList();
    }

    @Test
    void whatIsWholeIsReadFromAnywhere() throws IOException {
        write(disk);
        RemnantFile file = open(disk);
        assertEquals(LAST, file.remnant().last());
        assertEquals(BEFORE, file.remnant().before());
        assertEquals(200, file.remnant().lost());
        for (long from : new long[] {5, 11, 995, 1_991}) {
            long end = from / 10 * 10 + 9;
            List<LogEntry> read = file.read(from, Long.MAX_VALUE);
            assertEquals(LongStream.rangeClosed(from, end).boxed().toList(), indexes(read));
            assertEquals(entry(from).term(), read.get(0).term());
            assertEquals(from, Entries.stamp(read.get(0).payload()));
        }
        assertEquals(List.of(21L), indexes(file.read(21, 1)));
        assertEquals(List.of(), file.read(20, 1));
        assertEquals(List.of(), file.read(2_001, 1));
    }

    @Test
    void whatIsDamagedInItIsLostWithAllBehindIt() throws IOException {
        write(disk);
        try (Disk.File file = disk.open("remnant")) {
            file.write(file.length() / 2, new byte[] {99}, 0, 1);
        }
        RemnantFile file = open(disk);
        assertEquals(LAST, file.remnant().last());
        assertTrue(file.remnant().lost() > 1_000, () -> "lost " + file.remnant().lost());
        assertEquals(List.of(5L), indexes(file.read(5, 1)));
        assertEquals(List.of(), file.read(1_991, 1));
    }

    @Test
    void aDamagedHeaderIsToldFromNoFile() throws IOException {
        assertNull(RemnantFile.open(disk));
        write(disk);
        try (Disk.File file = disk.open("remnant")) {
            file.write(10, new byte[] {99}, 0, 1);
        }
        assertThrows(CorruptRemnantException.class, () -> RemnantFile.open(disk));
        assertEquals("remnant.bad", RemnantFile.setAside(disk));
        assertNull(RemnantFile.open(disk));
    }

    @Test
    void thePowerMayGoAtAnyTimeAndLeavesAllOfItOrNothing() throws IOException {
        boolean through = false;
        int changes = 0;
        for (; !through; changes += 7) {
            CrashDisk victim = new CrashDisk(changes);
            victim.losePowerAt(changes);
            boolean returned;
            try {
                write(victim);
                returned = true;
            } catch (IOException | RuntimeException e) {
                returned = false;
            }
            through = !victim.hasFailed();
            RemnantFile left = RemnantFile.open(victim.afterPowerCut());
            assertTrue(left == null ? !returned : left.remnant().lost() == 200, "change " + changes);
        }
        assertTrue(changes > 1_000, "the power went at " + changes + " places only");
    }
}
