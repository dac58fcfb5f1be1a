package dev.huck.raft.api.admin;

import java.util.List;
import java.util.Optional;

/**
 * An event on a node, for monitoring. No more types will be added, so a {@code switch} over them needs no default; new
 * events get their own methods in {@link dev.huck.raft.api.NodeListener}, which do nothing by default.
 */
public sealed interface NodeEvent {

    /**
     * The node's role, term or leader has changed.
     *
     * @param role the new role
     * @param term the current term
     * @param leader address of the leader, if known
     */
    record RoleChanged(Role role, long term, Optional<String> leader) implements NodeEvent {}

    /**
     * The cluster's configuration has changed. It takes effect once it is in the log, before it is committed.
     *
     * @param index index of the configuration entry
     * @param members the members
     */
    record ConfigurationChanged(long index, List<MemberInfo> members) implements NodeEvent {
        /** Makes an immutable copy of the list. */
        public ConfigurationChanged {
            members = List.copyOf(members);
        }
    }

    /**
     * This node has taken a snapshot, which is now durable.
     *
     * @param index the last log index that the snapshot covers
     */
    record SnapshotTaken(long index) implements NodeEvent {}

    /**
     * A complete snapshot was sent to a peer.
     *
     * @param peer the peer's address
     * @param index the last log index that the snapshot covers
     */
    record SnapshotSent(String peer, long index) implements NodeEvent {}

    /**
     * This node has replaced its state with a snapshot from the leader.
     *
     * @param index the last log index that the snapshot covers
     */
    record SnapshotInstalled(long index) implements NodeEvent {}

    /**
     * The disk or the state machine has been stalled for longer than the maximum election timeout.
     *
     * @param part {@code disk} or {@code machine}
     */
    record StallBegan(String part) implements NodeEvent {}

    /**
     * A stall of the disk or the state machine has ended.
     *
     * @param part {@code disk} or {@code machine}
     * @param nanos how long the stall lasted
     */
    record StallEnded(String part, long nanos) implements NodeEvent {}

    /**
     * This node may have lost entries that it had acknowledged. Until it has received those entries again, it neither
     * votes nor counts towards a commit.
     *
     * @param loss {@code power} or {@code corruption}
     */
    record RecoveryBegan(String loss) implements NodeEvent {}

    /**
     * At startup the node could not tell where its log ended, or the log began after the newest intact snapshot. The
     * node moved the log away and is recovering.
     *
     * @param name the name under which the damaged log is kept, until another damaged log replaces it
     * @param damage a description of the damage
     */
    record LogSetAside(String name, String damage) implements NodeEvent {}

    /**
     * At startup the node found damaged log entries, and is fetching the lost entries from other nodes. Meanwhile the
     * node votes and its acknowledgements count, but it does not become leader.
     *
     * @param lost the number of lost entries; 0 if a snapshot covers all damaged ones
     * @param damage a description of the first damage
     */
    record LogDamaged(long lost, String damage) implements NodeEvent {}

    /** The log is complete again after {@link LogDamaged}. */
    record LogMended() implements NodeEvent {}

    /** The node has recovered everything that it may have lost; see {@link RecoveryBegan}. */
    record RecoveryEnded() implements NodeEvent {}

    /**
     * The disk is nearly full, or the node's directory is larger than {@link dev.huck.raft.api.Options#diskWarningBytes}.
     *
     * @param full true if the disk is nearly full
     * @param used size of the node's directory in bytes
     * @param free free bytes on the disk
     */
    record SpaceLow(boolean full, long used, long free) implements NodeEvent {}

    /**
     * There is enough disk space again.
     *
     * @param free free bytes on the disk
     */
    record SpaceBack(long free) implements NodeEvent {}

    /**
     * The state machine failed in a way that may affect only this node, and is being rebuilt from a snapshot.
     *
     * @param index the log index at which the state machine failed
     */
    record MachineFailed(long index) implements NodeEvent {}

    /**
     * The state machine has been rebuilt from a snapshot.
     *
     * @param index the last log index that the snapshot covers
     */
    record MachineRebuilt(long index) implements NodeEvent {}

    /**
     * The state machines of some nodes have different states at the same log index.
     *
     * @param index the first log index at which the states differ
     * @param exact false if the states may have differed earlier
     * @param alone address of a node that differs from an agreeing majority, if there is one; of several, this node
     * @param others addresses of the nodes whose state differs from this node's
     */
    record Diverged(long index, boolean exact, Optional<String> alone, List<String> others) implements NodeEvent {
        /** Makes an immutable copy of the list. */
        public Diverged {
            others = List.copyOf(others);
        }
    }

    /**
     * This leader has not heard from a member for longer than the maximum election timeout.
     *
     * @param peer the member's address
     */
    record PeerSilent(String peer) implements NodeEvent {}

    /**
     * This leader hears from a silent member again.
     *
     * @param peer the member's address
     */
    record PeerBack(String peer) implements NodeEvent {}
}
