package dev.huck.runtime.engine;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.message.PeerMessage;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which the server uses a replication engine. No method blocks. The methods that are not for the event loop are
 * thread-safe.
 */
public interface Replicator {
    /** Returns the engine's state as of the end of the event loop's last batch. */
    ReplicationState state();

    /**
     * Proposes an entry. Its context comes back in {@link ReplicatedMachine#apply} or {@link ReplicatedMachine#onFailed}. Event loop
     * only, and only while the engine {@linkplain ReplicationState#acceptsProposals accepts proposals}.
     *
     * @return the state after the proposal
     */
    ReplicationState propose(Proposal proposal);

    /**
     * Asks for the index that a linearizable read must wait for. The context comes back in {@link ReplicatedMachine#onReadIndex} or
     * {@link ReplicatedMachine#onFailed}. Event loop only.
     *
     * @param anywhere whether a follower asks the leader, instead of failing the request
     * @param deadline when the request fails, on the node's monotonic clock
     */
    void readIndex(RequestContext context, boolean anywhere, long deadline);

    /** Returns the error reply for a request that only the leader can handle. Event loop only. */
    String notLeaderError();

    /**
     * Sends a message to another node's server, outside the log. The message may be lost or repeated. Only for an engine that
     * {@linkplain EngineTraits#hasPeerMessages has such messages}.
     *
     * @param member the recipient's store id; 0 for whichever node listens at the address
     * @param address the recipient's host:port; null for every known address of the member, which only the event loop may ask for
     */
    default void send(long member, @Nullable String address, PeerMessage message) {}

    /** Asks for a snapshot that lets the log be compacted, as a grown log does, unless a snapshot is being taken. */
    default void requestPersist() {}

    // ---- notifications from the state machine

    /** Reports the index of the last entry that the state machine has applied. */
    void applied(long index);

    /**
     * Reports that the state can't be trusted. No entry is applied until {@link #machineRestarted} is called.
     *
     * @param cause the exception that the state machine threw; null if the state is distrusted for another reason
     * @param index the entry at which the exception was thrown; this entry does not count as applied
     */
    void machineFailed(@Nullable Throwable cause, long index);

    /**
     * Reports that the state machine was rebuilt from the newest snapshot. The replicator must send the entries after
     * the snapshot again.
     *
     * @param appliedIndex the index of the last entry that the rebuilt state includes
     * @param requestedIndex the index of the last snapshot that the replicator asked the state machine to restore; 0 if there was
     *     no such request
     * @param isRebuilt false if the state machine was only suspended, and has kept its state
     */
    void machineRestarted(long appliedIndex, long requestedIndex, boolean isRebuilt);

    /**
     * Reports that the state of this node differs from the state of other members. Only for an engine with peer messages.
     *
     * @param divergence the first differing index, and the members involved
     * @param again whether this node's state machine was already rebuilt because of this divergence
     * @param needsRebuild whether to call {@link ReplicatedMachine#onLocalDivergence}
     */
    default void diverged(StateDivergence divergence, boolean again, boolean needsRebuild) {}

    /** Reports that a snapshot of the state machine is durable, and the last entry that it covers. */
    void snapshotSaved(LogPosition position);

    /**
     * Reports that a requested snapshot was not taken.
     *
     * @param reason a human-readable explanation, without an error code
     */
    void snapshotAbandoned(String reason);
}
