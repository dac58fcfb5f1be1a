package dev.huck.raft.api;

import java.io.DataOutput;
import java.io.IOException;

/** The state machine's state at one log index, captured so that it can be written while commands continue. */
@FunctionalInterface
public interface Snapshot {

    /**
     * Writes the captured state. Called at most once, on a background thread, so it must not access data that commands
     * change. A {@linkplain #blocking blocking} snapshot is written on the state machine's thread instead.
     *
     * @param out receives the state; {@link Machine#restore} reads it back
     * @throws IOException if writing fails; the snapshot is abandoned and the log kept
     */
    void writeTo(DataOutput out) throws IOException;

    /** Releases the captured state. Called exactly once, after the snapshot was written or abandoned. */
    default void discard() {}

    /**
     * Returns a snapshot that is written while commands wait. Simple, but only suitable for small states.
     *
     * @param writer writes the live state, on the state machine's thread
     * @return the snapshot
     */
    static Snapshot blocking(Snapshot writer) {
        return new BlockingSnapshot(writer);
    }

    /**
     * Disables snapshots: the whole log is kept and replayed at every start.
     *
     * @return the marker for disabled snapshots
     */
    static Snapshot disabled() {
        return BlockingSnapshot.DISABLED;
    }

    /**
     * Whether commands wait while this snapshot is written.
     *
     * @return true for a snapshot from {@link #blocking}
     */
    default boolean isBlocking() {
        return false;
    }

    /**
     * Whether snapshots are disabled.
     *
     * @return true for {@link #disabled}
     */
    default boolean isDisabled() {
        return false;
    }
}
