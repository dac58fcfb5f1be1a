package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.Health;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.node.AbstractNode;
import java.util.List;

/** Waits for the steps of a rolling upgrade. */
final class UpgradeProgress {
    private UpgradeProgress() {}

    /**
     * Waits until a restarted node and its replicas have applied what the other nodes have applied, and have announced
     * their programs. Throws the node's failure if the node stops instead.
     */
    static void awaitCaughtUp(Node node, List<Node> all) {
        long applied = all.stream()
                .mapToLong(each -> each.status().appliedIndex())
                .max()
                .orElse(0);
        TestCluster.await("the restarted node to catch up", () -> {
            throwFailure(node);
            Health health = node.health();
            return health.isReady()
                    && !health.hasFailed(Health.GROUPS)
                    && node.status().appliedIndex() >= applied
                    && isAnnounced(node)
                    && node.groups().list().stream()
                            .map(GroupInfo::name)
                            .flatMap(group -> node.groups().replica(group).stream())
                            .allMatch(UpgradeProgress::isAnnounced);
        });
    }

    private static boolean isAnnounced(Node replica) {
        return !(replica instanceof AbstractNode node) || node.isProgramAnnounced();
    }

    /** Has the replicas of all groups compare their states, if all nodes run and their engine and state machines can do so. */
    static void requireEqualStates(Node upgraded, List<Node> all) {
        if (all.size() == 1 || all.stream().anyMatch(node -> node.status().role() == Role.SHUTDOWN)) {
            return;
        }
        Result reply = TestCluster.sendUntilAccepted(upgraded::client, "raft", new Object[] {"compare"});
        if (reply instanceof Result.Error error && error.message().contains(" differs from that on ")) {
            throw differs(error.message());
        }
        // The cluster may have mended a difference before the comparison.
        for (Node node : all) {
            for (PastEvent past : node.pastEvents()) {
                if (past.event() instanceof NodeEvent.Diverged diverged) {
                    throw differs("at index " + diverged.index() + ", the state on " + node.address()
                            + " differs from that on " + String.join(", ", diverged.others()));
                }
            }
        }
    }

    private static AssertionError differs(String difference) {
        return new AssertionError("after the upgrade of a node: " + difference
                + ". Both programs replay the test's writes alike, so look for code that is not deterministic");
    }

    /** Waits until a group uses the newest version of its members, and each has taken the snapshot that follows. */
    static void awaitFinished(List<Node> replicas, int versionBefore) {
        TestCluster.await("the upgrade to finish", () -> {
            replicas.forEach(UpgradeProgress::throwFailure);
            long applied = replicas.stream()
                    .mapToLong(each -> each.status().appliedIndex())
                    .max()
                    .orElse(0);
            return replicas.stream().map(Node::status).allMatch(status -> {
                ConfigurationInfo configuration = status.configuration();
                return status.appliedIndex() >= Math.max(applied, configuration.index())
                        && configuration.machine() >= newestCommonVersion(status)
                        && (configuration.machine() == versionBefore
                                || status.snapshotIndex() >= configuration.index());
            });
        });
    }

    private static int newestCommonVersion(NodeStatus status) {
        return status.members().stream()
                .mapToInt(member -> member.machine().newest())
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private static void throwFailure(Node node) {
        if (node.status().role() == Role.SHUTDOWN) {
            try {
                node.awaitClose();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new AssertionError("a node has stopped during the upgrade");
        }
    }
}
