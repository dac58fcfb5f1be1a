package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.testkit.log.disk.DirectoryTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Damages each record of a closed log store, in a copy, and checks that the damage is either reported or harmless. */
final class DamageInjectionRun {
    /**
     * Only a store that hangs takes this long; a correct store may need many seconds to report a thousand lost entries.
     */
    private static final Duration HANG_TIMEOUT = Duration.ofMinutes(4);

    private static final int TRIES = 2;

    private final LogStoreProvider provider;
    private final Path original;
    private final Path damaged;
    private final LogContents contents;
    private final Random random;
    private final boolean isBrief;
    private int reported;

    /**
     * @param original the directory of a closed store
     * @param damaged the directory for copies, which does not exist yet
     * @param contents the store's contents, all of it synced
     * @param isBrief whether to apply each kind of damage only once, and to read only the ends of a range of entries
     *     that is reported as damaged
     */
    DamageInjectionRun(
            LogStoreProvider provider, Path original, Path damaged, LogContents contents, long seed, boolean isBrief) {
        this.provider = provider;
        this.original = original;
        this.damaged = damaged;
        this.contents = contents;
        this.random = new Random(seed);
        this.isBrief = isBrief;
    }

    void run(List<StoredRecord> records) throws IOException {
        for (StoredRecord record : records) {
            for (RecordDamage damage : RecordDamage.values()) {
                for (int i = 0; i < (isBrief ? 1 : TRIES); i++) {
                    run(records, record, damage);
                }
            }
        }
        assertTrue(reported > 0, "no damage was ever reported: were these records in use?");
    }

    private void run(List<StoredRecord> records, StoredRecord record, RecordDamage damage) throws IOException {
        DirectoryTrees.copy(original, damaged);
        byte[] before = Files.readAllBytes(record.file());
        byte[] after = damage.applyTo(before.clone(), record, records, random);
        Files.write(damaged.resolve(original.relativize(record.file())), after);
        try {
            assertTimeoutPreemptively(HANG_TIMEOUT, this::checkDamagedCopy);
        } catch (Throwable e) { // The failure may be an undeclared checked exception.
            throw new AssertionError(damage + " in " + record + ": " + e.getMessage(), e);
        }
        DirectoryTrees.delete(damaged);
    }

    private void checkDamagedCopy() throws IOException {
        if (isIntact()) {
            checkAppendWorks();
        } else {
            reported++;
            assertTrue(!isIntact(), "damage was reported once, but not when the log was reopened");
        }
    }

    /** Returns true if the log is complete and false if damage is reported. Fails if damage goes unreported. */
    private boolean isIntact() throws IOException {
        try (LogStore store = provider.open(damaged, Durability.HIGH)) {
            assertEquals(contents.base(), store.base(), "base");
            assertEquals(contents.last(), store.last(), "last");
            long damagedThrough = 0;
            for (LogEntry entry : contents.entries()) {
                if (!isBrief || entry.index() >= damagedThrough) {
                    damagedThrough = Math.max(damagedThrough, read(store, entry));
                }
            }
            return damagedThrough == 0;
        } catch (CorruptLogException e) {
            assertNamesFile(e);
            return false;
        }
    }

    /** Returns 0 if the entry is intact; otherwise the last index of the damaged range that begins with the entry. */
    private long read(LogStore store, LogEntry entry) throws IOException {
        try {
            long read = store.read(entry.index(), found -> {
                assertTrue(LogContents.same(entry, found), () -> "entry " + entry.index() + " has changed");
                return false;
            });
            assertEquals(1, read, () -> "entry " + entry.index() + " is missing, and no damage is reported");
            return 0;
        } catch (CorruptLogException e) {
            assertNamesFile(e);
            assertEquals(entry.index(), e.index(), () -> "index of " + e);
            return e.through();
        }
    }

    private void assertNamesFile(CorruptLogException e) {
        assertTrue(String.valueOf(e.getMessage()).contains(damaged.toString()), () -> "the file is named: " + e);
    }

    /** Checks that a log that survived the damage intact can be appended to and reopened. */
    private void checkAppendWorks() throws IOException {
        LogContents expected = new LogContents(contents);
        long next = expected.last().index() + 1;
        LogChange more = new LogChange.Append(
                LogStoreFixture.entries(next, next + 1, expected.last().term()));
        more.applyTo(expected);
        try (LogStore store = provider.open(damaged, Durability.HIGH)) {
            more.applyTo(store);
            store.sync();
        }
        try (LogStore store = provider.open(damaged, Durability.HIGH)) {
            assertEquals(expected, LogContents.of(store), "contents after two more entries");
        }
    }
}
