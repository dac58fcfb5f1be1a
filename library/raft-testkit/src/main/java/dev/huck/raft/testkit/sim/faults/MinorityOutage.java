package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Disconnects a minority of the voters for a while. Neither the outage nor their return may cost a healthy leader its
 * leadership or its term (dissertation §9.6: pre-votes; §4.2.3: nodes that hear from a leader don't vote).
 */
public final class MinorityOutage {
    /** The ways in which a node can be unavailable. */
    private enum OutageType {
        /** The node's process is paused, and its timers are overdue when it resumes. */
        PAUSED,
        /** The node is disconnected from all nodes of the majority. */
        CUT,
        /** The node receives nothing from the majority, but the majority receives its vote requests. */
        DEAF
    }

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimRandom random;
    private @Nullable SimHost leader;
    private long term;
    private long stableSince;

    public MinorityOutage(SimWorld world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("absence");
    }

    /** Whether one node has led for long enough that earlier elections have no more effects. */
    public boolean isLeaderStable(long nanos) {
        SimHost now = cluster.leader();
        ConsensusView core = now == null ? null : cluster.core(now);
        if (now == null || core == null || now != leader || core.term() != term || !isFollowed(now, core)) {
            leader = now;
            term = core == null ? 0 : core.term();
            stableSince = world.now();
        }
        return world.now() - stableSince >= nanos;
    }

    /** Whether all members follow the leader and none is being removed. */
    private boolean isFollowed(SimHost leading, ConsensusView core) {
        if (core.configuration().isJoint()
                || core.commitIndex() < core.configuration().index()) {
            return false;
        }
        for (Member member : core.configuration().members()) {
            SimHost host = cluster.host(member.storeId());
            ConsensusView other = host == null ? null : cluster.core(host);
            SimProcess process = host == null ? null : host.process();
            if (process == null
                    || process.isStopping()
                    || process.isPaused()
                    || other == null
                    || other.term() != core.term()
                    || (host != leading && other.role() == Role.CANDIDATE)) {
                return false;
            }
        }
        return true;
    }

    /** Disconnects a minority that excludes the leader; returns false if there is no such minority. */
    public boolean begin(long nanos) {
        List<SimHost> away = minority();
        if (away.isEmpty()) {
            return false;
        }
        OutageType kind = OutageType.values()[random.nextInt(OutageType.values().length)];
        for (SimHost host : away) {
            world.trace(host.number(), "is away for a while: " + kind);
            if (kind == OutageType.PAUSED) {
                cluster.pause(host, nanos);
            }
        }
        if (kind != OutageType.PAUSED) {
            cut(away, kind, true);
            world.scheduleIn(nanos, SimEvent.EventType.CONTROL, 1, () -> cut(away, kind, false));
        }
        return true;
    }

    private List<SimHost> minority() {
        SimHost leading = leader;
        ConsensusView core = leading == null ? null : cluster.core(leading);
        List<SimHost> voters = new ArrayList<>();
        if (core == null) {
            return voters;
        }
        for (Member member : core.configuration().members()) {
            SimHost host = cluster.host(member.storeId());
            if (member.votingStatus() == Member.VotingStatus.VOTER && host != null && host != leading) {
                voters.add(host);
            }
        }
        int most = voters.size()
                / 2; // The list excludes the leader, so the remaining voters and the leader form a quorum.
        int wanted = most == 0 ? 0 : 1 + random.nextInt(most);
        while (voters.size() > wanted) {
            voters.remove(random.nextInt(voters.size()));
        }
        return voters;
    }

    private void cut(List<SimHost> away, OutageType kind, boolean isCut) {
        for (SimHost host : away) {
            for (SimHost other : cluster.hosts()) {
                if (!away.contains(other)) {
                    cluster.network().cut(other.number(), host.number(), isCut);
                    if (kind == OutageType.CUT) {
                        cluster.network().cut(host.number(), other.number(), isCut);
                    }
                }
            }
        }
    }

    /** Describes how the leader lost its leadership; null if it still leads the same term. */
    @Nullable
    public String leadershipLoss() {
        SimHost leading = leader;
        ConsensusView core = leading == null ? null : cluster.core(leading);
        if (core != null && core.role() == Role.LEADER && core.term() == term) {
            return null;
        }
        return "n" + (leading == null ? "?" : leading.number() + 1) + " led term " + term
                + " when a minority went away, and does not any more:"
                + cluster.health().describeNodes();
    }
}
