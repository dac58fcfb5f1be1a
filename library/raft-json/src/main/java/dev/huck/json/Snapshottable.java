package dev.huck.json;

import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;

/**
 * Lets the implementation of a {@linkplain Machines#of typed service} write its own snapshots, while commands continue. Its
 * fields may then have any type. Huck still saves the timers and the idempotency keys. The replicas compare the data only if the
 * implementation is also a {@link ComparableStore}.
 *
 * <p>If the service has been saved as JSON so far, mark its {@link #snapshot} method {@link dev.huck.raft.api.Since} with the
 * next version. Until that version is in use, the fields are still saved as JSON.
 */
public interface Snapshottable {
    /**
     * Captures the state between two commands, as {@link dev.huck.raft.api.Machine#snapshot} does.
     *
     * @return the captured state, which is written on another thread, and so shares nothing that writes change
     */
    Snapshot snapshot();

    /**
     * Replaces the initial state of this new instance by a snapshot.
     *
     * @param in what {@link Snapshot#writeTo} wrote, perhaps in another version of the program; read it to its end
     * @throws IOException if the snapshot is invalid
     */
    void restore(DataInput in) throws IOException;
}
