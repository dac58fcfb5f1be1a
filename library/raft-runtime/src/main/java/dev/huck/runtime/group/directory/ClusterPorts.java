package dev.huck.runtime.group.directory;

import dev.huck.raft.api.Options;

/**
 * The consecutive ports at which clients reach a node as Redis Cluster.
 *
 * @param count 0 for none
 */
public record ClusterPorts(int first, int count) {
    public static final ClusterPorts NONE = new ClusterPorts(0, 0);

    public static ClusterPorts of(Options options) {
        return new ClusterPorts(options.clusterAnnouncePort(), options.clusterPortCount());
    }

    /** Whether each shard has its own port. A node of Huck 1.0 may have one port for all shards that it leads. */
    public boolean arePerShard(int shards) {
        return count >= shards;
    }

    /** Returns the port at which clients find a shard; {@code usualPort}, which serves all shards, if there are no ports. */
    public int portOf(int shard, int shards, int usualPort) {
        if (count == 0) {
            return usualPort;
        }
        return arePerShard(shards) ? first + shard : first;
    }
}
