package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.ConfigurationInfo;
import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.engine.ClusterAdmin;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.ConsensusLimits;
import dev.huck.raft.core.model.cluster.DataLossCause;
import dev.huck.raft.core.model.cluster.Member;
import dev.huck.raft.core.platform.jvm.LatencyHistogram;
import dev.huck.raft.core.platform.jvm.NodeMetrics;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.platform.storage.NodeRecord;
import dev.huck.raft.core.replica.peer.InboundMessageLimiter;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Builds the node's status, statistics and metrics from one {@link RaftStatusView}. */
public final class NodeStatusReports {
    private NodeStatusReports() {}

    /** Returns the status of a node that has not read its log yet, and so knows no term, index or member. */
    public static NodeStatus startupStatus(String nodeId, long storeId, Role role) {
        ConfigurationInfo none = Configuration.EMPTY.describe(0);
        return new NodeStatus(nodeId, storeId, 0, role, 0, Optional.empty(), 0, 0, 0, 0, List.of(), none);
    }

    public static NodeStatus status(
            RaftStatusView view, NodeRecord record, PeerMessenger peers, long applied, boolean stopped) {
        return new NodeStatus(
                record.nodeId(),
                record.storeId(),
                peers.clusterId(),
                stopped ? Role.SHUTDOWN : view.role(),
                view.term(),
                Optional.ofNullable(view.leader() == 0 ? null : peers.addressOf(view.leader())),
                view.last().index(),
                view.commitIndex(),
                applied,
                view.snapshot().index(),
                members(view.configuration(), view, record.storeId(), applied),
                view.configuration().describe(view.commitIndex()));
    }

    static List<MemberInfo> members(Configuration configuration, RaftStatusView view, long self, long applied) {
        return configuration.members().stream()
                .map(member -> member(member, self, view, applied))
                .toList();
    }

    private static MemberInfo member(Member member, long self, RaftStatusView view, long ownApplied) {
        OptionalLong applied = member.storeId() == self
                ? OptionalLong.of(ownApplied)
                : view.applied().stream()
                        .filter(of -> of.member() == member.storeId())
                        .mapToLong(RaftStatusView.MemberAppliedIndex::index)
                        .findFirst();
        return member.describe(applied);
    }

    /**
     * Returns the statistics that every engine has, under the names used by Finn and HashiCorp's Raft library.
     *
     * @param own the statistics specific to the engine
     */
    public static Map<String, String> stats(NodeStatus status, ProcessResources host, Map<String, String> own) {
        Map<String, String> stats = new TreeMap<>(own);
        stats.put("applied_index", Long.toString(status.appliedIndex()));
        stats.put("commit_index", Long.toString(status.commitIndex()));
        stats.put("disk_space", host.space().state());
        stats.put("fsm_pending", Long.toString(Math.max(0, status.commitIndex() - status.appliedIndex())));
        stats.put("last_log_index", Long.toString(status.lastIndex()));
        stats.put("last_snapshot_index", Long.toString(status.snapshotIndex()));
        stats.put("num_peers", Integer.toString(Math.max(0, status.members().size() - 1)));
        stats.put("state", ClusterAdmin.roleName(status.role()));
        stats.put("term", Long.toString(status.term()));
        host.metrics().all().forEach((name, value) -> stats.put(name, Long.toString(value)));
        return stats;
    }

    /** The statistics that only Huck's own engine has. */
    public static Map<String, String> raftEngineStats(RaftStatusView view, long contactNanos, long diverged) {
        return Map.of(
                "diverged", diverged == 0 ? "no" : Long.toString(diverged),
                "last_contact", lastContact(view, contactNanos),
                "last_log_term", Long.toString(view.last().term()),
                "last_snapshot_term", Long.toString(view.snapshot().term()),
                "recovering", view.loss() == DataLossCause.NONE && view.repairing() ? "entries" : name(view.loss()));
    }

    /** A leader is always in contact with itself. */
    private static String lastContact(RaftStatusView view, long nanos) {
        if (view.role() == Role.LEADER) {
            return "0";
        }
        return nanos < 0 ? "never" : TimeUnit.NANOSECONDS.toMillis(nanos) + "ms";
    }

    /** Returns all counters, and the gauges that every engine has. */
    public static Map<String, Long> metrics(NodeStatus status, ProcessResources host) {
        Map<String, Long> all = host.metrics().all();
        all.putAll(host.metrics().gauges());
        all.put("term", status.term());
        all.put("last_index", status.lastIndex());
        all.put("commit_index", status.commitIndex());
        all.put("applied_index", status.appliedIndex());
        all.put("snapshot_index", status.snapshotIndex());
        all.put("commands_under_way_bytes", host.budget().held());
        all.put("commands_under_way_limit", host.budget().limit());
        host.space().space().ifPresent(now -> {
            all.put("disk_used_bytes", now.used());
            all.put("disk_free_bytes", now.free());
        });
        return all;
    }

    /** Returns the sizes and limits of the queues that only Huck's own engine has. */
    public static Map<String, Long> raftEngineMetrics(
            RaftStatusView view, ConsensusLimits limits, InboundMessageLimiter arrivals) {
        return new TreeMap<>(Map.of(
                "apply_bytes", view.applyBytes(),
                "apply_bytes_limit", limits.applyBytes(),
                "peer_bytes_waiting", arrivals.bytes(),
                "peer_bytes_waiting_limit", arrivals.limit()));
    }

    /**
     * Returns the metrics that a node reports to other members. Each duration is a total since the node's start, with a
     * count, so that two reports give the mean over the interval between them.
     */
    public static Map<String, Long> memberMetrics(Raft raft, long applied, NodeMetrics metrics) {
        Map<String, Long> figures = metrics.gauges();
        figures.values().removeIf(value -> value == 0);
        figures.putAll(metrics.groupFigures());
        figures.put("term", raft.term());
        figures.put("leader", raft.leader());
        figures.put("vote", raft.vote());
        figures.put("last_index", raft.last().index());
        figures.put("commit_index", raft.commitIndex());
        figures.put("applied_index", applied);
        figures.put("snapshot_index", raft.snapshot().index());
        figures.put("recovering", raft.loss() == DataLossCause.NONE && !raft.isRepairing() ? 0L : 1L);
        for (String counter : List.of("elections", "snapshots_taken", "snapshots_installed", "machine_failures")) {
            figures.put(counter, metrics.get(counter));
        }
        addDuration("syncs", "sync_nanos", List.of(metrics.syncsOfAllGroups()), figures);
        addDuration("commits", "commit_nanos", List.of(metrics.commitsOfAllGroups()), figures);
        addDuration("commands", "command_nanos", metrics.commandsOfAllGroups().values(), figures);
        return figures;
    }

    private static void addDuration(
            String count, String nanos, Collection<LatencyHistogram> histograms, Map<String, Long> figures) {
        figures.put(
                count, histograms.stream().mapToLong(LatencyHistogram::count).sum());
        figures.put(
                nanos, histograms.stream().mapToLong(LatencyHistogram::nanos).sum());
    }

    static String name(DataLossCause loss) {
        return switch (loss) {
            case NONE -> "no";
            case POWER -> "power";
            case CORRUPTION -> "corruption";
        };
    }
}
