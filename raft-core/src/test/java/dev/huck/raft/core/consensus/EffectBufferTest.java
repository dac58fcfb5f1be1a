package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the changes of one event-loop iteration become one write. */
class EffectBufferTest {
    private static final RaftMessage MESSAGE = new TimeoutNow(1, 2, 1);

    private final EffectBuffer buffer = new EffectBuffer();
    private final RaftLog log = new RaftLog(LogPosition.START, 0);

    private static LogEntry entry(long index) {
        return new LogEntry(index, 1, LogEntryCodec.noop(0));
    }

    private RaftEffect.Persist write() {
        return (RaftEffect.Persist) buffer.drain(log, 100).get(0);
    }

    /** The iteration has appended the entries 5 and 6. */
    @ParameterizedTest
    @CsvSource({"4, 4, 0", "5, 0, 0", "6, 0, 1"})
    void onlyEntriesOfEarlierIterationsAreDeletedFromTheLogStore(long from, long truncateFrom, int written) {
        buffer.hardState(1, 0);
        buffer.append(entry(5), false);
        buffer.append(entry(6), false);
        buffer.truncateSuffix(from);
        RaftEffect.Persist write = write();
        assertEquals(truncateFrom, write.truncateFrom());
        assertEquals(written, write.entries().size());
    }

    @ParameterizedTest
    @CsvSource({"3, 7", "7, 3"})
    void lowestTruncationOfAnIterationIsWritten(long first, long second) {
        buffer.truncateSuffix(first);
        buffer.truncateSuffix(second);
        assertEquals(3, write().truncateFrom());
    }

    @Test
    void oneEntryThatMustBeSyncedSyncsItsWholeWriteAndNoOther() {
        buffer.append(entry(1), true);
        buffer.append(entry(2), false);
        assertTrue(write().mustSync());
        buffer.append(entry(3), false);
        assertFalse(write().mustSync());
    }

    @Test
    void resetReplacesTheEarlierChangesOfTheLogAndIsSynced() {
        LogPosition base = new LogPosition(9, 1);
        buffer.truncateSuffix(4);
        buffer.append(entry(4), false);
        buffer.compact(2);
        buffer.reset(base);
        assertEquals(new RaftEffect.Persist(1, null, base, 0, List.of(), 0, true), write());
        assertEquals(100, log.writingSince(200));
    }

    @Test
    void compactionAloneIsAWriteThatNoEntryWaitsFor() {
        buffer.compact(2);
        assertEquals(new RaftEffect.Persist(1, null, null, 0, List.of(), 2, false), write());
        assertEquals(200, log.writingSince(200));
        assertEquals(List.of(), buffer.drain(log, 200));
    }

    @Test
    void messagesWaitForTheWriteOfTheTermAndVote() {
        buffer.hardState(2, 1);
        buffer.send(MESSAGE);
        assertEquals(
                new RaftEffect.SendAfterPersist(1, MESSAGE),
                buffer.drain(log, 0).get(1));
        buffer.persisted(1);
        buffer.send(MESSAGE);
        assertEquals(List.of(new RaftEffect.Send(MESSAGE)), buffer.drain(log, 0));
    }
}
