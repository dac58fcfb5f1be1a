package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops some nodes of a settled cluster for good, and checks that each other node reports exactly those groups as unavailable
 * from which its clients can't read. Also checks that the cluster has foretold these groups. Must be the last step of a run.
 */
final class ClusterHealthCheck {
    static final String INVARIANT = "the status agrees with what clients can do";
    private static final long SECOND = 1_000_000_000L;

    /** Elections may be repeated, so the status is compared this many times before a difference counts. */
    private static final int MAX_COMPARISONS = 4;

    private static final long PAUSE_NANOS = 3_600 * SECOND;

    private final SimWorld world;
    private final SimCluster cluster;
    private final BiPredicate<BooleanSupplier, Long> runUntil;
    private final List<SimHost> paused = new ArrayList<>();
    private final List<String> groups = new ArrayList<>(List.of(Groups.DEFAULT));
    private final List<StatusObserver> observers = new ArrayList<>();
    private final Map<StatusObserver, StatusObserver.Answers> answers = new LinkedHashMap<>();

    /** @param runUntil runs events until a condition holds, for at most some nanoseconds */
    ClusterHealthCheck(SimWorld world, SimCluster cluster, BiPredicate<BooleanSupplier, Long> runUntil) {
        this.world = world;
        this.cluster = cluster;
        this.runUntil = runUntil;
    }

    void run() {
        cluster.groups().directory().stream().map(GroupInfo::name).forEach(groups::add);
        for (SimHost host : cluster.hosts()) {
            StatusObserver observer = StatusObserver.on(host);
            if (observer == null) {
                return; // A restart would change the cluster during the check.
            }
            observers.add(observer);
        }
        if (!agrees()) {
            return;
        }
        SimRandom random = world.random("status");
        ClusterHealth before = firstAnswers().health;
        List<String> stopped = new ArrayList<>();
        for (int left = 1 + random.nextInt(observers.size()); left > 0 && observers.size() > 1; left--) {
            SimHost host =
                    observers.remove(random.nextInt(observers.size())).process.host();
            cluster.pause(host, PAUSE_NANOS);
            paused.add(host);
            stopped.add(host.nodeId());
        }
        runFor(2 * SECOND);
        if (agrees() && before != null) {
            Set<String> lost = unreadable(firstAnswers());
            cluster.groups().count(lost.isEmpty() ? "status checks without an outage" : "status checks of an outage");
            if (!before.groupsThatNeed(stopped).containsAll(lost)) {
                world.violated(
                        "nodes that may stop cause no outage",
                        "without " + stopped + ", " + lost + " failed: " + before);
            }
        }
    }

    @SuppressWarnings("ReturnValueIgnored") // the condition never holds
    private void runFor(long nanos) {
        runUntil.test(() -> false, nanos);
        // The end of a pause from the run's faults also ends a later pause of the same node.
        paused.forEach(host -> cluster.pause(host, PAUSE_NANOS));
    }

    private boolean agrees() {
        String difference = compare();
        for (int i = 1; i < MAX_COMPARISONS && difference != null && world.violation() == null; i++) {
            runFor(2 * SECOND);
            difference = compare();
        }
        if (difference != null && world.violation() == null) {
            world.violated(INVARIANT, difference);
        }
        return world.violation() == null;
    }

    /** Returns null if every node agrees with its clients. */
    private @Nullable String compare() {
        answers.clear();
        observers.forEach(observer -> answers.put(observer, observer.ask(groups)));
        if (!runUntil.test(
                () -> answers.values().stream().allMatch(StatusObserver.Answers::areComplete), 30 * SECOND)) {
            return "a node has not answered";
        }
        for (var each : answers.entrySet()) {
            ClusterHealth health = each.getValue().health;
            if (health != null
                    && !unreadable(each.getValue())
                            .equals(Set.copyOf(health.groupsWith(ClusterHealth.Problem.UNAVAILABLE)))) {
                return "the clients of " + each.getKey().process.host().nodeId() + " read " + each.getValue().reads
                        + ", but it reports " + health;
            }
        }
        return null;
    }

    private StatusObserver.Answers firstAnswers() {
        return answers.values().iterator().next();
    }

    private Set<String> unreadable(StatusObserver.Answers ofOneNode) {
        Set<String> failed = new TreeSet<>(groups);
        failed.removeIf(group -> ofOneNode.reads.get(group) instanceof Result.Error error
                ? answers.entrySet().stream()
                        .anyMatch(leader -> error.message()
                                        .equals("TRY " + leader.getKey().node.address())
                                && !(leader.getValue().reads.get(group) instanceof Result.Error))
                : ofOneNode.reads.containsKey(group));
        return failed;
    }
}
