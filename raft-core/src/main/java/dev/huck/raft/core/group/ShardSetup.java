package dev.huck.raft.core.group;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.core.group.placement.BackgroundStep;
import dev.huck.raft.core.group.placement.DirectoryClient;
import dev.huck.raft.core.model.group.DirectoryCommands;
import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.platform.logging.EngineLogger;
import org.slf4j.Logger;

/** Records this node's options about shards in the directory. Used on the thread for groups. */
final class ShardSetup {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final GroupNode node;
    private final DirectoryClient directory;
    private final BackgroundStep step;
    private boolean hasCompared;

    ShardSetup(GroupNode node, DirectoryClient directory, Runnable wake) {
        this.node = node;
        this.directory = directory;
        this.step = new BackgroundStep(directory, wake);
    }

    /** Refuses options that this program or engine can't follow. */
    static void check(GroupNode node) {
        int shards = node.options().shards();
        if (shards > 0 && node.home().context().machine().sharding() == null) {
            throw new HuckException.StartFailed(
                    "ERR this program's state machine can't be sharded: omit --shards", null);
        }
        if (shards > node.engine().maxReplicasPerNode()) {
            throw new HuckException.StartFailed(
                    "ERR this engine supports at most " + node.engine().maxReplicasPerNode() + " shards", null);
        }
    }

    void reconcile(GroupDirectory current, String self) {
        int wanted = node.options().shards();
        if (!step.isIdle()) {
            return;
        }
        if (current.isSharded()) {
            if (!hasCompared && wanted > 0 && wanted != current.shards().count()) {
                LOG.warn(
                        "the cluster has {} shards, for good: --shards {} is ignored",
                        current.shards().count(),
                        wanted);
            }
            hasCompared = true;
            if (current.shards().clusterPorts().getOrDefault(self, 0)
                    != node.options().clusterPort()) {
                step.start(directory.write(
                        DirectoryCommands.clusterPort(self, node.options().clusterPort())));
            }
        } else if (wanted > 0) {
            step.start(directory
                    .onThread(node.engine()
                            .requireSupport()
                            .thenCompose(supported -> directory.write(DirectoryCommands.shards(wanted))))
                    .whenComplete((written, failure) -> {
                        if (failure instanceof HuckException.Rejected) {
                            node.failed()
                                    .accept(new HuckException.StartFailed(
                                            failure.getMessage()
                                                    + ". Omit --shards, or create a new cluster and import the data",
                                            null));
                        }
                    }));
        }
    }
}
