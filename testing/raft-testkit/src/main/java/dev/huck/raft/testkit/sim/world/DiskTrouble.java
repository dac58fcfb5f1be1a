package dev.huck.raft.testkit.sim.world;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The faults of a machine's disk. They outlive processes. */
public final class DiskTrouble {
    private boolean changeFails;
    private IoGate.@Nullable Device syncFails;
    private boolean dead;
    private long fullUntil;
    private long hangs;
    private boolean stuck;

    /** The next change fails halfway. */
    public void failChange() {
        changeFails = true;
    }

    /** The next sync of the log or of a file fails. Later syncs report success. */
    public void failSync(IoGate.Device device) {
        syncFails = device;
    }

    /** Whether such a failure is still pending. */
    boolean isArmed() {
        return changeFails || syncFails != null;
    }

    /** Every operation fails from now on. */
    public void die() {
        dead = true;
    }

    /** The disk is full for a while. */
    public void fill(long until) {
        fullUntil = Math.max(fullUntil, until);
    }

    /** Delays the next sync. */
    public void hang(long nanos) {
        hangs = nanos;
    }

    /** Syncs hang forever. */
    public void stick() {
        stuck = true;
    }

    public boolean isStuck() {
        return stuck;
    }

    /** Removes all faults, as if the content had moved to another disk. */
    public void mend() {
        changeFails = false;
        syncFails = null;
        dead = false;
        fullUntil = 0;
        hangs = 0;
    }

    public long takeHang() {
        long nanos = hangs;
        hangs = 0;
        return nanos;
    }

    @Nullable
    public IOException change(long now) {
        if (dead) {
            return new IOException("Input/output error");
        }
        if (now < fullUntil) {
            return new IOException("No space left on device");
        }
        boolean fails = changeFails;
        changeFails = false;
        return fails ? new IOException("Input/output error") : null;
    }

    @Nullable
    public IOException sync(IoGate.Device device) {
        boolean fails = syncFails == device || dead;
        if (fails) {
            syncFails = null;
        }
        return fails ? new IOException("Input/output error") : null;
    }
}
