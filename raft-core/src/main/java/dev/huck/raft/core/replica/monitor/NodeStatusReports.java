package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.replica.peer.InboundMessageLimiter;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.metrics.LatencyHistogram;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.NodeRecord;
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
