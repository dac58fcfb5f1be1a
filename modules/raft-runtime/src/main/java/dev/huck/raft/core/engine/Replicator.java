package dev.huck.raft.core.engine;

import dev.huck.raft.api.spi.LogPosition;
import java.util.List;

/**
 * The interface through which the server hands client commands to the replication engine. Thread-safe; never blocks.
 */
public interface Replicator {

    /**
     * Submits a connection's writes, and its reads that need the leader's confirmation.
     *
     * @param requests the requests in the order of their connection; the list is not modified afterwards. Each request
     *     is answered through the {@link ReplicatedMachine}
     */
    void submit(List<? extends ClientRequest> requests);

    /**
     * Reports that the client of a forwarded command has disconnected, so that the leader cancels the command if it is
     * blocked. Only an engine that {@link #forwards} commands has to implement this method.
     *
     * @param request a blocking command
     */
    default void onClientLeft(ClientRequest request) {}

    /**
     * Whether this node's leader lease for the given term is still valid.
     *
     * @param term the term in which a read was admitted
     * @return true if this node has been the leader without interruption since that term began and its lease has not
     *     expired
     */
    boolean isLeaseValid(long term);

    /** Whether this node believes that it is the leader. */
    boolean isLeader();

    /** Returns the term in which this node believes that it is the leader; 0 if it is not the leader. */
    default long leaderTerm() {
        return 0;
    }

    /**
     * Whether every blocked command in the cluster arrived through a connection to this node, either directly or
     * forwarded. This is true for a leader to which followers forward, but not for an engine in which each node
     * proposes its own writes.
     *
     * @param term the term of the last applied entry
     * @return true only if this node is the leader in that term
     */
    default boolean ownsAllBlockedCommands(long term) {
        return false;
    }

    /** Whether this node will receive the log entries that complete the blocked commands that it has proposed. */
    default boolean receivesEntries() {
        return isLeader();
    }

    /** Whether this node is a follower that forwards its clients' commands to the leader. */
    default boolean forwards() {
        return false;
    }

    /** Whether this node is a follower that could forward a write to the leader, even if it redirects its clients. */
    default boolean canForward() {
        return forwards();
    }

    /**
     * Returns how long a client's command should wait for a leader to be elected.
     *
     * @return the configured timeout in nanoseconds from the command's arrival; 0 if a leader is known, or if waiting
     *     is pointless
     */
    long leaderWaitNanos();

    /**
     * Returns how long a read with a staleness bound waits for the leader's commit index.
     *
     * @return the cluster's minimum election timeout in nanoseconds, because waiting longer is pointless
     */
    long commitIndexTimeoutNanos();

    /** Returns the longest election timeout in effect, also before the log has been replayed. Thread-safe. */
    long electionTimeoutMaxNanos();

    /** Asks the leader for its commit index. The answer, if any, arrives through {@link ReplicatedMachine#onCommitIndexConfirmed}. */
    void requestCommitIndex();

    /**
     * Returns the index up to which an earlier process of this node may have applied entries that its log has lost.
     *
     * @return 0 if the log was complete at startup; {@link Long#MAX_VALUE} until the node has recovered
     */
    default long lastPossiblyLostIndex() {
        return 0;
    }

    /** Whether the members drop a command that throws an {@link Error} even if the peer protocol in use is older. */
    default boolean dropsCommandsAtAnyProtocol() {
        return false;
    }

    /** Whether the caller runs on the engine's event loop, which every write needs. */
    default boolean isOnEventLoop() {
        return false;
    }

    /** Asks for {@link ReplicatedMachine#persistState}, as a grown log does, unless a snapshot is being taken. */
    default void requestPersist() {}

    // ---- notifications from the state machine

    /**
     * Reports that the state machine has applied more entries.
     *
     * @param index the index of the last applied entry
     */
    void applied(long index);

    /**
     * Reports that the state machine is applying the first entry of a term, which cancels all blocked commands.
     *
     * @param ranks the {@linkplain ClientRequest#rank ranks} with which the cancelled commands will be submitted again
     */
    default void onBlockedCommandsReleased(long term, List<Long> ranks) {}

    /**
     * Reports that the state machine has failed and its state can't be trusted. No entry is applied until
     * {@link #machineRestarted} is called.
     *
     * @param cause the exception that the state machine threw
     * @param index the index of the entry that failed; this entry does not count as applied
     */
    void machineFailed(Throwable cause, long index);

    /**
     * Reports that the state can't be trusted, although the state machine has not thrown an exception. No entry is
     * applied until {@link #machineRestarted} is called.
     */
    void machineDistrusted();

    /**
     * Reports that the state machine was rebuilt from the newest snapshot. The replicator must send the entries after
     * the snapshot again.
     *
     * @param appliedIndex the index of the last entry that the rebuilt state includes
     * @param requestedIndex the index of the last snapshot that the replicator asked the state machine to restore; 0 if there was
     *     no such request
     */
    void machineRestarted(long appliedIndex, long requestedIndex);

    /**
     * Reports that the state of this node differs from the state of other members. Never called with {@link NoOpStateDigestChannel}.
     *
     * @param divergence the first differing index, and the members involved
     * @param again whether this node's state machine was already rebuilt because of this divergence
     */
    default void diverged(StateDivergence divergence, boolean again) {}

    /**
     * Reports that a snapshot of the state machine is durable.
     *
     * @param position the last entry that the snapshot covers
     */
    void snapshotSaved(LogPosition position);

    /**
     * Reports that a requested snapshot was not taken.
     *
     * @param reason a human-readable explanation, without an error code
     */
    void snapshotAbandoned(String reason);
}
