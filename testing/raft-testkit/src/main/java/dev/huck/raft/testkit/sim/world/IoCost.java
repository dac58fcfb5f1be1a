package dev.huck.raft.testkit.sim.world;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decides how much virtual time an I/O operation takes, and whether it fails. */
@FunctionalInterface
public interface IoCost {
    /** Operations take no time and never fail. */
    IoCost NONE = force -> {};

    /**
     * Spends the operation's time.
     *
     * @param force whether the operation waits for the disk
     */
    void spend(boolean force);

    /**
     * How long a stage pauses before its next task because its disk or machine is slow.
     *
     * @param stage the stage's name
     */
    default long stall(String stage) {
        return 0;
    }

    /** Why a change fails, after about half of it took effect. Null if it succeeds. */
    default @Nullable IOException changeFails() {
        return null;
    }

    /**
     * Why a sync of the log or of a file fails; null if it succeeds. After a failure the unsynced data is lost, and no
     * later sync writes it.
     */
    default @Nullable IOException syncFails(IoGate.Device device) {
        return null;
    }
}
