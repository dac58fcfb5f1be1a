package dev.huck.runtime.group.directory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The shards of a cluster, which are the groups {@code shard-0}, {@code shard-1} and so on. Immutable.
 *
 * @param version rises whenever the shards need a new copy of the default group's shared state
 * @param synced for each shard, the version that it has; 0 before its first copy
 * @param shardsPerNode the most shards that one node has
 * @param clusterPorts the ports that speak Redis Cluster, by node id
 */
public record ShardTable(
        long version, List<Long> synced, int shardsPerNode, SortedMap<String, ClusterPorts> clusterPorts) {
    /** The table of a cluster without shards. */
    public static final ShardTable NONE = of(0);

    private static final String PREFIX = "shard-";

    /** Routing looks up a shard by its name for each command, so the names and their hash codes are kept. */
    private static final Map<Integer, String> NAMES = new ConcurrentHashMap<>();

    public ShardTable {
        synced = List.copyOf(synced);
        clusterPorts = Collections.unmodifiableSortedMap(new TreeMap<>(clusterPorts));
    }

    /** Returns the table of a new cluster with this many shards. */
    public static ShardTable of(int count) {
        return new ShardTable(1, Collections.nCopies(count, 0L), 1, new TreeMap<>());
    }

    /** Returns the name of a shard's group. */
    public static String groupOf(int shard) {
        return NAMES.computeIfAbsent(shard, number -> PREFIX + number);
    }

    /** Returns the number of shards; 0 for none. */
    public int count() {
        return synced.size();
    }

    /** Returns the number of the shard that a group is; -1 for any other group. */
    public int shardOf(String group) {
        if (count() == 0 || !group.startsWith(PREFIX)) {
            return -1;
        }
        try {
            int shard = Integer.parseInt(group, PREFIX.length(), group.length(), 10);
            return shard >= 0 && shard < count() && groupOf(shard).equals(group) ? shard : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    public ClusterPorts portsOf(String node) {
        return clusterPorts.getOrDefault(node, ClusterPorts.NONE);
    }

    /** Whether every shard has at least the given version of the shared state. */
    public boolean isSynced(long wanted) {
        return synced.stream().allMatch(each -> each >= wanted);
    }

    /** Returns a copy in which all shards need a new copy of the shared state. */
    ShardTable changed() {
        return new ShardTable(version + 1, synced, shardsPerNode, clusterPorts);
    }

    /** Returns the table of a restored cluster. A shard's backup is of another moment, so the shard waits for a new copy. */
    ShardTable restored() {
        return new ShardTable(version + 1, Collections.nCopies(count(), 0L), shardsPerNode, new TreeMap<>());
    }

    /** Returns a copy in which a restored shard waits for a new copy of the shared state. */
    ShardTable withUnsynced(int shard) {
        List<Long> versions = new ArrayList<>(synced);
        versions.set(shard, 0L);
        return new ShardTable(version, versions, shardsPerNode, clusterPorts);
    }

    ShardTable withSynced(int shard, long copied) {
        List<Long> versions = new ArrayList<>(synced);
        versions.set(shard, Math.max(copied, synced.get(shard)));
        return new ShardTable(version, versions, shardsPerNode, clusterPorts);
    }

    ShardTable withShardsPerNode(int most) {
        return most == shardsPerNode ? this : new ShardTable(version + 1, synced, most, clusterPorts);
    }

    ShardTable withClusterPorts(String node, ClusterPorts changed) {
        SortedMap<String, ClusterPorts> ports = new TreeMap<>(clusterPorts);
        ports.compute(node, (id, before) -> changed.first() == 0 ? null : changed);
        return new ShardTable(version, synced, shardsPerNode, ports);
    }
}
