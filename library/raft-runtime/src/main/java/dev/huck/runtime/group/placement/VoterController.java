package dev.huck.runtime.group.placement;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.placement.VoterPlanner.Contact;
import dev.huck.runtime.logging.EngineLogger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Observes the members of the default group on its leader, and takes the steps of {@link VoterPlanner}. */
final class VoterController {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private static final int STEADY_ELECTION_TIMEOUTS = 3;

    /** A minute by default, which is longer than a restart. */
    private static final int FAILED_ELECTION_TIMEOUTS = 50;

    private final DirectoryClient directory;
    private final BackgroundStep step;

    /** The members during this leadership, by store id. */
    private final Map<Long, Observation> observations = new HashMap<>();

    private long term;
    private VoterPlanner.@Nullable Step logged;

    private record Observation(boolean isResponsive, long since) {}

    VoterController(DirectoryClient directory, Runnable wake) {
        this.directory = directory;
        this.step = new BackgroundStep(directory, wake);
    }

    /** @param status of the default group's leader */
    void reconcile(NodeStatus status) {
        GroupDirectory current = directory.current();
        if (status.term() != term) {
            term = status.term();
            observations.clear();
        }
        observations
                .keySet()
                .retainAll(status.members().stream().map(MemberInfo::storeId).toList());
        List<VoterPlanner.Member> members = status.members().stream()
                .map(member -> new VoterPlanner.Member(member.id(), member.voter(), observe(member, status)))
                .toList();
        if (current.choosesVoters(members.size())
                && GroupLeaderAgent.isStable(status)
                && !status.configuration().planned()
                && step.isIdle()) {
            boolean canDemote = directory.cluster().engineStatus().canDemote();
            VoterPlanner.Step next = new VoterPlanner(current, members, status.id(), canDemote).next();
            if (next != null) {
                take(next, status);
            }
        }
    }

    private Contact observe(MemberInfo member, NodeStatus status) {
        boolean isResponsive = !directory.cluster().isUnresponsive(member.storeId());
        long now = directory.now();
        Observation seen = observations.get(member.storeId());
        if (seen == null || seen.isResponsive() != isResponsive) {
            seen = new Observation(isResponsive, now);
            observations.put(member.storeId(), seen);
        }
        long timeouts = (now - seen.since()) / directory.settings().electionMaxNanos();
        if (!isResponsive) {
            return timeouts >= FAILED_ELECTION_TIMEOUTS ? Contact.FAILED : Contact.UNSTEADY;
        }
        return timeouts >= STEADY_ELECTION_TIMEOUTS && (member.voter() || MembershipPlanner.hasCaughtUp(member, status))
                ? Contact.STEADY
                : Contact.UNSTEADY;
    }

    private void take(VoterPlanner.Step next, NodeStatus status) {
        if (!next.equals(logged)) {
            logged = next;
            LOG.info("choosing the voters of the default group: {} {}", next.action(), next.member());
        }
        ClusterAdmin cluster = directory.cluster();
        MembershipChange.Builder change = MembershipChange.builder();
        step.start(
                switch (next.action()) {
                    case PROMOTE -> cluster.changeMembersOf(status, change.promote(next.member()));
                    case DEMOTE -> cluster.changeMembersOf(status, change.demote(next.member()));
                    case TRANSFER -> cluster.transferLeadership(next.member());
                });
    }
}
