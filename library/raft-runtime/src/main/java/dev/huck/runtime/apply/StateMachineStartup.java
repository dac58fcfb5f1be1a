package dev.huck.runtime.apply;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.snapshot.file.ProgressTracker;
import dev.huck.runtime.user.AclRuleException;
import dev.huck.runtime.user.AclUserTable;
import dev.huck.runtime.user.AuthenticationUserTable;
import dev.huck.runtime.user.Authenticator;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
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
    private final AuthenticationUserTable users;
    private final LongSupplier clock;
    private final ProgressTracker replayProgress;
    /** The last index in this node's log at startup. */
    private long startupLastIndex = Long.MAX_VALUE;
    /** The applied index at startup, after which the replay of the log begins. */
    private long replayStartIndex;

    private boolean hasReplayedLog;
    private volatile @Nullable NodeStatus startupStatus;
    private volatile int versionInUse;
    private volatile OptionalLong startedAt = OptionalLong.empty();

    StateMachineStartup(
            NodeEnvironment env,
            ReplicatedState state,
            BatchingQueue<Runnable> tasks,
            Authenticator authenticator,
            AuthenticationUserTable users) {
        this.users = users;
        this.clock = env::nanoTime;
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

    /** See {@link dev.huck.runtime.engine.ReplicatedMachine#previewUsers}. Thread-safe. */
    void previewUsers(LogEntry entry) {
        users.preview(entry.index(), before -> {
            AclUserTable after = before;
            for (EntryCommandReader call = LogEntryCodec.reader(entry.payload()); call.next(); ) {
                try {
                    if (call.isEngineCommand() && InternalLogCommands.isUserChange(call.command())) {
                        after = InternalLogCommands.changeUsers(after, call.command());
                    }
                } catch (AclRuleException | CommandException refused) {
                    // Applying the command will change nothing either.
                }
            }
            return after;
        });
    }

    /** Returns for how long the engine has been running. Thread-safe. */
    long nanosSinceStart() {
        long now = clock.getAsLong();
        return now - startedAt.orElse(now);
    }

    void beginReplay(long lastIndex) {
        startedAt = OptionalLong.of(clock.getAsLong());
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
