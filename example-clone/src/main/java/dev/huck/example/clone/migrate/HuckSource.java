package dev.huck.example.clone.migrate;

import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Huck cluster as the source of a copy. It has a stream for each shard, or the one of its default group. */
final class HuckSource implements MigrationSource {
    /** The field of {@code INFO raft} that identifies a cluster. */
    static final String CLUSTER_ID = "raft_cluster_id";

    private static final List<String> SETTINGS = List.of(
            "maxmemory",
            "maxmemory-policy",
            "maxmemory-samples",
            "notify-keyspace-events",
            "stream-node-max-entries",
            "redeliver-after",
            "script-max-steps",
            "script-max-memory");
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
    public void compareWith(MigrationTargetClient target, MigrationProgressPrinter printer)
            throws InterruptedException {
        MigrationTargetClient source = groups.get(0);
        if (clusterId(source).equals(clusterId(target))) {
            throw new MigrationException(
                    MigrationException.USAGE, "the source is the cluster itself: name the new cluster with --to");
        }
        try {
            Set<String> users = users(source);
            users.removeAll(users(target));
            if (!users.isEmpty()) {
                printer.warn("users are not copied, and the cluster lacks these or gives them other rights: "
                        + users.stream().map(rules -> rules.split(" ", 3)[1]).collect(Collectors.joining(", "))
                        + ". Send the cluster ACL SETUSER with the rules from the source's ACL LIST");
            }
            Map<String, String> ofTarget = settings(target);
            settings(source).forEach((name, value) -> {
                if (!value.equals(ofTarget.get(name))) {
                    printer.warn("settings are not copied: the source has " + name + " '" + value
                            + "', and the cluster '" + ofTarget.get(name) + "'");
                }
            });
        } catch (MigrationException e) {
            printer.warn("users and settings are not copied, and can't be compared: " + e.getMessage());
        }
    }

    private static String clusterId(MigrationTargetClient cluster) throws InterruptedException {
        return SourceRedis.fields(call(cluster, "INFO", "raft")).getOrDefault(CLUSTER_ID, "");
    }

    private static Set<String> users(MigrationTargetClient cluster) throws InterruptedException {
        return ((Result.Array) call(cluster, "ACL", "LIST"))
                .elements().stream().map(Result::asString).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, String> settings(MigrationTargetClient cluster) throws InterruptedException {
        List<Result> pairs = ((Result.Array) call(
                        cluster,
                        "CONFIG",
                        Stream.concat(Stream.of("GET"), SETTINGS.stream()).toArray()))
                .elements();
        Map<String, String> settings = new TreeMap<>();
        for (int at = 0; at < pairs.size(); at += 2) {
            settings.put(pairs.get(at).asString(), pairs.get(at + 1).asString());
        }
        return settings;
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
