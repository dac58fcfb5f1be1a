package dev.huck.runtime.engine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The administrative operations and status of a node and its cluster, used by admin commands and by the embedding
 * application. Thread-safe; never blocks.
 */
public interface ClusterAdmin {
    /** The error message for an id or address that belongs to no member. */
    String UNKNOWN_PEER = "peer is unknown";

    /** How long {@link #askPeers} waits for a member. */
    Duration PEER_TRANSPORT_TIMEOUT = Duration.ofMillis(500);

    /** The one command of {@link #askPeers} that a member's engine answers itself, with a number. Needs protocol 5. */
    Command APPLIED_INDEX = Command.of("applied-index");

    /**
     * Changes the cluster's membership; see {@link dev.huck.raft.api.Node#changeMembers}.
     *
     * @return a future that completes when the change is committed
     */
    CompletionStage<Void> changeMembers(MembershipChange change);

    /** Like {@link #changeMembers}, but fails unless the members are still those of the given status. */
    default CompletionStage<Void> changeMembersOf(NodeStatus basis, MembershipChange.Builder change) {
        return changeMembers(change.basedOn(basis.configuration().index()).build());
    }

    /**
     * Transfers leadership to another voter; see {@link dev.huck.raft.api.Node#transferLeadership(String)}.
     *
     * @param idOrAddress the voter that should become leader; empty for the most up-to-date voter
     * @return a future that completes when that voter is the leader
     */
    CompletionStage<Void> transferLeadership(String idOrAddress);

    /**
     * Names the members that should lead only if no other can. An engine may use this hint to elect them last, but never
     * to refuse a vote.
     */
    default void setLastResortLeaders(Set<Long> storeIds) {}

    /**
     * Takes a snapshot of the state machine; see {@link dev.huck.raft.api.Node#snapshot}.
     *
     * @return a future that completes when the snapshot is durable
     */
    CompletionStage<Long> snapshot();

    /**
     * Compacts the log; see {@link dev.huck.raft.api.Node#shrinkLog}.
     *
     * @return a future that completes when the log is compacted
     */
    CompletionStage<Void> shrinkLog();

    /** Returns the node's current status. */
    NodeStatus status();

    /** Returns what the engine knows beyond {@link #status}. It allocates, so it is not for the path of a command. */
    default EngineStatus engineStatus() {
        return EngineStatus.EMPTY;
    }

    /**
     * Whether this node is the leader and has not heard from the member for the maximum election timeout. Thread-safe.
     */
    boolean isUnresponsive(long member);

    /**
     * Finds out up to which index a member, which may be this node, has synced committed entries to disk.
     *
     * @return a future with the index, or with -1 if the member does not say; it fails if the engine can't find out
     */
    default CompletionStage<Long> syncedIndex(MemberInfo member) {
        return CompletableFuture.failedFuture(
                new HuckException.Rejected("ERR this node's engine does not track which writes are synced"));
    }

    /** Returns the address and self-reported state of every member, sorted by address, for {@code RAFTPEERS}. */
    CompletionStage<List<Map.Entry<String, String>>> peers();

    /**
     * Asks the other members' transports to {@linkplain dev.huck.raft.api.spi.Transport#answerPeer answer} a command.
     *
     * @return the answers that arrive in time; none while a member speaks a protocol older than 4
     */
    default CompletionStage<List<String>> askPeers(Command command) {
        return CompletableFuture.completedFuture(List.of());
    }
}
