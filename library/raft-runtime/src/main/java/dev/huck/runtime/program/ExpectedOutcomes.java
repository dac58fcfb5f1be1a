package dev.huck.runtime.program;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.entry.OutcomeRecord.Outcome;
import dev.huck.runtime.entry.RecordedOutcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares a replay with what earlier processes have recorded. A restore has the records of several nodes, one of which may have
 * run a changed program. So a verified replay fails only if more nodes contradict it than agree.
 */
final class ExpectedOutcomes {
    private final List<RecordedOutcomes> byNode;
    private final String files;
    private final boolean isVerified;
    /** The records of the current entry. */
    private final List<OutcomeRecord> current = new ArrayList<>();

    private long index;
    private int acceptedSteps;
    private boolean requiresChecksums;
    private boolean areChecksumsComplete;
    /** It is thrown at the end of the replay, because a different result says more. */
    private @Nullable IncompatibleProgramException uncoveredStep;

    /** @param files tells an operator where the records are */
    ExpectedOutcomes(List<RecordedOutcomes> byNode, String files, boolean isVerified) {
        this.byNode = byNode;
        this.files = files;
        this.isVerified = isVerified;
    }

    /** Returns the last index of which a node has a record; 0 if there is none. */
    long lastIndex() {
        long last = 0;
        for (RecordedOutcomes outcomes : byNode) {
            last = Math.max(last, outcomes.lastIndex());
        }
        return last;
    }

    /** Returns the index of the newest checksum, which is the only one that is compared; 0 if there is none. */
    private long stateIndex() {
        long last = 0;
        for (RecordedOutcomes outcomes : byNode) {
            last = Math.max(last, outcomes.stateIndex());
        }
        return last;
    }

    void requireChecksums(boolean areComplete) {
        areChecksumsComplete = areComplete;
        requiresChecksums = true;
    }

    void refuseUncoveredStep() {
        if (uncoveredStep != null) {
            throw uncoveredStep;
        }
    }

    void beginEntry(LogEntry entry) {
        index = entry.index();
        acceptedSteps = 0;
        current.clear();
        for (RecordedOutcomes outcomes : byNode) {
            OutcomeRecord found = isVerified || current.isEmpty() ? outcomes.find(entry) : null;
            if (found != null) {
                current.add(found);
            }
        }
    }

    /** Returns the outcome of a step of the current entry; null if that is unknown. */
    @Nullable
    Outcome outcomeOf(int step) {
        return current.isEmpty() ? null : current.get(0).outcomeOf(index, step);
    }

    /** Forgets the records of the current entry and all later ones. */
    void discardRest() {
        byNode.forEach(outcomes -> outcomes.discardFrom(index));
        current.clear();
    }

    /** Compares a step of the current entry; see {@link OutcomeTracker#ran}. */
    void compareStep(int step, Command command, int ordinal, @Nullable String error, int resultHash) {
        Outcome outcome = error == null ? Outcome.ACCEPTED : Outcome.REFUSED;
        int otherOutcomes = 0;
        int otherResults = 0;
        int agreeing = 0;
        for (OutcomeRecord record : current) {
            OptionalInt result = isVerified ? record.resultOf(index, acceptedSteps) : OptionalInt.empty();
            if (record.outcomeOf(index, step) != outcome) {
                otherOutcomes++;
            } else if (error != null || result.equals(OptionalInt.of(resultHash))) {
                agreeing++;
            } else if (result.isPresent()) {
                otherResults++;
            }
        }
        acceptedSteps += error == null ? 1 : 0;
        if (otherOutcomes + otherResults > agreeing) {
            throw otherOutcomes > otherResults
                    ? IncompatibleProgramException.outcomeChanged(command, index, ordinal, error, files)
                    : IncompatibleProgramException.resultChanged(command, index, ordinal, files);
        }
        if (requiresChecksums && uncoveredStep == null && (index > stateIndex() || !areChecksumsComplete)) {
            uncoveredStep = IncompatibleProgramException.codeChanged(command, index, ordinal, files);
        }
    }

    /**
     * Compares the state after the current entry, if that entry has the newest checksum.
     *
     * @param checksum returns null if the state has none
     */
    void compareState(Supplier<@Nullable StateChecksum> checksum) {
        StateChecksum own = stateIndex() == index ? checksum.get() : null;
        if (own == null) {
            return;
        }
        List<String> differences = new ArrayList<>();
        int nodes = 0;
        for (RecordedOutcomes outcomes : byNode) {
            if (outcomes.stateIndex() == index) {
                nodes++;
                RecordedState.firstDifference(own, outcomes.state()).ifPresent(differences::add);
            }
        }
        if (2 * differences.size() > nodes) {
            throw IncompatibleProgramException.stateChanged(differences.get(0), index, files);
        }
    }
}
