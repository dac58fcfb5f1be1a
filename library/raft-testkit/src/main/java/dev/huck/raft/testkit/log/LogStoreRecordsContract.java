package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The part of {@link LogStoreContract} that tests the detection of damaged records. */
abstract class LogStoreRecordsContract extends LogStoreCrashContract {
    /** A payload size that is larger than a single write of any store. */
    private static final int LARGE = 1_200_000;

    /** Lets a store's test class inherit the tests of damaged records. */
    LogStoreRecordsContract() {}

    @Test
    public void aDamagedEntryIsReportedByItsIndexAndNeverHandedOver() throws IOException {
        assumeDurable();
        Optional<LogStoreFaults> faults = faults();
        assumeOverridden(faults.isPresent(), "faults()");
        List<LogEntry> entries = new ArrayList<>(entries(1, 400, 1));
        byte[] payload = new byte[300];
        new Random(7).nextBytes(payload);
        LogEntry victim = new LogEntry(200, 1, payload);
        entries.set(199, victim);
        store().append(entries);
        store().sync();
        store().close();
        faults.get().damage(directory(), victim);
        List<LogEntry> handedOver = new ArrayList<>();
        CorruptLogException reported = assertThrows(CorruptLogException.class, () -> reopen().read(1, handedOver::add));
        assertEquals(200, reported.index());
        String message = String.valueOf(reported.getMessage());
        try (Stream<Path> files = Files.walk(directory())) {
            assertTrue(
                    files.filter(Files::isRegularFile).anyMatch(file -> message.contains(file.toString())),
                    () -> "the file is named: " + message);
        }
        assertEntries(entries.subList(0, handedOver.size()), handedOver);
        assertTrue(handedOver.size() < 200);
    }

    @Test
    @Tag("long")
    public void damageToAnyRecordIsReportedOrDoesNoHarm() throws IOException {
        assumeDurable();
        LogContents contents = writeTruncatedAndCompactedLog();
        List<StoredRecord> records =
                faults().isEmpty() ? List.of() : faults().get().records(directory());
        assumeOverridden(!records.isEmpty(), "faults() with records()");
        new DamageInjectionRun(provider(), directory(), inTemporary("damaged"), contents, seed("damage"), runsBriefly())
                .run(records);
    }

    /**
     * Writes a log that was truncated, compacted and reopened, with a large entry and enough small ones that a B-tree
     * has inner pages.
     */
    private LogContents writeTruncatedAndCompactedLog() throws IOException {
        List<LogChange> changes = List.of(
                new LogChange.Append(entries(1, 40, 1)),
                new LogChange.TruncatePrefix(5),
                new LogChange.TruncateSuffix(31),
                new LogChange.Append(entries(31, 50, 2)),
                new LogChange.Sync(),
                new LogChange.Append(List.of(new LogEntry(51, 2, new byte[LARGE]))),
                new LogChange.TruncatePrefix(20),
                new LogChange.Append(entries(52, 1_000, 3)),
                new LogChange.Sync());
        LogContents contents = new LogContents();
        for (LogChange change : changes) {
            change.applyTo(contents);
            change.applyTo(change instanceof LogChange.TruncatePrefix ? reopen() : store());
        }
        store().close();
        return contents;
    }
}
