package dev.huck.runtime.node;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A supplier of state machines that is also told the entries that they are given. Only the test kit implements it. */
public interface CommitRecorder {
    /**
     * Called when a node opens its replica of a group.
     *
     * @param replica null for the default group
     * @return the listener that gets committed entries before they are applied, some of them twice
     */
    Consumer<List<LogEntry>> record(@Nullable ReplicaIdentity replica, SnapshotStore snapshots);
}
