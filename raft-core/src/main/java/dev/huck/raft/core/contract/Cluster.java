package dev.huck.raft.core.contract;

import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Role;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The node and its cluster, as seen by administrative commands and the program. Thread-safe; never blocks. */
public interface Cluster {
    /** The error for an unknown member. */
    String UNKNOWN_PEER = "peer is unknown";

    /**
     * As {@link dev.huck.raft.api.Node#changeMembers}.
     *
     * @param change what to change
     * @return completed when it is committed
     */
    CompletionStage<Void> changeMembers(MembershipChange change);

    /**
     * As {@link dev.huck.raft.api.Node#transferLeadership(String)}.
     *
     * @param idOrAddress the voter that is to lead; empty for the most up-to-date one
     * @return completed when it leads
     */
    CompletionStage<Void> transferLeadership(String idOrAddress);

    /**
     * As {@link dev.huck.raft.api.Node#snapshot}.
     *
     * @return completed when it is durable
     */
    CompletionStage<Long> snapshot();

    /**
     * As {@link dev.huck.raft.api.Node#shrinkLog}.
     *
     * @return completed when done
     */
    CompletionStage<Void> shrinkLog();

    /** @return the node's current status */
    NodeStatus status();

    /**
     * Whether this node leads and has not heard from a member for the longest election timeout. Thread-safe.
     *
     * @param member store id
     */
    boolean isSilent(long member);

    /**
     * Whether this node was told to stop. It still serves its clients until they have gone.
     *
     * @return false by default
     */
    default boolean isStopping() {
        return false;
    }

    /**
     * Which nodes this one waits for before there can be a cluster.
     *
     * @return a text for operators; empty by default, and if it is not waiting
     */
    default String awaits() {
        return "";
    }

    /** @return as {@link dev.huck.raft.api.Node#metrics} */
    Map<String, Long> metrics();

    /** @return the node's metrics, sorted by name, for {@code RAFTSTATS} */
    Map<String, String> stats();

    /** @return address and self-reported state of every member, sorted by address, for {@code RAFTPEERS} */
    CompletionStage<List<Map.Entry<String, String>>> peers();

    /**
     * Returns a role in Finn's spelling.
     *
     * @param role the role
     * @return its name
     */
    static String nameOf(Role role) {
        return switch (role) {
            case FOLLOWER -> "Follower";
            case CANDIDATE -> "Candidate";
            case LEADER -> "Leader";
            case LEARNER -> "Learner";
            case SHUTDOWN -> "Shutdown";
        };
    }
}
