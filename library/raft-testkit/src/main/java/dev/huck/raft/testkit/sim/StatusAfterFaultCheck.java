package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * After each fault, compares the groups that a node reports as unavailable with those from which its clients can't read. The
 * status may lag, and further faults occur meanwhile, so the comparison is repeated at that node until both agree.
 */
final class StatusAfterFaultCheck {
    private static final long MILLI = 1_000_000L;
    private static final long INTERVAL_NANOS = 250 * MILLI;

    private static final long MAX_DIFFERENCE_NANOS = 2_000 * MILLI;

    /** A group without a leader counts as unavailable only after three election timeouts, and a poll takes another. */
    private static final long MAX_ELECTION_NANOS = 6_000 * MILLI;

    private static final long ANSWER_TIMEOUT_NANOS = 5_000 * MILLI;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimRandom random;

    /** The node at which a comparison is in progress. */
    private @Nullable StatusObserver observer;

    private Map<String, Difference> differences = Map.of();
    private boolean hasNewFault;

    private record Difference(boolean isReadable, Optional<String> leader, long since) {}

    StatusAfterFaultCheck(SimWorld world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("status after faults");
    }

    void onFault() {
        hasNewFault = true;
        if (observer == null) {
            next();
        }
    }

    private void next() {
        if (differences.isEmpty()) {
            observer = hasNewFault ? StatusObserver.on(random.pick(cluster.hosts())) : null;
        }
        StatusObserver asked = observer;
        if (asked != null) {
            hasNewFault = false;
            later(() -> {
                List<String> groups = new ArrayList<>(List.of(Groups.DEFAULT));
                cluster.groups().directory().stream().map(GroupInfo::name).forEach(groups::add);
                await(asked, asked.ask(groups), world.now());
            });
        }
    }

    private void await(StatusObserver asked, StatusObserver.Answers answers, long askedAt) {
        ClusterHealth health = answers.health;
        if (health != null && answers.areComplete()) {
            compare(asked, health, answers.reads, askedAt);
            next();
        } else if (!asked.process.isAlive() || world.now() - askedAt > ANSWER_TIMEOUT_NANOS) {
            differences = Map.of();
            next();
        } else {
            later(() -> await(asked, answers, askedAt));
        }
    }

    private void compare(StatusObserver asked, ClusterHealth health, Map<String, Result> reads, long askedAt) {
        Map<String, Difference> current = new HashMap<>();
        for (ClusterHealth.GroupHealth group : health.groups()) {
            Result read = reads.get(group.name());
            if (read == null || saysNothingAboutTheGroup(read)) {
                continue;
            }
            boolean isReadable = !(read instanceof Result.Error);
            if (isReadable != group.problems().contains(ClusterHealth.Problem.UNAVAILABLE)) {
                cluster.groups().count(isReadable ? "status after a fault: available" : "status after a fault: outage");
                continue;
            }
            if (isReadable
                    ? reachesNoMajority(health, group)
                    : isRemoved(asked, groupThatFailed(health, group, read))) {
                continue;
            }
            Difference before = differences.get(group.name());
            long since = before != null
                            && before.isReadable() == isReadable
                            && before.leader().equals(group.leader())
                    ? before.since()
                    : world.now();
            current.put(group.name(), new Difference(isReadable, group.leader(), since));
            boolean isElecting = !isReadable && group.leader().isEmpty();
            if (askedAt - since > (isElecting ? MAX_ELECTION_NANOS : MAX_DIFFERENCE_NANOS)) {
                world.violated(
                        ClusterHealthCheck.INVARIANT,
                        "a client of " + asked.process.host().nodeId() + " reads " + read + ", but it reports "
                                + group);
            }
        }
        differences = current;
    }

    /** In a partial partition, such a node reports an outage although it can read through the leader. */
    private static boolean reachesNoMajority(ClusterHealth health, ClusterHealth.GroupHealth group) {
        long reached = health.nodes().stream()
                .filter(node -> node.isUp() && group.voters().contains(node.id()))
                .count();
        return 2 * reached <= group.voters().size();
    }

    /** A removed node may never learn of its removal, and can't read from a group that is available to the members. */
    private boolean isRemoved(StatusObserver asked, ClusterHealth.GroupHealth group) {
        long storeId = asked.node.status().storeId();
        return group.name().equals(Groups.DEFAULT)
                && cluster.hosts().stream()
                        .filter(host -> group.leader().equals(Optional.of(host.nodeId())))
                        .map(StatusObserver::on)
                        .anyMatch(leader -> leader != null
                                && leader.node.status().members().stream()
                                        .noneMatch(member -> member.storeId() == storeId));
    }

    /** A node that has not replayed the default group's log refuses the reads of all groups. */
    private static ClusterHealth.GroupHealth groupThatFailed(
            ClusterHealth health, ClusterHealth.GroupHealth asked, Result read) {
        boolean lacksDirectory = read instanceof Result.Error error
                && error.message().startsWith("CLUSTERDOWN this node does not know the groups");
        return health.groups().stream()
                .filter(group -> lacksDirectory && group.name().equals(Groups.DEFAULT))
                .findAny()
                .orElse(asked);
    }

    /** A redirect or a removed node leaves the read to another node, and a group may have been dropped meanwhile. */
    private static boolean saysNothingAboutTheGroup(Result read) {
        return read instanceof Result.Error error
                && (error.message().startsWith("TRY ")
                        || error.message().startsWith("CLUSTERDOWN this node is not a member")
                        || error.message().startsWith("NOTFOUND "));
    }

    private void later(Runnable work) {
        world.scheduleIn(INTERVAL_NANOS, SimEvent.EventType.CONTROL, 0, work);
    }
}
