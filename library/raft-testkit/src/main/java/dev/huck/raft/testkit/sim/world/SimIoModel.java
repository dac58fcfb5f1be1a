package dev.huck.raft.testkit.sim.world;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decides how much virtual time an I/O operation takes, and whether it fails. */
@FunctionalInterface
public interface SimIoModel {
    /** Operations take no time and never fail. */
    SimIoModel NONE = force -> {};

    /**
     * Advances virtual time by the duration of one operation.
     *
     * @param force whether the operation waits for the disk
     */
    void spend(boolean force);

    /**
     * Returns how long a thread stalls before its next task because the disk or the state machine is slow.
     *
     * @param thread the thread's name
     */
    default long stall(String thread) {
        return 0;
    }

    /** Returns the error with which a write fails after about half of it took effect; null if the write succeeds. */
    default @Nullable IOException changeFails() {
        return null;
    }

    /**
     * Returns the error with which a sync of the log or of a file fails; null if the sync succeeds. After a failure the
     * unsynced data is lost, and no later sync writes it.
     */
    default @Nullable IOException syncFails(IoCrashInjector.SyncTarget device) {
        return null;
    }
}
