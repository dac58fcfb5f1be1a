package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/** Which member of which Ratis group a replica is. Thread-safe. */
interface GroupIdentity {
    /** Returns the node's member id, which is the same in all groups. */
    RatisMemberId name();

    /** Returns the id of the Ratis group; null if the node has neither created nor joined a cluster. */
    @Nullable
    UUID cluster();

    JoinMode origin();

    /**
     * Returns the members until the log holds a configuration. A learner must start as a learner: otherwise it starts an
     * election when the leader is gone, and Ratis then shuts it down.
     *
     * @param isLearner whether the node was started as a learner
     */
    default List<RaftPeer> initialMembers(boolean isLearner) {
        boolean isNamed = origin() != JoinMode.JOINED || isLearner;
        return isNamed ? List.of(name().peer(origin() != JoinMode.CREATED)) : List.of();
    }
}
