package dev.huck.runtime.group;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.internal.GroupNames;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.health.ReadinessCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes a node's replicas for health checks, metrics, INFO and the status page. Works only when asked. Thread-safe. */
public final class GroupMonitor {
    private static final long FIGURES_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long FIGURES_MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final GroupHost host;
    private final GroupNode node;
    private final RestartReadiness restart;
    private final ReplicaSizes sizes;
    private final AtomicBoolean isCollecting = new AtomicBoolean();
    private volatile Figures figures;

    private record Figures(Map<String, Long> values, long collectedAt) {}

    /** @param folders the folders of the replicas that the node had when it started */
    GroupMonitor(GroupHost host, GroupNode node, List<String> folders) {
        long now = node.environment().nanoTime();
        this.host = host;
        this.node = node;
        this.restart = new RestartReadiness(folders, now);
        this.sizes = new ReplicaSizes(node);
        this.figures = new Figures(Map.of(), now - FIGURES_MAX_AGE_NANOS);
    }

    /** Returns the number of the cluster's groups, without the default group. */
    public int groupCount() {
        return host.directory().groups().size();
    }

    public GroupPlacement placement() {
        return host.groups().placement();
    }

    public ReplicaSizes sizes() {
        return sizes;
    }

    /** Returns the replicas that this node should run, by the name of their group. */
    public List<ReplicaReport> replicas() {
        String self = node.home().node().status().id();
        Map<String, String> problems = host.problems();
        List<ReplicaReport> reports = new ArrayList<>();
        for (GroupRecord group : host.directory().groups().values()) {
            ReplicaRecord replica = expectedReplica(group, self);
            if (replica != null) {
                reports.add(ReplicaReport.of(group, replica, host.replica(group.name()), problems.get(group.name())));
            }
        }
        return reports;
    }

    /**
     * Returns the replica whose health counts on a node; null for none. A lost replica leaves before its successor is
     * recorded, and counts meanwhile, because the group lacks a voter.
     */
    static @Nullable ReplicaRecord expectedReplica(GroupRecord group, String node) {
        ReplicaRecord replica = group.replicaOn(node);
        boolean isMovedAway = replica != null
                && replica.state() == ReplicaRecord.State.LEAVING
                && !group.nodes().contains(node);
        return isMovedAway ? null : replica;
    }

    /** See {@link dev.huck.runtime.connection.GroupContext#complete}. */
    Health complete(List<Health.Check> own) {
        ClusterHealth cluster = host.latestHealth();
        List<Health.Check> checks = new ArrayList<>();
        for (Health.Check check : own) {
            boolean isSpared = check.name().equals(Health.LEADER)
                    && !check.passed()
                    && cluster != null
                    && servesAllShards(cluster);
            checks.add(
                    isSpared
                            ? new Health.Check(Health.LEADER, true, "is not reached, but all shards serve this node")
                            : check);
        }
        checks.addAll(checks());
        if (cluster != null) {
            checkProblems(cluster).ifPresent(checks::add);
        }
        return new Health(checks);
    }

    /** Whether this node is merely cut off from the default group's leader, which the shards' clients rarely need. */
    private boolean servesAllShards(ClusterHealth cluster) {
        ShardTable shards = host.directory().shards();
        List<String> unreached = unreached(cluster);
        return shards.count() > 0
                && cluster.groups().get(0).leader().filter(unreached::contains).isPresent()
                && cluster.groupsWith(ClusterHealth.Problem.UNAVAILABLE).stream()
                        .allMatch(group -> shards.shardOf(group) < 0);
    }

    private List<String> unreached(ClusterHealth cluster) {
        String self = node.home().node().status().id();
        return cluster.nodes().stream()
                .filter(member -> member.id().equals(self))
                .flatMap(member -> member.unreached().stream())
                .toList();
    }

    /** A link's problem names one of its ends, and concerns both. Backups and snapshots have checks of their own. */
    private Optional<Health.Check> checkProblems(ClusterHealth cluster) {
        String self = node.home().node().status().id();
        List<String> unreached = unreached(cluster);
        String detail = cluster.problems().stream()
                .filter(problem -> switch (problem.kind()) {
                    case BACKUPS, SNAPSHOTS, DOWN -> false;
                    case LINK, LARGE_PACKETS -> problem.node().equals(self) || unreached.contains(problem.node());
                    default -> problem.node().equals(self);
                })
                .map(problem -> problem.description().replaceAll("\\s+", " "))
                .collect(Collectors.joining(" "));
        return detail.isEmpty() ? Optional.empty() : Optional.of(new Health.Check(Health.PROBLEMS, false, detail));
    }

    /** Returns the checks {@link Health#REPLICAS}, {@link Health#GROUPS} and {@link Health#DATA}; none in a cluster with one group. */
    private List<Health.Check> checks() {
        // Read first, so that the reports are at least as new.
        boolean isComplete = host.isDirectoryCurrent();
        boolean hasGroups = groupCount() > 0;
        List<ReplicaReport> replicas = hasGroups ? replicas() : List.of();
        Health.Check restarted = restart.check(
                replicas,
                isComplete,
                node.environment().nanoTime(),
                node.home().runner().directory().settings().electionMaxNanos());
        if (!hasGroups && restarted.passed()) {
            return List.of();
        }
        List<String> findings = replicas.stream()
                .filter(replica -> replica.condition() != ReplicaReport.Condition.HEALTHY)
                .map(replica -> replica.group() + " (" + replica.detail().replaceAll("\\s+", " ") + ")")
                .toList();
        String detail = findings.isEmpty() ? "healthy replicas: " + replicas.size() : GroupNames.abbreviate(findings);
        List<Health.Check> checks =
                new ArrayList<>(List.of(restarted, new Health.Check(Health.GROUPS, findings.isEmpty(), detail)));
        checkDataOfShards(replicas).ifPresent(checks::add);
        return checks;
    }

    /** Every client needs all shards, whereas any other group has clients of its own. */
    private Optional<Health.Check> checkDataOfShards(List<ReplicaReport> replicas) {
        for (ReplicaReport replica : replicas) {
            RunningReplica running = replica.running();
            Optional<Health.Check> failed =
                    running == null || host.directory().shards().shardOf(replica.group()) < 0
                            ? Optional.empty()
                            : ReadinessCheck.checkData(running.context().machine());
            if (failed.isPresent()) {
                return Optional.of(new Health.Check(
                        Health.DATA,
                        false,
                        replica.group() + ": " + failed.get().detail()));
            }
        }
        return Optional.empty();
    }

    /** Returns the fields of the section {@code Groups} of {@code INFO}; none in a cluster with one group. */
    Map<String, String> info() {
        if (groupCount() == 0) {
            return Map.of();
        }
        int replicas = 0;
        int leaders = 0;
        for (String group : host.directory().groups().keySet()) {
            RunningReplica replica = host.replica(group);
            if (replica != null) {
                replicas++;
                leaders += replica.node().status().role() == Role.LEADER ? 1 : 0;
            }
        }
        GroupPlacement placement = placement();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("groups", Integer.toString(groupCount()));
        fields.put("groups_replicas", Integer.toString(replicas));
        fields.put("groups_leaders", Integer.toString(leaders));
        fields.put("groups_rebalancing", placement.isRebalancing() ? "1" : "0");
        fields.put("groups_moves_left", Integer.toString(placement.movesLeft()));
        ClusterHealth health = host.latestHealth();
        if (health != null) {
            for (ClusterHealth.Problem problem : ClusterHealth.Problem.values()) {
                fields.put(
                        "groups_" + problem.name().toLowerCase(Locale.ROOT),
                        Integer.toString(health.groupsWith(problem).size()));
            }
        }
        return fields;
    }

    /**
     * Returns the sizes of the replicas for this node's {@link dev.huck.raft.api.admin.MemberReport}. The caller is the event
     * loop, so the figures are those that the previous call has had collected on the thread for groups.
     */
    Map<String, Long> figures() {
        if (groupCount() == 0) {
            return Map.of();
        }
        Figures latest = figures;
        long age = node.environment().nanoTime() - latest.collectedAt();
        if (age >= FIGURES_INTERVAL_NANOS && isCollecting.compareAndSet(false, true)) {
            host.schedule(0, () -> {
                figures = new Figures(collectFigures(), node.environment().nanoTime());
                isCollecting.set(false);
            });
        }
        return age < FIGURES_MAX_AGE_NANOS ? latest.values() : Map.of();
    }

    private Map<String, Long> collectFigures() {
        Map<String, Long> values = new HashMap<>();
        for (ReplicaReport replica : replicas()) {
            String prefix = "group." + replica.group() + ".";
            ReplicaSizes.DiskUsage usage = sizes.diskUsage(replica);
            if (usage != null) {
                values.put(prefix + "disk_bytes", usage.totalBytes());
                values.put(prefix + "snapshot_bytes", usage.snapshotBytes());
            }
            sizes.contents(replica).forEach((name, size) -> values.put(prefix + name, size));
        }
        return values;
    }
}
