package dev.huck.runtime.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.entry.RecordedOutcomes;
import dev.huck.runtime.storage.OutcomeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry is written as one letter for each step: a for accepted, r for refused and d for dropped. */
class OutcomeTrackerTest {
    private static final Command ADD = Command.of("add");

    private Path path;
    private FileSystemDisk disk;
    private OutcomeFile file;
    private OutcomeTracker tracker;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        path = folder.resolve(OutcomeFile.NAME);
        disk = new FileSystemDisk(folder);
        restart();
    }

    @AfterEach
    void close() throws IOException {
        file.close();
        disk.close();
    }

    private void restart() throws IOException {
        if (file != null) {
            file.close();
        }
        file = new OutcomeFile(disk);
        tracker = new OutcomeTracker();
        tracker.expect(List.of(file.read()), "the files");
        tracker.startRecording();
    }

    private void apply(long first, long term, String... entries) throws IOException {
        for (int i = 0; i < entries.length; i++) {
            LogEntry entry = new LogEntry(first + i, term, LogEntryCodec.noop(first + i));
            tracker.beginEntry(entry);
            for (int step = 0; step < entries[i].length(); step++) {
                switch (entries[i].charAt(step)) {
                    case 'd' -> tracker.dropped(step);
                    case 'r' -> tracker.ran(step, ADD, step, "ERR no", 0);
                    default -> tracker.ran(step, ADD, step, null, 0);
                }
            }
            tracker.endEntry(entry);
            for (OutcomeRecord record : tracker.drain()) {
                file.append(record);
            }
        }
    }

    private void assertStopsAt(String position, String... entries) throws IOException {
        restart();
        String message = assertThrows(IncompatibleProgramException.class, () -> apply(1, 1, entries))
                .getMessage();
        assertTrue(message.contains("position " + position), message);
    }

    @Test
    void replayStopsAtTheFirstStepWithAnotherOutcome() throws IOException {
        apply(1, 1, "a", "ara", "aa");
        assertStopsAt("2:1", "a", "aaa");
        assertStopsAt("3:1", "a", "ara", "ar");
        restart();
        apply(1, 1, "a", "ara", "aa", "r");
        assertStopsAt("4:0", "a", "ara", "aa", "a");
    }

    @Test
    void fileDoesNotGrowWhileAllWritesAreAccepted() throws IOException {
        apply(1, 1, "a");
        long length = Files.size(path);
        apply(2, 1, "a", "aa", "a");
        assertEquals(length, Files.size(path));
    }

    @Test
    void entriesThatALaterLeaderHasReplacedAreRecordedAgain() throws IOException {
        apply(1, 1, "a", "a", "a");
        restart();
        apply(1, 1, "a");
        apply(2, 2, "r", "r");
        restart();
        apply(1, 1, "a");
        assertThrows(IncompatibleProgramException.class, () -> apply(2, 2, "a"));
    }

    @Test
    void droppedStepThatNowSucceedsSuspendsTheComparisonUntilTheRebuild() throws IOException {
        apply(1, 1, "d", "r", "a");
        restart();
        apply(1, 1, "a", "a");
        assertThrows(IncompatibleProgramException.class, () -> apply(1, 1, "d", "a"));
    }

    @Test
    void outcomesAfterAStepThatIsDroppedOnlyNowAreReplaced() throws IOException {
        apply(1, 1, "aa", "a");
        restart();
        apply(1, 1, "ad", "r");
        assertStopsAt("2:0", "ad", "a");
    }

    @Test
    void recordsSurviveOneSnapshotButNotTwo() throws IOException {
        apply(1, 1, "r");
        file.rotate();
        apply(2, 1, "r");
        assertStopsAt("1:0", "a");
        file.rotate();
        assertStopsAt("2:0", "a", "a");
    }

    @Test
    void damagedFileYieldsOnlyIntactRecords() throws IOException {
        apply(1, 1, "r", "r", "r");
        byte[] intact = Files.readAllBytes(path);
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            byte[] damaged = Arrays.copyOf(intact, 1 + random.nextInt(intact.length));
            int at = random.nextInt(damaged.length);
            damaged[at] ^= (byte) (1 + random.nextInt(255));
            RecordedOutcomes outcomes = new RecordedOutcomes();
            outcomes.addAll(damaged);
            assertEquals(at / (intact.length / 3), outcomes.lastIndex());
        }
    }
}
