package dev.huck.raft.core.engine;

import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.model.message.DigestMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which the {@link Replicator} drives the state machine and answers its clients. The methods
 * queue work and return at once. Any thread may call them, but calls whose order matters must come from the same
 * thread.
 */
public interface ReplicatedMachine {
    /** How long a clean stop waits for its snapshot. Supervisors commonly kill a process after a minute. */
    long SAVE_AT_CLOSE_SECONDS = 40;

    /**
     * Starts the state machine thread, which may call the replicator from this point on.
     *
     * @param logged the last index in this node's log at startup; entries up to this index are replayed without
     *     publishing their messages
     */
    void start(long logged);

    /**
     * Applies committed entries, and reports progress through {@link Replicator#applied}. Entries that are already
     * applied are skipped. After a state machine failure, all entries are skipped until the replicator sends them
     * again.
     *
     * @param entries the committed entries, in log order
     * @param requests for each entry, the requests of this node's clients, indexed by ordinal; null if the entry has no
     *     such request. A request is included as long as its connection may still hold it, even if the request has
     *     failed meanwhile
     */
    void apply(List<LogEntry> entries, List<? extends ClientRequest @Nullable []> requests);

    /**
     * Allows reads to run once the state machine has applied the read index.
     *
     * @param reads the reads that the leader has confirmed, in the order of submission
     * @param term the term of the leader lease that admitted the reads, which is checked again after each read; 0 if a
     *     quorum confirmed the reads
     */
    void readReady(List<? extends ClientRequest> reads, long index, long term);

    /**
     * Reports that all entries committed at a given time are at or below an index. Reads with a staleness bound use
     * this information.
     *
     * @param at the time at which the read index was requested, on this node's monotonic clock
     */
    void onCommitIndexConfirmed(long index, long at);

    /**
     * Fails requests with an error reply, keeping the reply order of each connection. Requests that are already
     * answered are skipped.
     *
     * @param requests the requests, which may belong to different connections
     * @param error an error reply that starts with its code. {@code TRY host:port} means that another node is the
     *     leader, and is translated into the form that {@code --redirect} selects
     */
    void fail(List<? extends ClientRequest> requests, String error);

    /**
     * Returns requests to the server because no leader accepted them during a leader change. The server submits them
     * again when a leader is known, or fails them after a timeout.
     *
     * @param requests the requests of any connections, in the order of each connection; {@link ClientRequest#willReturn} was
     *     called for each request
     */
    void returnRequests(List<? extends ClientRequest> requests);

    /**
     * Hands over requests that were forwarded to the leader of an earlier term and never answered. The writes among
     * them may be in the log, where the server recognizes them by their origin. A write that has not appeared before
     * the first applied entry of a later term will never be committed, and is submitted again.
     *
     * @param requests the requests of any connections, in the order of each connection; {@link ClientRequest#willReturn} was
     *     called for each request, and all writes have an {@linkplain ClientRequest#origin origin}
     * @param term the only term in which the writes can have been appended to the log
     */
    void resolveFromLog(List<? extends ClientRequest> requests, long term);

    /**
     * Reports that the leader has changed.
     *
     * @param leader the new leader's address; null if no leader is known
     */
    void onLeaderChanged(@Nullable String leader);

    /** Reports whether the newest configuration lacks this node, which then receives no more entries. */
    default void onMembershipChanged(boolean isRemoved) {}

    /**
     * Passes the leader's reply to a forwarded command on to the client.
     *
     * @param index the log index that the reply reflects
     * @param reply the reply, as encoded by the leader
     */
    void relayReply(ClientRequest request, long index, byte[] reply);

    /**
     * Takes a snapshot of the current state. The result is reported through {@link Replicator#snapshotSaved} or
     * {@link Replicator#snapshotAbandoned}.
     */
    void takeSnapshot();

    /**
     * Like {@link #takeSnapshot}, but only so that the log can be compacted: a state on disk is committed, and its
     * snapshot is a marker without data.
     */
    void persistState();

    /** Writes an entry that only advances replicated time, if the group has a leader. Thread-safe. */
    void requestTick();

    /** Whether the state is on disk. Thread-safe. */
    boolean isOnDisk();

    /**
     * Restores the state machine from the newest snapshot, which a leader has sent.
     *
     * @param position the last entry that the snapshot covers
     */
    void restore(LogPosition position);

    /**
     * Reports that this node's state differs from the state of all other members. The state machine stops applying
     * entries and serving reads. It is rebuilt from a snapshot taken before the diverging entry, unless a rebuild was
     * already tried or no such snapshot exists.
     *
     * @param index the first log index at which the state differs
     * @param base the index after which this node's log starts
     * @param again whether the state has diverged again after a rebuild
     */
    void onLocalDivergence(long index, long base, boolean again);

    /** Returns the index of the last applied entry. */
    long appliedIndex();

    /** Whether the state machine's thread is shared, and is running a task of another group. Thread-safe. */
    default boolean isDelayedByAnotherGroup() {
        return false;
    }

    /**
     * Logs an error if a committed command has been running for too long, with recovery advice for Huck's own engine.
     * Call this method about once a second, always from the same thread.
     *
     * @param now the monotonic time in nanoseconds
     */
    void checkForStuckCommand(long now);

    /** Returns the error reply for clients while the state machine is out of service; null while it is in service. */
    @Nullable
    String outOfServiceError();

    /** Returns the state machine's commands. Thread-safe. */
    default CommandTable commands() {
        return CommandTable.EMPTY;
    }

    /** Returns the range of command versions that the state machine supports. */
    VersionRange versions();

    /**
     * Whether the state machine has a schema, or its replay is verified. A new member then starts from a fresh snapshot,
     * because it has no record of the outcomes against which it could check a replay.
     */
    default boolean needsSnapshotToJoin() {
        return false;
    }

    /** See {@link dev.huck.raft.api.Machine#isReplayVerified}. Thread-safe. */
    default boolean isReplayVerified() {
        return false;
    }

    /**
     * Makes {@link #close} save the state if the replay is verified, because the node is stopping cleanly. Thread-safe.
     *
     * @param logBase the index after which the log starts; the oldest snapshot that the log continues is kept
     */
    default void saveWhenClosed(long logBase) {}

    /** Whether {@link #close} is saving the state, for which an engine waits {@link #SAVE_AT_CLOSE_SECONDS}. Thread-safe. */
    default boolean isSavingAtClose() {
        return false;
    }

    /**
     * Receives a state digest message from another member.
     *
     * @param sender the sender's host:port
     */
    void onDigestMessage(DigestMessage message, String sender);

    /**
     * Opens a handler for a follower's client, whose commands the follower forwards to this node.
     *
     * @param connection receives the replies
     * @param term the only term in which the client's commands may be executed
     * @return the handler that receives the forwarded commands
     */
    ForwardedClient connect(ForwardedConnection connection, long term);

    /**
     * Whether delivery acknowledgements for sent replies still have to be written to the log. A stopping node waits for
     * these writes.
     */
    boolean hasPendingDeliveryAcks();

    /**
     * Closes the state machine thread after the work queued so far. Commands that are unanswered at that point get no
     * reply.
     *
     * @param after runs after the thread is closed
     */
    void close(Runnable after);

    /**
     * Closes the snapshot thread and fails the pending commands of in-process clients. Called last, even if the state
     * machine thread hangs in a command that never ends.
     */
    void releaseResources();
}
