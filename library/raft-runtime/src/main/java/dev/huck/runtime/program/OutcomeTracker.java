package dev.huck.runtime.program;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.entry.OutcomeRecord.Outcome;
import dev.huck.runtime.entry.RecordedOutcomes;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records whether each step is accepted or refused, and compares a replay with what an earlier process has recorded. If the
 * {@linkplain Machine#isReplayVerified replay is verified}, that includes the results of accepted steps and the state's checksum.
 * Errors are never compared, because a program may reword them. State machine thread only.
 */
public final class OutcomeTracker {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    /** Above the number of any command's step. */
    private static final int FIRST_TIMER_STEP = 1 << 30;

    private final OutcomeRecordBuilder records = new OutcomeRecordBuilder();
    /** The outcomes that earlier processes have recorded; null once the replay has passed them. */
    private @Nullable ExpectedOutcomes earlier;
    /** Returns the current state machine; null unless its replay is verified. */
    private @Nullable Supplier<Machine> verified;
    /** Whether the state includes a step that the members have dropped, so that it will be rebuilt. */
    private boolean awaitsRebuild;

    private boolean hasPassedEarlier;
    private boolean isRecording;
    private boolean hasWarnedOfChecksum;
    private long index;
    private long lastStepIndex;
    /** Whether a step has run since the state was loaded or recorded. */
    private boolean isStateChanged;

    /** Also records and compares results and checksums. Call before {@link #expect}. */
    public void verify(Supplier<Machine> currentMachine) {
        verified = currentMachine;
    }

    /**
     * Sets the outcomes with which the following entries are compared.
     *
     * @param byNode the records of each node that has some
     * @param fileNames tells an operator where the records are
     */
    public void expect(List<RecordedOutcomes> byNode, String fileNames) {
        earlier = new ExpectedOutcomes(byNode, fileNames, verified != null);
    }

    /** Makes the replay refuse the expected steps that no checksum covers, because the program's code has changed. */
    public void requireChecksums(boolean areComplete) {
        Objects.requireNonNull(earlier).requireChecksums(areComplete);
    }

    /** Records the outcomes of all entries after the expected ones, for {@link #drain}. */
    public void startRecording() {
        isRecording = true;
    }

    public boolean isRecording() {
        return isRecording;
    }

    /**
     * Withdraws the records of a verified replay, and stops recording, because this node differs from the majority. Its wrong
     * records would otherwise stop the right program.
     */
    public void discardRecords() {
        if (verified != null) {
            earlier = null;
            isRecording = false;
            records.discardAll();
        }
    }

    /** Stops comparing with earlier processes, whose state has been replaced with another node's. */
    public void forgetEarlier() {
        earlier = null;
    }

    /** Like {@link #discardRecords}, but records the replay that follows. */
    public void restartRecords() {
        boolean wasRecording = isRecording;
        discardRecords();
        isRecording = wasRecording;
    }

    /** Continues after a state that was loaded from a snapshot. */
    public void onStateReplaced(long stateIndex) {
        index = stateIndex;
        lastStepIndex = 0;
        awaitsRebuild = false;
        isStateChanged = false;
    }

    public void beginEntry(LogEntry entry) {
        awaitsRebuild &= entry.index() > index;
        index = entry.index();
        if (earlier != null) {
            earlier.beginEntry(entry);
        }
        records.beginEntry(entry);
    }

    /** Returns the outcome that a step of the current entry had in an earlier process; null if that is unknown. */
    public @Nullable Outcome earlierOutcome(int step) {
        return earlier == null || awaitsRebuild ? null : earlier.outcomeOf(step);
    }

    /**
     * Reports that a step of the current entry has run.
     *
     * @param ordinal the position of the step's command within the entry
     * @param error the step's error; null if the step was accepted
     * @param resultHash the hash of an accepted step's result
     * @throws IncompatibleProgramException if the step had another outcome in an earlier process
     */
    public void ran(int step, Command command, int ordinal, @Nullable String error, long resultHash) {
        Outcome before = earlierOutcome(step);
        if (before == Outcome.DROPPED) {
            awaitsRebuild = true;
        } else if (before != null && earlier != null) {
            earlier.compareStep(step, command, ordinal, error, Long.hashCode(resultHash));
        }
        if (error != null) {
            records.addStep(step, Outcome.REFUSED);
        }
        if (verified != null) {
            lastStepIndex = index;
            isStateChanged = true;
            if (error == null) {
                records.addResult(Long.hashCode(resultHash));
            }
        }
    }

    /**
     * Reports the commands that a tick has run. Each is recorded as a step of its own.
     *
     * @throws IncompatibleProgramException if a command had another outcome in an earlier process
     */
    public void timersRan(int tickStep, List<SchemaAware.TimerOutcome> timers, int ordinal) {
        if (earlierOutcome(tickStep) == Outcome.DROPPED) {
            return;
        }
        int firstStep = FIRST_TIMER_STEP + tickStep * SchemaAware.MAX_TIMERS_PER_TICK;
        for (int i = 0; i < Math.min(timers.size(), SchemaAware.MAX_TIMERS_PER_TICK); i++) {
            SchemaAware.TimerOutcome timer = timers.get(i);
            ran(firstStep + i, timer.command(), ordinal, timer.error(), timer.resultHash());
        }
    }

    /** Reports that a step of the current entry was skipped, as the members have decided. */
    public void dropped(int step) {
        if (earlier != null && earlierOutcome(step) != Outcome.DROPPED) {
            // The earlier process may have run the step, so its later outcomes say nothing about this state.
            earlier.discardRest();
        }
        records.addStep(step, Outcome.DROPPED);
    }

    /**
     * Reports that all steps of the current entry have run.
     *
     * @throws IncompatibleProgramException if an earlier process had another state after this entry
     */
    public void endEntry(LogEntry entry) {
        if (earlier != null && earlier.lastIndex() <= index && !awaitsRebuild) {
            earlier.refuseUncoveredStep();
        }
        if (earlier != null && earlier.lastIndex() < index) {
            hasPassedEarlier = earlier.lastIndex() > 0;
            earlier = null;
        } else if (earlier != null && isStateChanged && !awaitsRebuild) {
            earlier.compareState(this::checksum);
        }
        records.endEntry(entry, isRecording && earlier == null);
    }

    /** A state without a checksum must not stop the node, so its replay compares only the results. */
    private @Nullable StateChecksum checksum() {
        try {
            return verified == null
                    ? null
                    : verified.get().comparableState().map(StateChecksum::of).orElse(null);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            if (!hasWarnedOfChecksum) {
                LOG.warn("can't compute the state's checksum, so a replay compares only results: {}", e.toString());
            }
            hasWarnedOfChecksum = true;
            return null;
        }
    }

    /**
     * Returns the index that a verified replay must reach before its state may be served or saved; 0 if there is none. A wrong
     * change may show only in a later result or checksum, and the previous program must then still find the right state.
     */
    public long unverifiedUntil() {
        return isStateChanged && earlier != null && earlier.lastIndex() > index ? earlier.lastIndex() : 0;
    }

    /** Returns the last entry in which a verified machine has run a step since its state was loaded; 0 if there is none. */
    public long lastStepIndex() {
        return lastStepIndex;
    }

    /** Whether a verified machine's state has changed since it was last recorded, and no replay is in progress. */
    public boolean isStateUnrecorded() {
        return isStateChanged && isRecording && !awaitsRebuild && (earlier == null || earlier.lastIndex() <= index);
    }

    /** Records the checksum of an {@linkplain #isStateUnrecorded unrecorded} state. Call between two entries. */
    public void recordState() {
        isStateChanged = false;
        StateChecksum checksum = checksum();
        if (checksum != null) {
            records.addState(RecordedState.of(checksum));
        }
    }

    /** Notes that a state on disk was committed, so that no replay will compute it again. */
    public void onStateCommitted() {
        isStateChanged = false;
    }

    /** Whether earlier processes have recorded outcomes, and the replay has repeated them all. */
    public boolean hasPassedEarlier() {
        return hasPassedEarlier;
    }

    /** Whether {@link #drain} would return a record. */
    public boolean hasRecords() {
        return records.hasRecords();
    }

    /** Returns the records since the previous call. Call between two entries. */
    public List<OutcomeRecord> drain() {
        return records.drain();
    }
}
