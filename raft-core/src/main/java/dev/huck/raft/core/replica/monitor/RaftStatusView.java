package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable, consistent copy of the consensus core's status for other threads, published at the end of each
 * event-loop iteration.
 *
 * @param loss why the node is recovering, if it is
 * @param repairing whether the node's log is missing entries that it once had
 * @param removed whether it is known for certain that this node was a member and was removed
 * @param applied each member's last known applied index; known only on the leader
 * @param silent store ids of members that the leader does not hear from; empty on other nodes
 * @param applyBytes the bytes of entries passed to the state machine and not yet applied
 */
public record RaftStatusView(
        Role role,
        long term,
        long leader,
        LogPosition last,
        long commitIndex,
        LogPosition snapshot,
        Configuration configuration,
        long leaseUntil,
        List<MemberAppliedIndex> applied,
        DataLossCause loss,
        boolean repairing,
        boolean removed,
        List<Long> silent,
        long applyBytes) {

    public static RaftStatusView of(Raft raft) {
        Role role = raft.role();
        return new RaftStatusView(
                role,
                raft.term(),
                raft.leader(),
                raft.last(),
                raft.commitIndex(),
                raft.snapshot(),
                raft.configuration(),
                raft.leaseUntil(),
                role == Role.LEADER ? applied(raft) : List.of(),
                raft.loss(),
                raft.isRepairing(),
                raft.wasRemoved(),
                role == Role.LEADER ? silent(raft) : List.of(),
                raft.applyBytes());
    }

    /**
     * A member's last applied index.
     *
     * @param index the last entry that the member has applied
     */
    record MemberAppliedIndex(long member, long index) {}

    private static List<Long> silent(Raft raft) {
        List<Long> silent = List.of();
        for (Member member : raft.configuration().members()) {
            if (!raft.isResponsive(member.storeId())) {
                silent = silent.isEmpty() ? new ArrayList<>() : silent;
                silent.add(member.storeId());
            }
        }
        return silent;
    }

    private static List<MemberAppliedIndex> applied(Raft raft) {
        List<MemberAppliedIndex> known = List.of();
        for (Member member : raft.configuration().members()) {
            RaftMessage.Applied applied = raft.appliedOf(member.storeId());
            if (applied != null) {
                known = known.isEmpty() ? new ArrayList<>() : known;
                known.add(new MemberAppliedIndex(member.storeId(), applied.index()));
            }
        }
        return known;
    }
}
