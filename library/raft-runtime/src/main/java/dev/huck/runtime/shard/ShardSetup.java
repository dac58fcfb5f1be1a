package dev.huck.runtime.shard;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.runtime.group.directory.ClusterPorts;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.placement.BackgroundStep;
import dev.huck.runtime.group.placement.DirectoryClient;
import dev.huck.runtime.logging.EngineLogger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Records this node's options about shards in the directory. Used on the thread for groups. */
public final class ShardSetup {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final Options options;
    private final Consumer<Throwable> stopNode;
    private final DirectoryClient directory;
    private final BackgroundStep step;
    private boolean hasCompared;

    public ShardSetup(Options options, DirectoryClient directory, BackgroundStep step, Consumer<Throwable> stopNode) {
        this.options = options;
        this.stopNode = stopNode;
        this.directory = directory;
        this.step = step;
    }

    /** Refuses options that this program or engine can't follow. */
    public static void check(Options options, Machine machine, int maxShards) {
        int shards = options.shards();
        if (shards > 0 && machine.sharding() == null) {
            throw new HuckException.StartFailed(
                    "ERR this program's state machine can't be sharded: omit --shards", null);
        }
        if (shards > maxShards) {
            throw new HuckException.StartFailed(
                    "ERR this engine supports at most " + maxShards
                            + " shards on this node: choose fewer, or give a Ratis node more memory",
                    null);
        }
    }

    public void reconcile(GroupDirectory current, String self) {
        int wanted = options.shards();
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
            ClusterPorts ports = ClusterPorts.of(options);
            if (ports.count() > 0 && !ports.arePerShard(current.shards().count())) {
                refuseTooFewPorts(current.shards().count());
                return;
            }
            hasCompared = true;
            if (!current.shards().portsOf(self).equals(ports)) {
                step.start(directory.write(DirectoryCommands.clusterPorts(self, ports)));
            }
        } else if (wanted > 0) {
            step.start(directory
                    .write(DirectoryCommands.shards(wanted))
                    .whenComplete((written, failure) -> stopIfRejected(failure)));
        }
    }

    /** A port for several shards would change its keys with their leaders, so a client's {@code SCAN} would miss some. */
    private void refuseTooFewPorts(int shards) {
        stopNode.accept(new HuckException.StartFailed(
                "ERR the cluster has " + shards
                        + " shards, and each needs a cluster port of its own: start this node with" + " --cluster-port "
                        + options.clusterPort() + "-" + (options.clusterPort() + shards - 1),
                null));
    }

    private void stopIfRejected(@Nullable Throwable failure) {
        if (failure instanceof HuckException.Rejected) {
            stopNode.accept(new HuckException.StartFailed(
                    failure.getMessage() + ". Omit --shards, or create a new cluster and import the data", null));
        }
    }
}
