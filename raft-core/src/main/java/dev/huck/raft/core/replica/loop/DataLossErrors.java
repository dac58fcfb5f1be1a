package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.runtime.env.ReplicaIdentity;
import org.jspecify.annotations.Nullable;

/** Turns the consensus core's data-loss exceptions into errors that tell the operator what happened and what to do. */
public final class DataLossErrors {
    private DataLossErrors() {}

    /** Whether a learner has stopped because it has committed entries that its leader lacks. */
    public static boolean isLearnerAheadOfLeader(Throwable failure) {
        return failure instanceof Raft.CommittedEntriesLost lost
                ? !lost.isVoter
                : failure.getCause() != null && isLearnerAheadOfLeader(failure.getCause());
    }

    /**
     * Returns the error that the node reports for a failure; the failure itself if it is not about lost data.
     *
     * @param replica null for the default group
     */
    static Throwable explain(Throwable failure, @Nullable ReplicaIdentity replica) {
        if (failure instanceof Raft.CommittedEntriesLost lost) {
            String forceConfig = "huck-log force-config" + (replica == null ? "" : " --group " + replica.group());
            String rejoin = replica == null
                    ? "move this directory away, and start this node with --join and --readmit"
                    : "move the replica's folder out of " + ReplicaIdentity.PARENT_FOLDER + ", and start this node";
            return new HuckException.StorageFailed(
                    "ERR entries up to " + lost.commit + " are committed on this node, but the leader of term "
                            + lost.term
                            + " has other ones, as at index " + lost.from
                            + ": a majority has lost acknowledged entries,"
                            + " by an old copy of a directory, with its disks, or in a power cut below durability high."
                            + " This node keeps its entries, and huck-log commands prints them. To continue with the"
                            + " leader's data, " + rejoin
                            + ". To continue with this node's data instead, stop all nodes and run "
                            + forceConfig + " here",
                    lost);
        }
        if (failure instanceof Raft.SnapshotLost lost) {
            return new HuckException.StorageFailed(
                    "ERR the newest readable snapshot covers only entries up to " + lost.covered
                            + ", but the log begins after " + lost.base + ": snapshots of this node are damaged",
                    lost);
        }
        return failure;
    }
}
