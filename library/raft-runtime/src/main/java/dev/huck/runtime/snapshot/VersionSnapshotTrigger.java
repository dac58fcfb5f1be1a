package dev.huck.runtime.snapshot;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.RestoreHold;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Requests a snapshot when the state machine's version in use has risen, so that no replay needs the entries of the
 * older versions. It does so too when a restored cluster is released, so that an earlier program, which can read neither the hold nor its
 * release, may take over. State machine thread only.
 */
public final class VersionSnapshotTrigger {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final Replicator replicator;
    /** The version of the last configuration; 0 if there was none. */
    private int version;
    /** The configuration that has raised the version, until a snapshot includes it. Any thread may use it. */
    private final AtomicReference<@Nullable Configuration> unsaved = new AtomicReference<>();

    /** The last entry that has released the cluster. Any thread may read it. */
    private volatile long releaseIndex;

    public VersionSnapshotTrigger(Replicator replicator) {
        this.replicator = replicator;
    }

    /** Continues from a state that is empty, or was restored from a snapshot. */
    public void onStateReplaced(Configuration configuration) {
        version = configuration.members().isEmpty() ? 0 : configuration.machine();
        unsaved.set(null);
    }

    /** Looks at the configuration after an entry was applied. */
    public void onApplied(Configuration configuration) {
        if (configuration.machine() > version && !configuration.members().isEmpty()) {
            if (version != 0) {
                unsaved.set(configuration);
                replicator.requestPersist();
            }
            version = configuration.machine();
        }
    }

    /** Looks at the hold after an entry was applied. */
    public void onApplied(RestoreHold hold) {
        if (hold.releaseIndex() > releaseIndex) {
            releaseIndex = hold.releaseIndex();
            replicator.requestPersist();
        }
    }

    /** Asks again if the snapshot had begun before the version rose, or before the release. Thread-safe. */
    public void onSnapshotSaved(long index) {
        Configuration raised = unsaved.get();
        if (index < releaseIndex || (raised != null && index < raised.index())) {
            replicator.requestPersist();
        } else if (raised != null && unsaved.compareAndSet(raised, null)) {
            LOG.info(
                    "version {} is in use, and this node no longer needs the older versions, except for pending timers and migrations",
                    raised.machine());
        }
    }
}
