package dev.huck.raft.testkit.sim.world;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The active and pending faults of a host's disk. They outlive the host's processes. */
public final class DiskFaultState {
    private boolean changeFails;
    private IoCrashInjector.@Nullable SyncTarget syncFails;
    private boolean dead;
    private long fullUntil;
    private long hangs;
    private boolean stuck;

    /** Makes the next write fail halfway. */
    public void failChange() {
        changeFails = true;
    }

    /** Makes the next sync of the log or of a file fail. Later syncs report success. */
    public void failSync(IoCrashInjector.SyncTarget device) {
        syncFails = device;
    }

    /** Whether an injected failure of a write or a sync is still pending. */
    boolean isArmed() {
        return changeFails || syncFails != null;
    }

    /** Makes every disk operation fail from now on. */
    public void failPermanently() {
        dead = true;
    }

    /** Makes the disk full until the given time. */
    public void fill(long until) {
        fullUntil = Math.max(fullUntil, until);
    }

    /** Delays the next sync. */
    public void hang(long nanos) {
        hangs = nanos;
    }

    /** Makes all syncs hang forever. */
    public void hangForever() {
        stuck = true;
    }

    public boolean isStuck() {
        return stuck;
    }

    /** Removes all faults, as if the content had moved to another disk. */
    public void repair() {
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
    public IOException sync(IoCrashInjector.SyncTarget device) {
        boolean fails = syncFails == device || dead;
        if (fails) {
            syncFails = null;
        }
        return fails ? new IOException("Input/output error") : null;
    }
}
