package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;

/** Checks that one process calls its state on disk only as {@link dev.huck.raft.api.DiskState} promises. */
public final class DiskStateUseCheck {
    private final InvariantViolationReporter report;
    private final String nodeName;

    private boolean isCreated;
    private boolean isOpened;
    private boolean isClosed;
    private boolean hasFailed;
    private boolean isJustCleared;
    /** Whether the data may be left over from a discarded state, or from a snapshot that was not installed in full. */
    private boolean needsClearing;

    private int openSnapshots;

    public DiskStateUseCheck(InvariantViolationReporter report, String nodeName) {
        this.report = report;
        this.nodeName = nodeName;
    }

    public void created() {
        require(!isCreated, "creates a second state machine");
        isCreated = true;
    }

    /** Records the opening of a state that is committed up to the given index. */
    public void opened(long index) {
        require(!isOpened, "opens its state twice");
        isOpened = true;
        needsClearing = index == 0;
    }

    public void committing(long index) {
        requireUsable("commits");
        require(index == 0 || !needsClearing, "commits leftover data that it has not cleared");
        needsClearing |= index == 0 && !isJustCleared;
        isJustCleared = false;
    }

    public void rollingBack() {
        requireUsable("rolls back");
        isJustCleared = false;
    }

    public void clearing() {
        requireUsable("clears");
        require(openSnapshots == 0, "clears its state before it has discarded a snapshot");
        isJustCleared = true;
        needsClearing = false;
    }

    public void restoring() {
        requireUsable("restores");
        require(isJustCleared, "restores its state without clearing it first");
        isJustCleared = false;
    }

    /**
     * Records that a snapshot is captured.
     *
     * @param mayBeNeeded whether a peer or the operator may have asked for the snapshot
     */
    public void capturing(boolean mayBeNeeded) {
        requireUsable("captures");
        require(mayBeNeeded, "captures a snapshot that nobody needs");
        openSnapshots++;
    }

    /** Records that a snapshot is written, which may have been discarded before. */
    public void writingSnapshot(boolean isDiscarded) {
        require(!isDiscarded, "reads a snapshot that it has discarded");
    }

    /** Records that a snapshot is discarded, which may have been discarded before. */
    public void discardingSnapshot(boolean isDiscarded) {
        require(!isDiscarded, "discards a snapshot twice");
        openSnapshots--;
    }

    /** Records that a change of the store has thrown an exception. */
    public void failed() {
        hasFailed = true;
    }

    public void closing() {
        require(isOpened && !isClosed, "closes its state, which is not open");
        require(openSnapshots == 0, "closes its state before it has discarded a snapshot");
        isClosed = true;
    }

    /** Records that the node has stopped in an orderly way. */
    public void stopped() {
        require(isOpened == isClosed, "has stopped without closing its state");
    }

    private void requireUsable(String verb) {
        require(isOpened && !isClosed, verb + " its state, which is not open");
        require(!hasFailed, verb + " its state after the store has failed");
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            report.violated("the node keeps the contract of DiskState", nodeName + " " + otherwise);
        }
    }
}
