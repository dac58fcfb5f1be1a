package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import java.io.IOException;
import java.util.Optional;

/** One process's state on disk, which can leave in its host's state folder what a crash would leave. */
public interface CrashableStore extends DiskState {
    /** Returns the state machine that runs commands on this store. */
    Machine machine();

    /** Captures the committed state for a comparison, as {@link Machine#comparableState} does. */
    default Optional<ComparableState> comparableState() {
        return machine().comparableState();
    }

    /** Like {@link #commit}, but the commit may or may not become durable. Only a crash or a close follows. */
    void commitPartly(CommitPoint point) throws IOException;

    /** Called when the process dies, which may be in the middle of another method. */
    void crash();
}
