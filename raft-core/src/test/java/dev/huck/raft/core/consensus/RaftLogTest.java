package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RaftLogTest {
    private static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, LogEntryCodec.noop(index));
    }

    private static RaftLog log(long... terms) {
        RaftLog log = new RaftLog(LogPosition.START, 1 << 20);
        for (int i = 0; i < terms.length; i++) {
            log.append(entry(i + 1, terms[i]));
        }
        return log;
    }

    private static LogEntry sized(long index, int cost) {
        return new LogEntry(index, 1, new byte[cost - ScriptedRaftCluster.ENTRY_OVERHEAD_BYTES]);
    }

    /** Returns a log of term 1 whose entries have these costs. */
    private static RaftLog logOfCosts(long cacheBytes, int... costs) {
        RaftLog log = new RaftLog(LogPosition.START, cacheBytes);
        for (int cost : costs) {
            log.append(sized(log.lastIndex() + 1, cost));
        }
        return log;
    }

    private static void assertCached(long from, long bytes, RaftLog log) {
        assertEquals(from, log.cachedFrom());
        assertEquals(bytes, log.cachedBytes());
        assertEquals(bytes, log.recomputeCachedBytes());
    }

    @Test
    void writeInProgressDoesNotMakeReplacementEntriesDurable() {
        RaftLog log = log(1, 1, 1);
        log.writing(1, 0);
        log.truncateSuffix(2);
        log.append(entry(2, 2));
        log.append(entry(3, 2));
        log.writing(2, 0);
        log.persisted(1);
        assertEquals(1, log.persisted());
        log.synced(1);
        assertEquals(1, log.synced());
        log.persisted(2);
        assertEquals(3, log.persisted());
    }

    @Test
    void completedWriteMakesAllEarlierWritesDurable() {
        RaftLog log = log(1);
        log.writing(1, 0);
        log.append(entry(2, 1));
        log.writing(2, 0);
        log.persisted(2);
        assertEquals(2, log.persisted());
        log.persisted(1);
        assertEquals(2, log.persisted());
    }

    @Test
    void entriesReadBeforeATruncationAreDiscardedAfterIt() {
        RaftLog log = log(1, 1, 1);
        List<LogEntry> read = List.of(entry(1, 1), entry(2, 1), entry(3, 1));
        log.truncateSuffix(2);
        log.append(entry(2, 2));
        log.append(entry(3, 2));
        assertEquals(read.subList(0, 1), log.unchangedPrefix(read, 3));
        assertEquals(List.of(), log.unchangedPrefix(read, 0));
    }

    @Test
    void persistedEntriesDoNotCountAsSyncedUntilTheSync() {
        RaftLog log = log(1, 1);
        log.writing(1, 0);
        log.persisted(1);
        assertEquals(0, log.synced());
        log.synced(1);
        assertEquals(2, log.synced());
    }

    @Test
    void listOfUnsyncedWritesStaysBoundedWithoutSyncs() {
        RaftLog log = new RaftLog(LogPosition.START, 1);
        for (int i = 1; i <= 1000; i++) {
            log.append(entry(i, 1));
            log.writing(i, 0);
            log.persisted(i);
        }
        log.synced(999);
        assertEquals(63, log.synced(), "64 writes are remembered: the oldest ones and the newest");
        log.synced(1000);
        assertEquals(1000, log.synced());
    }

    @Test
    void slotsOfEvictedAndCompactedEntriesAreDropped() {
        RaftLog log = new RaftLog(LogPosition.START, 2000 * 100);
        for (int index = 1; index <= 10_000; index++) {
            log.load(sized(index, 100));
        }
        assertCached(8001, 2000 * 100, log);
        assertTrue(log.cacheSlots() >= 2000 && log.cacheSlots() <= 2 * 2000, log.cacheSlots() + " slots");
        log.compact(10_000);
        assertEquals(0, log.cacheSlots());
    }

    @Test
    void unpersistedEntriesAreNotEvictedFromTheCache() {
        RaftLog log = new RaftLog(LogPosition.START, 1);
        for (int i = 1; i <= 100; i++) {
            log.append(entry(i, 1));
        }
        log.evict(0);
        assertNotNull(log.slice(1, 100, Long.MAX_VALUE));
        log.writing(1, 0);
        log.persisted(1);
        log.append(entry(101, 1));
        log.evict(0);
        assertNull(log.slice(100, 101, Long.MAX_VALUE));
        assertEquals(1, log.slice(101, 101, Long.MAX_VALUE).size());
    }

    @Test
    void cacheKeepsOnlyAFewEntriesThatAreNoLongerNeeded() {
        RaftLog log = new RaftLog(LogPosition.START, 64 << 20);
        for (int i = 1; i <= 8; i++) {
            log.append(new LogEntry(i, 1, new byte[1 << 20]));
        }
        log.writing(1, 0);
        log.persisted(1);
        log.evict(0);
        assertEquals(1, log.cachedFrom(), "a peer that lags may still be sent them");
        log.evict(5);
        assertEquals(6, log.cachedFrom());
        log.evict(8);
        assertTrue(log.cachedBytes() <= 1 << 20);
        assertEquals(log.recomputeCachedBytes(), log.cachedBytes());
    }

    @Test
    void aSliceHoldsAtLeastOneEntryHoweverLarge() {
        RaftLog log = log(1, 1, 1);
        assertEquals(1, log.slice(1, 3, 1).size());
        assertEquals(2, log.slice(1, 2, Long.MAX_VALUE).size());
    }

    @Test
    void truncationAtTheBaseThrowsAssertionError() {
        RaftLog log = new RaftLog(new LogPosition(5, 2), 1 << 20);
        assertEquals(
                "truncation from 5 at or before the base 5",
                assertThrows(AssertionError.class, () -> log.truncateSuffix(5)).getMessage());
    }

    @Test
    void conflictSearchFindsTheLongestCommonPrefixInAtMostOneStepPerTerm() {
        SplittableRandom random = new SplittableRandom(42);
        for (int round = 0; round < 500; round++) {
            long[] shared = terms(random, random.nextInt(20), 1);
            long from = shared.length == 0 ? 1 : shared[shared.length - 1];
            RaftLog leader = log(join(shared, terms(random, random.nextInt(20), from + 1)));
            RaftLog follower = log(join(shared, terms(random, random.nextInt(20), from + 7)));
            // It does not matter which of the two logs has the higher terms, as long as they differ from the fork on.
            LogPosition previous = leader.last();
            int steps = 0;
            while (!follower.contains(previous)) {
                LogPosition hint = follower.conflictHint(previous);
                long agreed = leader.lastPossibleMatch(hint);
                assertTrue(agreed < previous.index(), "no progress from " + previous + " with hint " + hint);
                previous = new LogPosition(agreed, leader.termAt(agreed));
                assertTrue(++steps <= 41);
            }
            assertTrue(
                    previous.index() >= Math.min(shared.length, follower.lastIndex()),
                    "backed up to " + previous + " although " + shared.length + " are shared");
        }
    }

    private static long[] terms(SplittableRandom random, int length, long from) {
        long[] terms = new long[length];
        long term = from;
        for (int i = 0; i < length; i++) {
            term += random.nextInt(4) == 0 ? random.nextInt(1, 3) : 0;
            terms[i] = term;
        }
        return terms;
    }

    private static long[] join(long[] a, long[] b) {
        long[] joined = new long[a.length + b.length];
        System.arraycopy(a, 0, joined, 0, a.length);
        System.arraycopy(b, 0, joined, a.length, b.length);
        return joined;
    }

    @Test
    void termsAreKnownAfterAnyMixOfAppendTruncateAndCompact() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RaftLog log = log();
            List<Long> model = new ArrayList<>(List.of(0L));
            long base = 0;
            long term = 1;
            long sequence = 0;
            for (int step = 0; step < 200; step++) {
                int kind = random.nextInt(10);
                if (kind < 7) {
                    term += random.nextInt(5) == 0 ? 1 : 0;
                    log.append(entry(log.lastIndex() + 1, term));
                    model.add(term);
                } else if (kind < 9 && log.lastIndex() > base) {
                    long from = random.nextLong(base + 1, log.lastIndex() + 1);
                    log.truncateSuffix(from);
                    model.subList((int) from, model.size()).clear();
                } else if (log.lastIndex() > base) {
                    log.writing(++sequence, 0);
                    log.persisted(sequence);
                    base = random.nextLong(base, log.lastIndex() + 1);
                    log.compact(base);
                }
                for (long index = base; index <= log.lastIndex(); index++) {
                    assertEquals(model.get((int) index), log.termAt(index), "seed " + seed + " index " + index);
                }
                assertFalse(log.knowsTerm(base - 1));
            }
        }
    }

    @Test
    void logRefusesAGapAndALowerTermAndKnowsNoTermOutsideItself() {
        RaftLog log = log(1, 3);
        assertThrows(AssertionError.class, () -> log.append(entry(4, 3)));
        assertEquals(
                "term 2 at index 3 follows term 3",
                assertThrows(AssertionError.class, () -> log.append(entry(3, 2)))
                        .getMessage());
        assertThrows(AssertionError.class, () -> log.termAt(3));
    }

    @Test
    void loadingALongLogCachesOnlyWhatFitsTheCache() {
        RaftLog log = new RaftLog(LogPosition.START, 200);
        for (int i = 1; i <= 3000; i++) {
            log.load(sized(i, 100));
        }
        assertCached(2999, 200, log);
        assertEquals(
                List.of(2999L, 3000L),
                log.slice(2999, 3000, 200).stream().map(LogEntry::index).toList());
    }

    @Test
    void truncationAndCompactionRemoveTheirEntriesFromTheCache() {
        RaftLog log = logOfCosts(1 << 20, 100, 200, 400, 800, 1600);
        log.truncateSuffix(5);
        assertCached(1, 1500, log);
        log.compact(2);
        assertCached(3, 1200, log);
        log.compact(4);
        assertCached(5, 0, log);
        assertNull(log.slice(4, 4, 1000));
        assertNull(log.slice(5, 5, 1000));
    }

    @Test
    void entriesThatAreNoLongerCachedCanBeTruncated() {
        RaftLog log = new RaftLog(LogPosition.START, 100);
        for (int i = 1; i <= 3; i++) {
            log.load(sized(i, 100));
        }
        log.truncateSuffix(2);
        assertEquals(new LogPosition(1, 1), log.last());
        assertCached(2, 0, log);
    }

    @Test
    void diskWorkBeforeAReadIsTheOldestUnfinishedWritePlusTheLargestEntry() {
        RaftLog log = logOfCosts(1 << 20, 1000);
        assertEquals(0, log.writingBytes());
        log.writing(1, 0);
        log.append(sized(2, 100));
        log.append(sized(3, 200));
        log.writing(2, 0);
        log.append(sized(4, 400));
        log.writing(3, 0);
        assertEquals(1000, log.writingBytes());
        log.persisted(1);
        assertEquals(300, log.writingBytes());
        assertEquals(1300, log.maxBytesBeforeRead());
    }

    @Test
    void resetForgetsTermsSizesAndWritesInProgress() {
        RaftLog log = log(1, 1, 4, 4, 4);
        log.writing(1, 0);
        log.reset(new LogPosition(3, 2));
        log.persisted(1);
        log.synced(1);
        assertEquals(2, log.termAt(3));
        assertEquals(3, log.persisted());
        assertEquals(3, log.synced());
        assertCached(4, 0, log);
        log.append(entry(4, 2));
        assertEquals(4, log.indexKeeping(0));
    }

    @Test
    void sizesAreKnownInStepsOf64KiB() {
        int half = 32 << 10;
        RaftLog log = logOfCosts(1 << 20, half, half, half, half, half, half);
        assertEquals(5, log.indexKeeping(half));
        assertEquals(3, log.indexKeeping(half + 1));
        assertEquals(3, log.indexKeeping(3L * half));
        assertEquals(1, log.indexKeeping(5L * half));
        assertEquals(0, log.indexKeeping(5L * half + 1));
    }

    @Test
    void truncatedAndCompactedEntriesNoLongerCountForTheLogsSize() {
        int step = 64 << 10;
        RaftLog log = logOfCosts(1 << 20, step, step, step, step, step);
        log.truncateSuffix(5);
        assertEquals(4, log.indexKeeping(0));
        assertEquals(3, log.indexKeeping(step));
        log.compact(2);
        assertEquals(3, log.indexKeeping(step));
        assertEquals(0, log.indexKeeping(2L * step));
        log.truncateSuffix(3);
        assertEquals(0, log.indexKeeping(0));
    }

    @Test
    void conflictSearchEndsBeforeTheOldestTermThatACompactedLogKnows() {
        RaftLog log = log(1, 1, 2, 2, 3, 3);
        log.compact(5);
        assertEquals(6, log.lastPossibleMatch(new LogPosition(6, 3)));
        assertEquals(4, log.lastPossibleMatch(new LogPosition(6, 1)));
    }

    @Test
    void entryOfALowerTermMayReplaceAWholeTerm() {
        RaftLog log = log(1, 3, 3);
        log.truncateSuffix(2);
        log.append(entry(2, 2));
        assertEquals(2, log.termAt(2));
    }
}
