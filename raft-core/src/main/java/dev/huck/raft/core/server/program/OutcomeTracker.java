package dev.huck.raft.core.server.program;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.TimerOutcomes;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.model.entry.OutcomeRecord;
import dev.huck.raft.core.model.entry.OutcomeRecord.Outcome;
import dev.huck.raft.core.model.entry.RecordedOutcomes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records whether each step is accepted or refused, and compares a replay with what an earlier process has recorded.
 * Replies are not compared, because a program may reword them. State machine thread only.
 */
public final class OutcomeTracker {
    private static final int INITIAL_STEPS = 16;
    /** Above the number of any command's step. */
    private static final int FIRST_TIMER_STEP = 1 << 30;

    /** The outcomes that earlier processes have recorded, until the replay has passed them. */
    private List<RecordedOutcomes> earlier = List.of();

    private String files = "";
    /** The earlier outcomes of the current entry; null if it has none. */
    private @Nullable OutcomeRecord expected;
    /** Whether the state includes a step that the members have dropped, so that it will be rebuilt. */
    private boolean awaitsRebuild;

    private boolean hasPassedEarlier;
    private boolean isRecording;
    private long index;

    // The record that is being built. It is empty if last is 0.
    private long first;
    private long last;
    private long term;
    private long minStamp;
    private long maxStamp;
    private long[] steps = new long[INITIAL_STEPS];
    private int stepCount;
    private int stepsOfCompleteEntries;
    private final List<OutcomeRecord> finished = new ArrayList<>();

    /**
     * Sets the outcomes with which the following entries are compared.
     *
     * @param byNode the records of each node that has some
     * @param fileNames tells an operator where the records are
     */
    public void expect(List<RecordedOutcomes> byNode, String fileNames) {
        earlier = byNode;
        files = fileNames;
    }

    /** Records the outcomes of all entries after the expected ones, for {@link #drain}. */
    public void startRecording() {
        isRecording = true;
    }

    public void beginEntry(LogEntry entry) {
        awaitsRebuild &= entry.index() > index;
        index = entry.index();
        expected = earlier.isEmpty() ? null : findEarlier(entry);
        stepCount = stepsOfCompleteEntries;
        if (index != last + 1 || entry.term() != term) {
            finishRecord();
        }
        if (last == 0) {
            first = index;
            term = entry.term();
            minStamp = Long.MAX_VALUE;
            maxStamp = Long.MIN_VALUE;
        }
    }

    private @Nullable OutcomeRecord findEarlier(LogEntry entry) {
        for (RecordedOutcomes outcomes : earlier) {
            OutcomeRecord found = outcomes.find(entry);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the outcome that a step of the current entry had in an earlier process; null if that is unknown. */
    public @Nullable Outcome earlierOutcome(int step) {
        return expected == null || awaitsRebuild ? null : expected.outcomeOf(index, step);
    }

    /**
     * Reports that a step of the current entry has run.
     *
     * @param ordinal the position of the step's command within the entry
     * @param error the step's error; null if the step was accepted
     * @throws IncompatibleProgramException if the step had another outcome in an earlier process
     */
    public void ran(int step, Command command, int ordinal, @Nullable String error) {
        Outcome outcome = error == null ? Outcome.ACCEPTED : Outcome.REFUSED;
        Outcome before = earlierOutcome(step);
        if (before == Outcome.DROPPED) {
            awaitsRebuild = true;
        } else if (before != null && before != outcome) {
            throw IncompatibleProgramException.outcomeChanged(command, index, ordinal, error, files);
        }
        if (error != null) {
            list(step, outcome);
        }
    }

    /**
     * Reports the commands that a tick has run. Each is recorded as a step of its own.
     *
     * @throws IncompatibleProgramException if a command had another outcome in an earlier process
     */
    public void timersRan(int tickStep, List<TimerOutcomes.Outcome> timers, int ordinal) {
        if (earlierOutcome(tickStep) == Outcome.DROPPED) {
            return;
        }
        int firstStep = FIRST_TIMER_STEP + tickStep * TimerOutcomes.MAX_PER_TICK;
        for (int i = 0; i < Math.min(timers.size(), TimerOutcomes.MAX_PER_TICK); i++) {
            ran(firstStep + i, timers.get(i).command(), ordinal, timers.get(i).error());
        }
    }

    /** Reports that a step of the current entry was skipped, as the members have decided. */
    public void dropped(int step) {
        if (earlierOutcome(step) != Outcome.DROPPED) {
            // The earlier process may have run the step, so its later outcomes say nothing about this state.
            earlier.forEach(outcomes -> outcomes.discardFrom(index));
            expected = null;
        }
        list(step, Outcome.DROPPED);
    }

    private void list(int step, Outcome outcome) {
        if (stepCount == steps.length) {
            steps = Arrays.copyOf(steps, 2 * stepCount);
        }
        steps[stepCount++] = OutcomeRecord.listedStep(index - first, step, outcome);
    }

    public void endEntry(LogEntry entry) {
        if (!earlier.isEmpty() && earlier.stream().allMatch(outcomes -> outcomes.lastIndex() < index)) {
            hasPassedEarlier = earlier.stream().anyMatch(outcomes -> outcomes.lastIndex() > 0);
            earlier = List.of();
        }
        if (isRecording && earlier.isEmpty()) {
            long stamp = LogEntryCodec.stamp(entry.payload());
            last = index;
            minStamp = Math.min(minStamp, stamp);
            maxStamp = Math.max(maxStamp, stamp);
            stepsOfCompleteEntries = stepCount;
        }
    }

    /** Whether earlier processes have recorded outcomes, and the replay has repeated them all. */
    public boolean hasPassedEarlier() {
        return hasPassedEarlier;
    }

    /** Whether {@link #drain} would return a record. */
    public boolean hasRecords() {
        return last != 0 || !finished.isEmpty();
    }

    /** Returns the records since the previous call. Call between two entries. */
    public List<OutcomeRecord> drain() {
        finishRecord();
        List<OutcomeRecord> records = List.copyOf(finished);
        finished.clear();
        return records;
    }

    private void finishRecord() {
        if (last != 0) {
            long[] listed = Arrays.copyOf(steps, stepsOfCompleteEntries);
            Arrays.sort(listed);
            finished.add(new OutcomeRecord(first, last, term, minStamp, maxStamp, listed));
        }
        last = 0;
        stepCount = 0;
        stepsOfCompleteEntries = 0;
    }
}
