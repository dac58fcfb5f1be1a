package dev.huck.runtime.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.testing.PowerLossDisk;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SalvagedTailFileTest {
    private static final LogPosition BEFORE = new LogPosition(4, 1);
    private static final LogPosition LAST = new LogPosition(2_000, 3);

    private final PowerLossDisk disk = new PowerLossDisk(1);

    private static LogEntry entry(long index) {
        return new LogEntry(index, index < 1_000 ? 2 : 3, LogEntryCodec.noop(index));
    }

    /** Writes a salvaged tail with all entries after the truncation point except every tenth. */
    private static void write(Disk disk) throws IOException {
        try (SalvagedTailFile.Writer writer = new SalvagedTailFile.Writer(disk, BEFORE, LAST)) {
            for (long index = 5; index <= 2_000; index++) {
                if (index % 10 != 0) {
                    writer.add(entry(index));
                }
            }
            writer.publish();
        }
    }

    private static SalvagedTailFile open(Disk disk) throws IOException {
        SalvagedTailFile file = SalvagedTailFile.open(disk);
        assertNotNull(file);
        return file;
    }

    private static List<Long> indexes(List<LogEntry> entries) {
        return entries.stream().map(LogEntry::index).toList();
    }

    @Test
    void intactEntriesCanBeReadFromAnyIndex() throws IOException {
        write(disk);
        SalvagedTailFile file = open(disk);
        assertEquals(LAST, file.salvagedTail().last());
        assertEquals(BEFORE, file.salvagedTail().before());
        assertEquals(200, file.salvagedTail().lostCount());
        for (long from : new long[] {5, 11, 995, 1_991}) {
            long end = from / 10 * 10 + 9;
            List<LogEntry> read = file.read(from, Long.MAX_VALUE);
            assertEquals(LongStream.rangeClosed(from, end).boxed().toList(), indexes(read));
            assertEquals(entry(from).term(), read.get(0).term());
            assertEquals(from, LogEntryCodec.stamp(read.get(0).payload()));
        }
        assertEquals(List.of(21L), indexes(file.read(21, 1)));
        assertEquals(List.of(), file.read(20, 1));
        assertEquals(List.of(), file.read(2_001, 1));
    }

    @Test
    void damageInTheFileLosesThatEntryAndAllLaterOnes() throws IOException {
        write(disk);
        try (Disk.File file = disk.open("remnant")) {
            file.write(file.length() / 2, new byte[] {99}, 0, 1);
        }
        SalvagedTailFile file = open(disk);
        assertEquals(LAST, file.salvagedTail().last());
        assertTrue(
                file.salvagedTail().lostCount() > 1_000,
                () -> "lost " + file.salvagedTail().lostCount());
        assertEquals(List.of(5L), indexes(file.read(5, 1)));
        assertEquals(List.of(), file.read(1_991, 1));
    }

    @Test
    void damagedHeaderIsDistinguishedFromAMissingFile() throws IOException {
        assertNull(SalvagedTailFile.open(disk));
        write(disk);
        try (Disk.File file = disk.open("remnant")) {
            file.write(10, new byte[] {99}, 0, 1);
        }
        assertThrows(CorruptSalvagedTailException.class, () -> SalvagedTailFile.open(disk));
        assertEquals("remnant.bad", SalvagedTailFile.setAside(disk));
        assertNull(SalvagedTailFile.open(disk));
    }

    @Test
    void powerCutDuringAWriteLeavesTheCompleteFileOrNone() throws IOException {
        boolean through = false;
        int changes = 0;
        for (; !through; changes += 7) {
            PowerLossDisk victim = new PowerLossDisk(changes);
            victim.losePowerAt(changes);
            boolean returned;
            try {
                write(victim);
                returned = true;
            } catch (IOException | RuntimeException e) {
                returned = false;
            }
            through = !victim.hasFailed();
            SalvagedTailFile left = SalvagedTailFile.open(victim.afterPowerCut());
            assertTrue(left == null ? !returned : left.salvagedTail().lostCount() == 200, "change " + changes);
        }
        assertTrue(changes > 1_000, "the power went at " + changes + " places only");
    }
}
