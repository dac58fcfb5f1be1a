package dev.huck.example.clone.migrate;

import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Result;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** A Huck cluster as the source of a copy. It has a stream for each shard, or the one of its default group. */
final class HuckSource implements MigrationSource {
    /** The field of {@code INFO raft} that identifies a cluster. */
    static final String CLUSTER_ID = "raft_cluster_id";

    private static final Duration FUNCTIONS_TIMEOUT = Duration.ofSeconds(5);

    /** The default group, followed by the shards. */
    private final List<MigrationTargetClient> groups;

    private final List<GroupStream> streams;

    private record GroupStream(MigrationTargetClient client, String title) implements SourceStream {
        @Override
        public ServerEndpoint server(int failures) {
            List<ServerEndpoint> nodes = client.knownNodes();
            return nodes.get(Math.floorMod(failures, nodes.size()));
        }

        @Override
        public String group() {
            return client.group();
        }

        /** Thread-safe, because both the stream's reader and the report of the lag ask. */
        @Override
        public synchronized StreamEnd end() throws InterruptedException {
            return HuckStreamStatus.of(client);
        }

        @Override
        public long backlogBytes() throws InterruptedException {
            return Long.parseLong(client.info("follow").getOrDefault("followed_backlog_bytes", "0"));
        }

        @Override
        public String toString() {
            return title;
        }
    }

    HuckSource(MigrationTargetClient cluster) throws InterruptedException {
        groups = cluster.withShards();
        streams = groups.size() == 1
                ? List.of(new GroupStream(cluster, cluster.addresses()))
                : groups.stream()
                        .skip(1)
                        .map(shard -> new GroupStream(shard, shard.group() + " of " + cluster.addresses()))
                        .toList();
        try {
            HuckStreamStatus.of(cluster);
        } catch (MigrationException e) {
            throw new MigrationException(
                    e.getMessage()
                            + ". All nodes of a Huck source must run a release that can be followed, and the user needs +replication. For Redis, give one address");
        }
    }

    private static Result call(MigrationTargetClient group, String name, Object... arguments)
            throws InterruptedException {
        return group.retry(() -> group.call(name, arguments));
    }

    @Override
    public List<? extends SourceStream> streams() {
        return streams;
    }

    @Override
    public String layout() {
        return streams.size() == 1 ? "" : "shards";
    }

    @Override
    public List<String> databases() throws InterruptedException {
        return SourceRedis.databases(call(groups.get(0), "INFO", "keyspace"));
    }

    @Override
    public List<String> identities() throws InterruptedException {
        String id = clusterId(groups.get(0));
        if (id.isEmpty() || id.equals("0")) {
            throw new MigrationException(this + " is starting, or belongs to no cluster");
        }
        return List.of(id);
    }

    @Override
    public List<ServerEndpoint> endpoints() {
        return groups.get(0).knownNodes();
    }

    @Override
    public CommandSplitter splitter(int shard, Supplier<CommandTable> commands, int shards, String advice) {
        return new CommandSplitter(commands, shards, null, advice).ofShard(shard, streams.size());
    }

    @Override
    public void requireOtherThan(MigrationTargetClient target) throws InterruptedException {
        if (clusterId(groups.get(0)).equals(clusterId(target))) {
            throw new MigrationException(
                    MigrationException.USAGE, "the source is the cluster itself: name the new cluster with --to");
        }
    }

    private static String clusterId(MigrationTargetClient cluster) throws InterruptedException {
        return SourceRedis.fields(call(cluster, "INFO", "raft")).getOrDefault(CLUSTER_ID, "");
    }

    /** The shards get their functions from the default group, a moment later. */
    @Override
    public void requireSameFunctions() throws InterruptedException {
        long start = System.nanoTime();
        while (groups.size() > 1 && !libraries(groups.get(0)).equals(libraries(groups.get(1)))) {
            if (System.nanoTime() - start > FUNCTIONS_TIMEOUT.toNanos()) {
                throw new MigrationException(streams.get(0) + " lacks the latest change of the functions: try again");
            }
            Thread.sleep(10);
        }
    }

    private static Set<String> libraries(MigrationTargetClient group) throws InterruptedException {
        return SourceRedis.libraries(call(group, "FUNCTION", "LIST", "WITHCODE"));
    }

    @Override
    public SourceFence fence() {
        return new HuckFence(groups);
    }

    @Override
    public String toString() {
        return groups.get(0).addresses();
    }
}
