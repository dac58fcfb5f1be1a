package dev.huck.btree;

import java.util.ArrayDeque;

/**
 * Tracks which captures (point-in-time views) of a tree are in use, and so which tree nodes must be copied before they
 * are changed.
 *
 * <p>Every tree node records the epoch in which it was created, and each capture starts a new epoch. So a node from a
 * later epoch is not part of that capture.
 */
final class CopyOnWriteTracker {
    /** One point-in-time capture of the tree. */
    static final class TreeCapture {
        private final long epoch;
        private volatile boolean released;

        private TreeCapture(long epoch) {
            this.epoch = epoch;
        }

        /** Releases this capture. Thread-safe. */
        void release() {
            released = true;
        }
    }

    private long epoch;
    /** The latest epoch whose nodes may still be read through a capture. */
    private long captured = -1;

    private final ArrayDeque<TreeCapture> inUse = new ArrayDeque<>();

    /** Returns the epoch to record in newly created tree nodes. */
    long epoch() {
        return epoch;
    }

    /** Whether a tree node of the given epoch is part of a capture, and so must be copied before it is changed. */
    boolean isCaptured(long nodeEpoch) {
        return nodeEpoch <= captured;
    }

    /** Whether a capture was in use at the last {@link #refresh}. */
    boolean hasCaptures() {
        return !inUse.isEmpty();
    }

    TreeCapture begin() {
        refresh();
        TreeCapture capture = new TreeCapture(epoch);
        inUse.add(capture);
        captured = epoch;
        epoch++;
        return capture;
    }

    /** Discards the captures that have been released. */
    void refresh() {
        if (!inUse.isEmpty()) {
            inUse.removeIf(capture -> capture.released);
            captured = inUse.isEmpty() ? -1 : inUse.getLast().epoch;
        }
    }
}
