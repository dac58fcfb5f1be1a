package dev.huck.raft.core.server.apply;

import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.core.platform.env.BatchingQueue;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.platform.logging.EngineLogger;
import dev.huck.raft.core.platform.storage.ProgressTracker;
import dev.huck.raft.core.server.acl.Authenticator;
import dev.huck.raft.core.server.machine.ReplicatedState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Tracks a node's startup: the loading of its snapshot, during which clients may connect, and the replay of its log. */
public final class StateMachineStartup {
    /** The error for a request that can't wait until the node has started. */
    public static final String STARTING_ERROR = "LOADING this node is loading its snapshot; nothing was done";

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final ReplicatedState state;
    private final BatchingQueue<Runnable> tasks;
    private final Authenticator authenticator;
    private final ProgressTracker replayProgress;
    /** The last index in this node's log at startup. */
    private long startupLastIndex = Long.MAX_VALUE;
    /** The applied index at startup, after which the replay of the log begins. */
    private long replayStartIndex;

    private boolean hasReplayedLog;
    private volatile @Nullable NodeStatus startupStatus;
    private volatile int versionInUse;

    StateMachineStartup(
            NodeEnvironment env, ReplicatedState state, BatchingQueue<Runnable> tasks, Authenticator authenticator) {
        this.state = state;
        this.tasks = tasks;
        this.authenticator = authenticator;
        this.replayProgress = new ProgressTracker("replaying the log", "entries", env::nanoTime, LOG::info);
    }

    /**
     * Whether clients are connected before the engine exists. Meanwhile the state machine thread runs no task, and
     * neither the replicator nor the cluster may be called. Thread-safe.
     */
    public boolean isStarting() {
        return startupStatus != null;
    }

    /** Returns the node's status while the node {@linkplain #isStarting is starting}; otherwise null. Thread-safe. */
    public @Nullable NodeStatus status() {
        return startupStatus;
    }

    /** Returns the state machine's command version in use; 0 until the log is replayed. Thread-safe. */
    public int versionInUse() {
        return versionInUse;
    }

    void admitClients(NodeStatus status, Runnable acceptClients) {
        if (!isStarting()) {
            tasks.suspend();
            startupStatus = status;
            acceptClients.run();
        }
    }

    /** Lets the waiting commands and tasks run. Only allowed while the node {@linkplain #isStarting is starting}. */
    public void finish() {
        startupStatus = null;
        tasks.resume();
    }

    void beginReplay(long lastIndex) {
        startupLastIndex = lastIndex;
        replayStartIndex = state.index();
        checkReplay();
    }

    /** Whether all entries that were in the log at startup are applied. State machine thread only. */
    boolean hasReplayedLog() {
        return hasReplayedLog;
    }

    void checkReplay() {
        if (state.index() >= startupLastIndex) {
            startupLastIndex = Long.MAX_VALUE;
            hasReplayedLog = true;
            replayProgress.finish();
            authenticator.markCaughtUp();
        } else if (startupLastIndex != Long.MAX_VALUE && state.index() > replayStartIndex) {
            // The replay begins with its first entry, because the node may wait long for a leader before that.
            if (replayProgress.current() == null) {
                replayProgress.begin(startupLastIndex - replayStartIndex);
            }
            replayProgress.advanceTo(state.index() - replayStartIndex);
        }
        if (hasReplayedLog && !state.configuration().members().isEmpty()) {
            versionInUse = Math.max(versionInUse, state.configuration().machine()); // The version is never lowered.
        }
    }
}
