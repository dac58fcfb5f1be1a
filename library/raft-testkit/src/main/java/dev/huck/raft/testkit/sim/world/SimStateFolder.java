package dev.huck.raft.testkit.sim.world;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The folder in which a state machine on a simulated host keeps its state, as the host's next process finds it. */
public final class SimStateFolder {
    private SortedMap<String, byte[]> files = Collections.emptySortedMap();
    private long committedIndex;
    /** The index of a commit whose outcome is unknown; otherwise equal to the committed index. */
    private long interruptedIndex;

    private boolean isUsed;

    /** Returns the contents of the files by their relative paths. The arrays must not be changed. */
    public SortedMap<String, byte[]> files() {
        return files;
    }

    /** Replaces all files. */
    public void files(SortedMap<String, byte[]> contents) {
        files = Collections.unmodifiableSortedMap(new TreeMap<>(contents));
    }

    /** Returns the index of the last commit that is known to be durable; 0 if there is no usable state. */
    public long committedIndex() {
        return committedIndex;
    }

    /** Records a durable commit. */
    public void committed(long index) {
        committedIndex = index;
        interruptedIndex = index;
        isUsed = true;
    }

    /** Records a commit that may or may not have become durable. */
    public void commitInterrupted(long index) {
        interruptedIndex = index;
    }

    /** Whether a correct store may find this index when it opens the folder. */
    public boolean mayBeCommittedAt(long index) {
        return index == committedIndex || index == interruptedIndex;
    }

    /** Whether a state machine has opened this folder. */
    public boolean isUsed() {
        return isUsed;
    }

    /** Whether the folder holds a usable state that contains these eight bytes. */
    public boolean contains(long mark) {
        for (byte[] file : files.values()) {
            ByteBuffer content = ByteBuffer.wrap(file);
            for (int at = 0; committedIndex > 0 && at + Long.BYTES <= file.length; at++) {
                if (content.getLong(at) == mark) {
                    return true;
                }
            }
        }
        return false;
    }

    SimStateFolder copy() {
        SimStateFolder copy = new SimStateFolder();
        copy.files = files;
        copy.committedIndex = committedIndex;
        copy.interruptedIndex = interruptedIndex;
        copy.isUsed = isUsed;
        return copy;
    }
}
