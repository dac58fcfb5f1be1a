package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.SessionTag;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Whether the cluster was restored, and waits for an operator before it runs leader tasks and writes backups. It is part of the
 * default group's state. State machine thread only.
 *
 * <p>No version of the peer protocol guards the hold, because a restored cluster may keep the versions of an old backup. Only a restore
 * begins a hold, by marking the first snapshot. A release that would ignore the hold can't read that mark, and so can't join.
 */
public final class RestoreHold {
    /** Marks a snapshot of a held cluster. The section has no content, and follows the directory of groups. */
    public static final byte FORMAT = 'H';

    /** The command that ends the hold. */
    public static final Command RELEASE = Command.of(SessionTag.ENGINE, "release");

    /** What a node knows about the hold. */
    public enum Status {
        /** The node has applied nothing yet. */
        UNKNOWN,
        HELD,
        /** The cluster was released, or never restored. */
        RELEASED
    }

    private boolean isHeld;
    private long releaseIndex;

    RestoreHold(boolean isHeld) {
        this.isHeld = isHeld;
    }

    /** Whether an internal command is {@link #RELEASE}. */
    public static boolean isRelease(Command command) {
        return command.name().equals(SessionTag.ENGINE) && command.count() == 1 && command.is(0, "release");
    }

    public boolean isHeld() {
        return isHeld;
    }

    /** Returns the last entry with {@link #RELEASE} that was applied since this state was loaded; 0 for none. */
    public long releaseIndex() {
        return releaseIndex;
    }

    void release(long index) {
        isHeld = false;
        releaseIndex = index;
    }

    /** Writes the section of a snapshot. */
    public static void write(boolean isHeld, DataOutput out) throws IOException {
        if (isHeld) {
            out.writeByte(FORMAT);
        }
    }
}
