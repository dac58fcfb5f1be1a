package dev.huck.runtime.group;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.Lane;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What a consensus engine provides so that its node can run further groups. Thread-safe. */
public interface GroupEngine {
    /** Returns the maximum number of replicas on one node. */
    int maxReplicasPerNode();

    /** Makes builds without groups refuse this node's directory. Idempotent; may block. */
    void markInUse();

    /** Whether a replica that joins a group can start only after the group's founder has claimed a cluster id. */
    default boolean joinsByClusterId() {
        return false;
    }

    /** Whether a founder that starts from this folder would store its options as the group's settings. May block. */
    default boolean wouldStoreSettings(Disk folder) throws IOException {
        return false;
    }

    /** Whether a replica that does not vote has stopped with this failure because it has committed entries that its leader lacks. */
    default boolean isLearnerAheadOfLeader(Throwable failure) {
        return false;
    }

    /**
     * Starts a replica. May block.
     *
     * @return null if the folder lacks the replica's log, and the engine can't give the replica a new store id. Never null if
     *     {@link ReplicaSetup#unclaimedIn} is set
     * @throws HuckException if the replica can't start
     */
    @Nullable
    RunningReplica open(ReplicaSetup setup);

    /** Sends a frame to {@link GroupHost#received} of another node. The frame may be lost, repeated or reordered. */
    void send(String address, Lane lane, byte[] frame);

    /** Like {@link #send}; see {@link dev.huck.raft.api.spi.Transport#sendProbe}. */
    default void sendProbe(String address, byte[] frame) {
        send(address, Lane.APPEND, frame);
    }
}
