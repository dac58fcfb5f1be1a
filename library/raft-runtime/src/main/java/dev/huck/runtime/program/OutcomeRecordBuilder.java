package dev.huck.runtime.program;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.entry.OutcomeRecord.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects the outcomes of applied entries in records. An entry that was not ended leaves nothing. */
final class OutcomeRecordBuilder {
    private static final long[] NO_STATE = {};

    private final List<OutcomeRecord> finished = new ArrayList<>();
    private long index;
    private long stamp;

    // The record that is being built. It is empty if last is 0.
    private long first;
    private long last;
    private long term;
    private long minStamp;
    private long maxStamp;
    private final Values steps = new Values();
    private final Values results = new Values();

    private static final class Values {
        private long[] values = new long[16];
        private int count;
        private int countOfEndedEntries;

        void add(long value) {
            if (count == values.length) {
                values = Arrays.copyOf(values, 2 * count);
            }
            values[count++] = value;
        }

        long[] take() {
            long[] taken = Arrays.copyOf(values, countOfEndedEntries);
            count = 0;
            countOfEndedEntries = 0;
            return taken;
        }
    }

    void beginEntry(LogEntry entry) {
        index = entry.index();
        steps.count = steps.countOfEndedEntries;
        results.count = results.countOfEndedEntries;
        if (last != 0 && (index != last + 1 || entry.term() != term)) {
            finishRecord(NO_STATE);
        }
        if (last == 0) {
            first = index;
            term = entry.term();
            minStamp = Long.MAX_VALUE;
            maxStamp = Long.MIN_VALUE;
        }
    }

    void addStep(int step, Outcome outcome) {
        steps.add(OutcomeRecord.listedStep(index - first, step, outcome));
    }

    void addResult(int hash) {
        results.add(OutcomeRecord.result(index - first, hash));
    }

    void endEntry(LogEntry entry, boolean isRecorded) {
        stamp = LogEntryCodec.stamp(entry.payload());
        if (isRecorded) {
            last = index;
            minStamp = Math.min(minStamp, stamp);
            maxStamp = Math.max(maxStamp, stamp);
            steps.countOfEndedEntries = steps.count;
            results.countOfEndedEntries = results.count;
        }
    }

    /** Adds the state after the entry that has just ended. */
    void addState(long[] state) {
        if (last == index) {
            finishRecord(state);
        } else {
            finishRecord(NO_STATE);
            finished.add(OutcomeRecord.ofState(index, term, stamp, state));
        }
    }

    void discardAll() {
        finishRecord(NO_STATE);
        finished.add(OutcomeRecord.DISCARD_ALL);
    }

    boolean hasRecords() {
        return last != 0 || !finished.isEmpty();
    }

    List<OutcomeRecord> drain() {
        finishRecord(NO_STATE);
        List<OutcomeRecord> records = List.copyOf(finished);
        finished.clear();
        return records;
    }

    private void finishRecord(long[] state) {
        if (last != 0) {
            long[] listed = steps.take();
            Arrays.sort(listed);
            finished.add(new OutcomeRecord(first, last, term, minStamp, maxStamp, listed, results.take(), state));
            last = 0;
        }
    }
}
