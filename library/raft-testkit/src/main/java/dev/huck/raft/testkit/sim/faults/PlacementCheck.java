package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.cluster.SimClusterHealth;
import dev.huck.raft.testkit.sim.cluster.SimGroup;
import dev.huck.raft.testkit.sim.profile.SimPlacementProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Member;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a healed cluster: the default group has few voters in different zones, a rebalanced group is spread over the zones, and
 * each group is led by a voter of its highest priority.
 */
public final class PlacementCheck {
    private static final int MAX_VOTERS = SimClusterHealth.MAX_VOTERS;
    private static final long SECOND = 1_000_000_000L;

    /** A hand-over that has failed during the faults waits for up to four minutes, and clocks may run at half speed. */
    private static final long TIMEOUT_NANOS = 600 * SECOND;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimPlacementProfile placement;
    private final GroupOperator operator;
    private final Runner runner;

    /** Runs the simulation. */
    public interface Runner {
        /** Returns false if the time is up before the condition holds. */
        boolean runUntil(BooleanSupplier condition, long nanos);
    }

    public PlacementCheck(
            SimWorld world, SimCluster cluster, SimPlacementProfile placement, GroupOperator operator, Runner runner) {
        this.world = world;
        this.cluster = cluster;
        this.placement = placement;
        this.operator = operator;
        this.runner = runner;
    }

    public void run() {
        // A planned change may have removed a node after the groups had settled.
        await("all nodes join", () -> cluster.health().haveAllJoined() ? null : "a node is no member");
        boolean hasGroups = !cluster.groups().directory().isEmpty();
        if (hasGroups && (placement.hasZones() || cluster.hosts().size() > MAX_VOTERS)) {
            await("a healed cluster can be rebalanced", operator::rebalance);
            await("a rebalanced cluster is spread", this::spreadProblem);
            await("the cluster chooses its voters", this::voterProblem);
            if (placement.hasZones() && placement.hasLongOutage()) {
                loseZone();
                await("the voters are spread again", this::voterProblem);
            }
        }

        await("the highest priority leads", this::leaderProblem);
    }

    private void await(String promise, Supplier<@Nullable String> problem) {
        if (world.violation() == null
                && !runner.runUntil(() -> problem.get() == null, TIMEOUT_NANOS)
                && world.violation() == null) {
            world.violated(promise, problem.get() + ";" + cluster.health().describeNodes());
        }
    }

    /** Stops the zone of the default group's leader, until other nodes have replaced its voters. */
    private void loseZone() {
        SimHost leader = cluster.leader();
        List<SimHost> lost = cluster.hosts().stream()
                .filter(host -> leader != null && isSameZone(host, leader))
                .toList();
        List<SimHost> voters = voters(home());
        if (world.violation() != null
                || leader == null
                || 2 * countInZoneOf(leader, voters) >= voters.size()
                || candidates().stream().filter(host -> !lost.contains(host)).count() < MAX_VOTERS) {
            return;
        }
        cluster.groups().count("long outages of a zone");
        lost.forEach(host -> cluster.crash(host, false));
        await("the voters of a lost zone are replaced", () -> {
            List<SimHost> now = voters(home());
            // Three voters in three zones are right if five would not survive the loss of another zone.
            boolean areEnough = now.size() == MAX_VOTERS
                    || (now.size() == 3 && now.stream().allMatch(host -> countInZoneOf(host, now) == 1));
            return areEnough && Collections.disjoint(now, lost) ? null : ids(now) + " vote";
        });
        lost.forEach(host -> cluster.startIn(0, host));
    }

    private @Nullable String voterProblem() {
        List<SimHost> voters = voters(home());
        List<SimHost> candidates = candidates();
        boolean canSurvive = candidates.stream().map(this::zoneOf).distinct().count() >= 3;
        boolean survives = voters.stream().allMatch(host -> 2 * countInZoneOf(host, voters) < voters.size());
        boolean isRight = voters.size() == Math.min(MAX_VOTERS, candidates.size())
                || (voters.size() == 3 && canSurvive && placement.hasZones());
        return isRight && survives == canSurvive && cluster.health().haveAllJoined()
                ? null
                : ids(voters) + " of " + ids(candidates) + " vote";
    }

    private List<SimHost> candidates() {
        List<SimHost> voters = voters(home());
        return cluster.hosts().stream()
                .filter(host -> !host.isLearner() || voters.contains(host))
                .toList();
    }

    private @Nullable String spreadProblem() {
        for (GroupInfo group : cluster.groups().directory()) {
            List<SimHost> hosts = cluster.hosts().stream()
                    .filter(host -> group.voters().contains(host.nodeId()))
                    .toList();
            for (SimHost from : operator.mayBePinned(group.name()) ? List.<SimHost>of() : hosts) {
                for (SimHost to : cluster.hosts()) {
                    if (!hosts.contains(to) && countInZoneOf(to, hosts) + 1 < countInZoneOf(from, hosts)) {
                        return group + " would be spread better on " + to.nodeId();
                    }
                }
            }
        }
        return cluster.groups().unsettled();
    }

    private @Nullable String leaderProblem() {
        if (!isLedByHighestPriority(home())) {
            return "the default group of " + ids(voters(home())) + " has another leader";
        }
        for (GroupInfo info : cluster.groups().directory()) {
            SimGroup group = cluster.groups().withId(info.id());
            if (group == null || !isLedByHighestPriority(group.leader())) {
                return info + " has another leader";
            }
        }
        return null;
    }

    private boolean isLedByHighestPriority(@Nullable ConsensusView leader) {
        Member self = leader == null ? null : leader.configuration().member(leader.storeId());
        List<SimHost> voters = voters(leader);
        return self != null
                && voters.stream()
                        .filter(host -> host.nodeId().equals(self.nodeId()))
                        .anyMatch(host -> voters.stream().allMatch(other -> priority(other) <= priority(host)));
    }

    private @Nullable ConsensusView home() {
        SimHost leader = cluster.leader();
        return leader == null ? null : cluster.core(leader);
    }

    private List<SimHost> voters(@Nullable ConsensusView leader) {
        List<String> ids = leader == null
                ? List.of()
                : leader.configuration().members().stream()
                        .filter(member -> leader.configuration().isVoter(member.storeId()))
                        .map(Member::nodeId)
                        .toList();
        return cluster.hosts().stream()
                .filter(host -> ids.contains(host.nodeId()))
                .toList();
    }

    private int priority(SimHost host) {
        return placement.priority(host.number());
    }

    /** A node without a zone is a zone of its own. */
    private String zoneOf(SimHost host) {
        String zone = placement.zone(host.number());
        return zone.isEmpty() ? host.nodeId() : zone;
    }

    private boolean isSameZone(SimHost one, SimHost other) {
        return zoneOf(one).equals(zoneOf(other));
    }

    private long countInZoneOf(SimHost host, List<SimHost> among) {
        return among.stream().filter(other -> isSameZone(host, other)).count();
    }

    private static List<String> ids(List<SimHost> hosts) {
        return hosts.stream().map(SimHost::nodeId).toList();
    }
}
