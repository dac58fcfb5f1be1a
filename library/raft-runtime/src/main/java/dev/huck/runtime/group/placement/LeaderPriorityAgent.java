package dev.huck.runtime.group.placement;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.logging.EngineLogger;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Applies the nodes' priorities to one group on this node. Used on the thread for groups. */
public final class LeaderPriorityAgent {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final DirectoryClient directory;
    private final ClusterAdmin cluster;
    private final int ownPriority;
    private final LeaderPreference preference;
    private final BackgroundStep transfer;
    private Set<Long> lastResorts = Set.of();

    /** @param ownPriority from this node's options, which hold before the directory is known */
    public LeaderPriorityAgent(DirectoryClient directory, ClusterAdmin cluster, int ownPriority) {
        this.directory = directory;
        this.cluster = cluster;
        this.ownPriority = ownPriority;
        this.preference = new LeaderPreference(cluster::isUnresponsive);
        this.transfer = new BackgroundStep(directory, () -> {});
    }

    /**
     * @param preferred the id of the node that should lead among equal priorities; empty for none
     * @param mayTransfer whether no change of members is in progress
     */
    public void reconcile(NodeStatus status, String preferred, boolean mayTransfer) {
        GroupDirectory current = directory.current();
        Set<Long> found = status.members().stream()
                .filter(member ->
                        (member.id().equals(status.id()) ? ownPriority : current.leaderPriority(member.id())) == 0)
                .map(MemberInfo::storeId)
                .collect(Collectors.toUnmodifiableSet());
        if (!found.equals(lastResorts)) {
            lastResorts = found;
            cluster.setLastResortLeaders(found);
        }
        if (status.role() != Role.LEADER) {
            return;
        }
        long now = directory.now();
        MemberInfo next = preference.next(
                status,
                current::leaderPriority,
                preferred,
                now,
                directory.settings().electionMaxNanos());
        if (next != null && mayTransfer && transfer.isIdle() && GroupLeaderAgent.isStable(status)) {
            if (current.leaderPriority(next.id()) > current.leaderPriority(status.id())) {
                LOG.info("handing the leadership over to node {}, which has a higher priority", next.id());
            }
            preference.onTransfer(next, now);
            transfer.start(cluster.transferLeadership(next.id()));
        }
    }
}
