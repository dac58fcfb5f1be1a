package dev.huck.runtime.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.entry.RecordedOutcomes;
import dev.huck.runtime.storage.OutcomeFile;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry is written as one digit for each step's result, or r for a refused step. Each accepted step adds a fee. */
class VerifiedOutcomesTest {
    /** One process of a node. */
    private static final class Run implements Machine {
        final OutcomeTracker tracker = new OutcomeTracker();
        private final int fee;
        private long fees;
        private long index;
        private long term = 1;
        private int checksums;

        Run(int fee, RecordedOutcomes... earlier) {
            this.fee = fee;
            tracker.verify(() -> this);
            tracker.expect(List.of(earlier), "the files");
            tracker.startRecording();
        }

        Run apply(String... entries) {
            for (String steps : entries) {
                index++;
                LogEntry entry = new LogEntry(index, term, LogEntryCodec.noop(index));
                tracker.beginEntry(entry);
                for (int step = 0; step < steps.length(); step++) {
                    char result = steps.charAt(step);
                    fees += result == 'r' ? 0 : fee;
                    tracker.ran(step, Command.of("add"), step, result == 'r' ? "ERR " + fee : null, result);
                }
                tracker.endEntry(entry);
                if (tracker.isStateUnrecorded()) {
                    tracker.recordState();
                }
            }
            return this;
        }

        byte[] file() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            tracker.drain().forEach(record -> bytes.writeBytes(record.encode()));
            return bytes.toByteArray();
        }

        RecordedOutcomes recorded() {
            return recordedUpTo(Long.MAX_VALUE);
        }

        RecordedOutcomes recordedUpTo(long lastComplete) {
            RecordedOutcomes outcomes = new RecordedOutcomes(lastComplete);
            outcomes.addAll(file());
            return outcomes;
        }

        @Override
        public Optional<ComparableState> comparableState() {
            checksums++;
            return Optional.of(checksum -> {
                checksum.part("only with fee " + fee).add(fee);
                checksum.part("fees").add(fees);
            });
        }

        @Override
        public void command(Applier applier, Command command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Snapshot snapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(DataInput in) {
            throw new UnsupportedOperationException();
        }
    }

    private static void assertStops(String part, Run replay, String... entries) {
        String message = assertThrows(IncompatibleProgramException.class, () -> replay.apply(entries))
                .getMessage();
        assertTrue(message.contains(part), message);
    }

    private static RecordedOutcomes recorded(int fee, String... entries) {
        return new Run(fee).apply(entries).recorded();
    }

    @Test
    void replayStopsAtTheFirstStepWithAnotherResult() {
        assertStops("position 3:2", new Run(1, recorded(1, "1", "", "2r34", "5")), "1", "", "2r44");
    }

    @Test
    void replayComparesOnlyTheLastChecksumAndIsUnverifiedUntilThen() {
        Run replay = new Run(1, recorded(1, "", "1", "2", "3")).apply("");
        assertEquals(0, replay.tracker.unverifiedUntil(), "the loaded state is right");
        assertEquals(4, replay.apply("1", "2").tracker.unverifiedUntil());
        assertEquals(0, replay.checksums);
        assertEquals(0, replay.apply("3").tracker.unverifiedUntil());
        assertStops("entry 2 of the log left another value in 'fees'", new Run(2, recorded(1, "1", "2")), "1", "2");
    }

    @Test
    void partsThatOnlyOneProgramHasAndErrorsAreNotCompared() {
        assertEquals(0, new Run(2, recorded(1, "r")).apply("r").tracker.unverifiedUntil());
    }

    @Test
    void restoreToAnEarlierPointComparesTheLastChecksumBeforeIt() {
        assertStops("entry 2", new Run(2, new Run(1).apply("1", "2", "3").recordedUpTo(2)), "1", "2");
    }

    @Test
    void entryOfALaterTermEndsTheRecords() {
        RecordedOutcomes earlier = recorded(1, "1", "2", "3", "4");
        earlier.discardFrom(2);
        Run source = new Run(1).apply("1", "2", "3");
        source.tracker.drain();
        earlier.addAll(source.apply("4").file());
        Run replay = new Run(2, earlier).apply("1");
        replay.term = 2;
        assertEquals(0, replay.apply("7").tracker.unverifiedUntil());
    }

    @Test
    void restoreFollowsTheMajorityOfTheNodes() {
        new Run(1, recorded(2, "9"), recorded(1, "1"), recorded(1, "1")).apply("1");
        assertStops("another result", new Run(2, recorded(2, "9"), recorded(1, "1"), recorded(1, "1")), "9");
        assertStops("'fees'", new Run(2, recorded(2, "1"), recorded(1, "1"), recorded(1, "1")), "1");
    }

    @Test
    void recordsThatANodeHasWithdrawnAreNotCompared() {
        Run wrong = new Run(2).apply("9");
        wrong.tracker.discardRecords();
        assertEquals(0, wrong.apply("9").recorded().lastIndex());
    }

    @Test
    void recordsOfAnEarlierReleaseCompareOnlyRefusals() {
        long[] refused = {OutcomeRecord.listedStep(1, 0, OutcomeRecord.Outcome.REFUSED)};
        byte[] file = new OutcomeRecord(1, 2, 1, 1, 2, refused, new long[0], new long[0]).encode();
        assertEquals(56, file.length, "the released format");
        RecordedOutcomes outcomes = new RecordedOutcomes();
        outcomes.addAll(file);
        assertStops("position 2:0 of the log was refused", new Run(1, outcomes), "5", "5");
    }

    @Test
    void fileGrowsByLessThanTenBytesForEachWriteAlthoughEachHasAChecksum(@TempDir Path folder) throws IOException {
        String[] entries = Stream.generate(() -> "1").limit(1_000).toArray(String[]::new);
        try (FileSystemDisk disk = new FileSystemDisk(folder)) {
            OutcomeFile file = new OutcomeFile(disk);
            for (OutcomeRecord record : new Run(1).apply(entries).tracker.drain()) {
                file.append(record);
            }
            file.close();
            assertTrue(Files.size(folder.resolve(OutcomeFile.NAME)) < 10L * entries.length);
            assertStops("entry 1000 of", new Run(2, file.read()), entries);
            entries[700] = "2";
            assertStops("position 701:0", new Run(1, file.read()), entries);
        }
    }

    @Test
    void damagedFileYieldsOnlyIntactRecords() {
        byte[] intact = new Run(1).apply("1r", "2r", "3r").file();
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
