package dev.huck.runtime.node;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.GroupHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Metric.Sample;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.runtime.group.GroupMonitor;
import dev.huck.runtime.group.ReplicaReport;
import dev.huck.runtime.group.ReplicaSizes;
import dev.huck.runtime.group.RunningReplica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Defines the metrics of a node's replicas. They have names of their own, so that queries for the metrics of
 * {@link MetricsCatalog} keep their meaning when a cluster gets groups.
 */
final class GroupMetricsCatalog {
    private static final String LABEL = "group";

    private static final List<MetricDefinition> PER_REPLICA = List.of(
            gauge(
                    "healthy",
                    "Whether the replica votes and passes its health checks.",
                    now -> flag(now.report.condition() == ReplicaReport.Condition.HEALTHY)),
            gauge("has_leader", "Whether the replica runs and knows a leader.", now -> {
                NodeStatus status = now.report.status();
                return flag(status != null && status.leader().isPresent());
            }),
            gauge("is_leader", "Whether the replica is the leader.", now -> flag(now.report.isLeader())),
            gauge("term", "The replica's current term.", now -> now.ofStatus(NodeStatus::term)),
            gauge(
                    "commit_index",
                    "The last entry that the replica knows to be committed.",
                    now -> now.ofStatus(NodeStatus::commitIndex)),
            gauge(
                    "applied_index",
                    "The last entry that the replica's state machine has applied.",
                    now -> now.ofStatus(NodeStatus::appliedIndex)),
            counter("elections", "How often the replica has stood for election.", "elections"),
            counter("log_written_bytes", "Bytes written to the replica's log.", "log_bytes_written"),
            gauge(
                    "disk_used_bytes",
                    "The size of the replica's folder, with its log and snapshots.",
                    now -> now.usage == null ? null : Long.valueOf(now.usage.totalBytes())),
            gauge(
                    "snapshot_bytes",
                    "The size of the replica's snapshots.",
                    now -> now.usage == null ? null : Long.valueOf(now.usage.snapshotBytes())),
            counter(
                    "machine_failures",
                    "How often the replica's state machine failed and had to be rebuilt.",
                    "machine_failures"),
            counter(
                    "divergences",
                    "How often the group's replicas were found to have different states.",
                    "divergences"));

    /** A metric whose function returns null while a replica has no value. */
    private record MetricDefinition(
            String name, Metric.Type type, String help, Function<ReplicaSources, @Nullable Long> value) {}

    /** The sources of one replica's values, captured at one moment. */
    private record ReplicaSources(
            ReplicaReport report, Map<String, Long> counts, ReplicaSizes.@Nullable DiskUsage usage) {
        @Nullable
        Long ofStatus(ToLongFunction<NodeStatus> value) {
            NodeStatus status = report.status();
            return status == null ? null : Long.valueOf(value.applyAsLong(status));
        }
    }

    private GroupMetricsCatalog() {}

    /** Returns the current values. Thread-safe. */
    static List<Metric> read(GroupMonitor monitor) {
        List<ReplicaReport> reports = monitor.replicas();
        monitor.sizes().refresh(reports);
        List<ReplicaSources> replicas = new ArrayList<>();
        for (ReplicaReport report : reports) {
            RunningReplica running = report.running();
            replicas.add(new ReplicaSources(
                    report,
                    running == null ? Map.of() : running.node().metrics(),
                    monitor.sizes().diskUsage(report)));
        }
        List<Metric> metrics = new ArrayList<>(List.of(
                Metric.gauge("huck_groups", "The cluster's groups, without the default group.", monitor.groupCount()),
                Metric.gauge("huck_group_replicas", "The replicas that this node should run.", reports.size()),
                Metric.gauge("huck_group_leaders", "The groups that this node leads.", (double)
                        reports.stream().filter(ReplicaReport::isLeader).count()),
                Metric.gauge(
                        "huck_group_moves_left",
                        "The moves of replicas that are in progress or planned in the cluster.",
                        monitor.placement().movesLeft())));
        for (MetricDefinition definition : PER_REPLICA) {
            List<Sample> samples = new ArrayList<>();
            for (ReplicaSources replica : replicas) {
                Long value = definition.value.apply(replica);
                if (value != null) {
                    samples.add(new Sample(Map.of(LABEL, replica.report.group()), value.doubleValue(), List.of()));
                }
            }
            metrics.add(new Metric("huck_group_" + definition.name, definition.type, definition.help, samples));
        }
        return metrics;
    }

    /**
     * Returns the metrics of all the cluster's groups, whether or not this node has replicas of them.
     *
     * @param health null if it is unknown
     */
    static List<Metric> read(@Nullable ClusterHealth health) {
        List<GroupHealth> groups = health == null ? List.of() : health.groups();
        return List.of(
                problem(groups, Problem.UNAVAILABLE, "Whether the group has no leader with a quorum."),
                problem(groups, Problem.UNDER_REPLICATED, "Whether the group has fewer healthy voters than it should."),
                problem(groups, Problem.NOT_SPREAD, "Whether the group would lose its majority with one zone."));
    }

    /**
     * Returns the metrics that the cluster's health gives every node, also with one group.
     *
     * @param health null if it is unknown
     * @param self the id of this node
     */
    static List<Metric> readProblems(@Nullable ClusterHealth health, String self) {
        return List.of(
                new Metric(
                        "huck_problems",
                        Metric.Type.GAUGE,
                        "The problems of the cluster's nodes and links that RAFT HEALTH lists, by kind.",
                        health == null ? List.of() : countByKind(health.problems())),
                new Metric(
                        "huck_can_stop",
                        Metric.Type.GAUGE,
                        "Whether RAFT CANSTOP would allow this node to stop.",
                        health == null
                                ? List.of()
                                : List.of(new Sample(
                                        Map.of(),
                                        health.groupsThatNeed(List.of(self)).isEmpty() ? 1 : 0,
                                        List.of()))));
    }

    /** Returns the metrics of the cluster's versions, which have no samples while those are unknown. */
    static List<Metric> readVersions(VersionStatus versions) {
        return List.of(
                versionGauge(versions, "in_use", "The version of the state machine's commands.", versions.inUse()),
                versionGauge(versions, "supported", "The newest version that all nodes support.", versions.supported()),
                versionGauge(
                        versions, "held", "Whether a node keeps the version from rising.", flag(versions.isHeld())),
                versionGauge(
                        versions,
                        "behind",
                        "Whether some node's program has newer versions, or another schema, than those in use.",
                        flag(!versions.groupsBehind().isEmpty())));
    }

    private static Metric versionGauge(VersionStatus versions, String name, String help, long value) {
        boolean isKnown = !versions.equals(VersionStatus.UNKNOWN);
        return new Metric(
                "huck_version_" + name,
                Metric.Type.GAUGE,
                help,
                isKnown ? List.of(new Sample(Map.of(), (double) value, List.of())) : List.of());
    }

    private static List<Sample> countByKind(List<NodeProblem> problems) {
        List<Sample> samples = new ArrayList<>();
        for (NodeProblem.Kind kind : NodeProblem.Kind.values()) {
            long count =
                    problems.stream().filter(problem -> problem.kind() == kind).count();
            samples.add(new Sample(Map.of("kind", kind.label()), (double) count, List.of()));
        }
        return samples;
    }

    private static Metric problem(List<GroupHealth> groups, Problem problem, String help) {
        List<Sample> samples = groups.stream()
                .map(group ->
                        new Sample(Map.of(LABEL, group.name()), group.problems().contains(problem) ? 1 : 0, List.of()))
                .toList();
        return new Metric("huck_group_" + problem.name().toLowerCase(Locale.ROOT), Metric.Type.GAUGE, help, samples);
    }

    /** Adds the metrics of the replicas' state machines, with the label of their group, to those of the default group's. */
    static CompletionStage<List<Metric>> readMachines(GroupMonitor monitor, CompletionStage<List<Metric>> ofDefault) {
        List<CompletableFuture<List<Metric>>> reads = new ArrayList<>(List.of(ofDefault.toCompletableFuture()));
        for (ReplicaReport report : monitor.replicas()) {
            RunningReplica running = report.running();
            if (running != null) {
                reads.add(running.node()
                        .machineMeasurements()
                        .thenApply(metrics -> metrics.stream()
                                .map(metric -> labelled(metric, report.group()))
                                .toList())
                        .toCompletableFuture());
            }
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> merge(reads.stream()
                        .flatMap(read -> read.getNow(List.of()).stream())
                        .toList()));
    }

    /** A state machine's own label {@code group} is renamed as Prometheus would rename it. */
    static Metric labelled(Metric metric, String group) {
        List<Sample> samples = new ArrayList<>();
        for (Sample sample : metric.samples()) {
            Map<String, String> labels = new HashMap<>(sample.labels());
            String own = labels.put(LABEL, group);
            if (own != null) {
                labels.put("exported_" + LABEL, own);
            }
            samples.add(new Sample(labels, sample.value(), sample.buckets()));
        }
        return new Metric(metric.name(), metric.type(), metric.help(), samples);
    }

    /** Prometheus refuses a name that is described twice, so the first metric of a name sets the type and the help. */
    static List<Metric> merge(List<Metric> metrics) {
        Map<String, Metric> first = new LinkedHashMap<>();
        Map<String, List<Sample>> samples = new HashMap<>();
        for (Metric metric : metrics) {
            if (first.computeIfAbsent(metric.name(), name -> metric).type() == metric.type()) {
                samples.computeIfAbsent(metric.name(), name -> new ArrayList<>())
                        .addAll(metric.samples());
            }
        }
        return first.values().stream()
                .map(each ->
                        new Metric(each.name(), each.type(), each.help(), samples.getOrDefault(each.name(), List.of())))
                .toList();
    }

    private static MetricDefinition gauge(String name, String help, Function<ReplicaSources, @Nullable Long> value) {
        return new MetricDefinition(name, Metric.Type.GAUGE, help, value);
    }

    private static MetricDefinition counter(String name, String help, String counted) {
        return new MetricDefinition(
                name + "_total", Metric.Type.COUNTER, help, now -> now.counts.getOrDefault(counted, 0L));
    }

    private static long flag(boolean value) {
        return value ? 1 : 0;
    }
}
