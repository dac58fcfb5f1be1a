package dev.huck.engine.ratis;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.Lane;
import dev.huck.runtime.group.GroupEngine;
import dev.huck.runtime.group.GroupHost;
import dev.huck.runtime.group.ReplicaSetup;
import dev.huck.runtime.group.RunningReplica;
import dev.huck.runtime.process.ProcessResources;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Runs each further group as a group of the node's Ratis server. Thread-safe. */
final class RatisGroupEngine implements GroupEngine {
    private final ProcessResources host;
    private final NodeIdentityFile identity;
    private final RatisDivision home;
    private final GroupHost groups;
    private final int maxReplicas;
    private @Nullable RatisFrameSender sender;
    private boolean isClosed;

    /** @param home the default group */
    RatisGroupEngine(ProcessResources host, NodeIdentityFile identity, RatisDivision home, GroupHost groups)
            throws IOException {
        this.host = host;
        this.identity = identity;
        this.home = home;
        this.groups = groups;
        // A node of a cluster with many shards may have only some of them, and must still accept its option.
        int existing = identity.hasGroups()
                ? Math.max(
                        host.options().shards(),
                        host.environment().replicaFolders().size())
                : 0;
        this.maxReplicas = ReplicaMemoryLimit.ofThisProcess().maxReplicas(host.options(), existing);
    }

    @Override
    public int maxReplicasPerNode() {
        return maxReplicas;
    }

    @Override
    public void markInUse() {
        try {
            identity.markGroupsInUse();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean joinsByClusterId() {
        return true;
    }

    @Override
    public @Nullable RunningReplica open(ReplicaSetup setup) {
        // The limit was checked on another node, which may have more memory. One more replica may run, because the
        // limit does not count a replica that is moving away.
        if (home.server().replicaCount() > maxReplicasPerNode()) {
            throw new HuckException.StartFailed(
                    "ERR this node has off-heap memory for " + maxReplicasPerNode()
                            + " replicas: give it more memory, set -XX:MaxDirectMemorySize, or move groups to other nodes",
                    null);
        }
        RatisNode replica = RatisNode.openReplica(setup, identity.name(), home);
        return replica == null ? null : replica.asReplica();
    }

    @Override
    public synchronized void send(String address, Lane lane, byte[] frame) {
        if (sender == null && !isClosed) {
            sender = new RatisFrameSender(host.environment().newThread("frames"), home, groups::unreachable);
        }
        if (sender != null) {
            sender.send(address, frame);
        }
    }

    synchronized void close() throws IOException {
        isClosed = true;
        if (sender != null) {
            sender.close();
        }
    }
}
