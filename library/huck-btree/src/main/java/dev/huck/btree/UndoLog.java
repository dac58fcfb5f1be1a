package dev.huck.btree;

import java.util.ArrayList;
import java.util.List;

/**
 * Records how to undo the changes of some trees, and of other state, between {@link #begin} and {@link #commit} or {@link #rollBack}. Their
 * owner must execute the trees' buffered writes before it begins, rolls back or asks for {@link #bytes}.
 */
public final class UndoLog {
    /** The memory of a step, beside the data that it keeps. */
    private static final int STEP_BYTES = 256;

    private final List<BTreeJournal> journals = new ArrayList<>();
    private final List<Runnable> undoSteps = new ArrayList<>();
    private final List<Runnable> commitSteps = new ArrayList<>();
    private long stepBytes;
    private boolean isRecording;

    public boolean isRecording() {
        return isRecording;
    }

    public void begin() {
        isRecording = true;
    }

    void add(BTreeJournal journal) {
        journals.add(journal);
    }

    /**
     * Adds the step that undoes a change outside the trees. Does nothing unless changes are being recorded.
     *
     * @param bytes the memory that only the step keeps in use
     */
    public void onRollBack(Runnable step, long bytes) {
        if (isRecording) {
            undoSteps.add(step);
            stepBytes += STEP_BYTES + bytes;
        }
    }

    /** Postpones a change that no command can see, and that would be costly to undo. */
    public void onCommit(Runnable step) {
        commitSteps.add(step);
        stepBytes += STEP_BYTES;
    }

    /** Estimates the memory of what is recorded. The result is the same on every node. */
    public long bytes(long heapBytes) {
        long sum = stepBytes;
        for (int i = 0; i < journals.size(); i++) {
            sum += journals.get(i).bytes(heapBytes);
        }
        return sum;
    }

    /** Keeps the changes. */
    public void commit() {
        isRecording = false;
        commitSteps.forEach(Runnable::run);
        clear();
    }

    /** Undoes the changes. */
    public void rollBack() {
        isRecording = false;
        journals.forEach(BTreeJournal::undo);
        for (int i = undoSteps.size() - 1; i >= 0; i--) {
            undoSteps.get(i).run();
        }
        clear();
    }

    private void clear() {
        journals.forEach(BTreeJournal::detach);
        journals.clear();
        undoSteps.clear();
        commitSteps.clear();
        stepBytes = 0;
    }
}
