package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link LogStoreContract} that damages synced entries and checks that no other entries are lost. Needs
 * {@link #faults}.
 */
abstract class LogStoreDamageContract extends LogStoreRecordsContract {
    private static final int PAYLOAD_BYTES = 200;
    private static final int ROUNDS = 12;

    /** Lets a store's test class inherit the tests of damaged entries. */
    LogStoreDamageContract() {}

    /** All intact entries stay readable when other entries are damaged. */
    @Test
    public void damagedEntriesCostNothingButThemselves() throws IOException {
        for (long[] victims : new long[][] {{200}, {1}, {400}, {199, 200, 201}, {1, 2, 150, 151, 300, 399, 400}}) {
            DamagedLogModel expected = damaged(victims);
            expected.assertFoundIn(store());
            expected.assertFoundIn(reopen());
        }
    }

    @Test
    @Tag("long")
    public void aLogOfWhichEveryEntryIsDamagedKeepsItsEnds() throws IOException {
        DamagedLogModel expected = damaged(LongStream.rangeClosed(1, 400).toArray());
        expected.assertFoundIn(store());
        change(expected, new LogChange.TruncateSuffix(1));
    }

    /** Entries can be appended to a log that has damaged entries. */
    @Test
    public void whatFollowsADamagedLogIsAppended() throws IOException {
        for (long[] victims : new long[][] {{200}, {399, 400}}) {
            DamagedLogModel expected = damaged(victims);
            change(expected, new LogChange.Append(uniqueEntries(401, 420, 3)));
            change(expected, new LogChange.Append(uniqueEntries(421, 421, 3)));
        }
    }

    /**
     * Truncates at, before and after the damage, and directly after the damage, where the new last entry is a damaged
     * one.
     */
    @Test
    public void theSuffixIsTruncatedAnywhereInADamagedLog() throws IOException {
        for (long from : new long[] {200, 150, 300, 201, 202, 203, 1}) {
            DamagedLogModel expected = damaged(200, 201, 202, 350);
            change(expected, new LogChange.TruncateSuffix(from));
            change(expected, new LogChange.Append(uniqueEntries(from, from + 9, 4)));
        }
    }

    @Test
    public void thePrefixIsTruncatedAnywhereInADamagedLog() throws IOException {
        for (long through : new long[] {200, 150, 300, 199, 201, 202, 400}) {
            DamagedLogModel expected = damaged(50, 200, 201, 202);
            change(expected, new LogChange.TruncatePrefix(through));
            change(expected, new LogChange.Append(uniqueEntries(401, 410, 4)));
        }
    }

    @Test
    public void aResetDropsAllDamage() throws IOException {
        DamagedLogModel expected = damaged(1, 200, 400);
        change(expected, new LogChange.Reset(new LogPosition(300, 5)));
        change(expected, new LogChange.Append(uniqueEntries(301, 310, 5)));
    }

    /** Alternates random changes and random damage. */
    @Test
    public void aLogThatIsDamagedAgainAndAgainKeepsWhatIsWhole() throws IOException {
        DamagedLogModel expected = damaged(200);
        long seed = seed("random damage");
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < 5; i++) {
                LogChange change = LogChange.random(random, expected.contents(), LogChange.ChangeSize.ANY);
                change.applyTo(store());
                expected.change(change);
            }
            store().sync();
            store().close();
            List<LogEntry> entries = expected.contents().entries();
            for (int i = 0; i < 4 && !entries.isEmpty(); i++) {
                damage(expected, entries.get(random.nextInt(entries.size())));
            }
            expected.assertFoundIn(reopen());
        }
    }

    /** Makes a change and checks that the remaining damage is still reported after reopening. */
    private void change(DamagedLogModel expected, LogChange change) throws IOException {
        change.applyTo(store());
        expected.change(change);
        expected.assertFoundIn(store());
        store().sync();
        expected.assertFoundIn(reopen());
    }

    /**
     * Creates a log of 400 entries in two terms, then syncs, damages and reopens it. Skips the test if it can't
     * damage the store.
     */
    private DamagedLogModel damaged(long... victims) throws IOException {
        assumeDurable();
        assumeOverridden(faults().isPresent(), "faults()");
        LogContents contents = new LogContents();
        LogStore store = store();
        store.reset(LogPosition.START);
        for (List<LogEntry> entries : List.of(uniqueEntries(1, 180, 1), uniqueEntries(181, 400, 2))) {
            store.append(entries);
            contents.append(entries);
        }
        store.sync();
        store.close();
        DamagedLogModel damaged = new DamagedLogModel(contents);
        for (long victim : victims) {
            damage(damaged, damaged.entry(victim));
        }
        assertEquals(contents.last(), reopen().last());
        return damaged;
    }

    /** Damages an intact entry, if its payload is long enough to be found on disk. */
    private void damage(DamagedLogModel log, LogEntry entry) throws IOException {
        Optional<LogStoreFaults> faults = faults();
        if (entry.payload().length >= 16 && !log.isDamaged(entry.index()) && faults.isPresent()) {
            faults.get().damage(directory(), entry);
            log.damage(entry.index());
        }
    }

    /** Entries with unique payloads. */
    private static List<LogEntry> uniqueEntries(long from, long to, long term) {
        List<LogEntry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            byte[] payload = new byte[PAYLOAD_BYTES];
            new Random(31 * index + term).nextBytes(payload);
            entries.add(new LogEntry(index, term, payload));
        }
        return entries;
    }
}
