package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An ordinary client connection to the Redis server that is being followed, to inspect and configure that server. */
final class SourceRedis implements MigrationSource.SourceStream {
    /** The field of {@code INFO server} that identifies a process. */
    static final String RUN_ID = "run_id";

    private final ServerEndpoint server;
    private @Nullable RespConnection connection;

    /** The fields of the reply to {@code INFO replication}. */
    record ReplicationInfo(Map<String, String> fields) implements MigrationSource.StreamEnd {
        @Override
        public long offset() {
            return Long.parseLong(fields.getOrDefault("master_repl_offset", "0"));
        }

        /**
         * Whether the position belongs to this server's replication stream, or to its predecessor before a lossless
         * failover or restart. Always true for Redis before 4.0, which reports no replication ID.
         */
        @Override
        public boolean sharesHistoryWith(RedisReplicationPosition position) {
            return position.replicationId().equals(fields.getOrDefault("master_replid", position.replicationId()))
                    || (position.replicationId().equals(fields.get("master_replid2"))
                            && position.offset() < Long.parseLong(fields.getOrDefault("second_repl_offset", "-1")));
        }

        /** A master forgets its replication ID after an hour without replicas, but keeps its offset. */
        @Override
        public MigrationSource.History historyOf(RedisReplicationPosition position) {
            if (!fields.containsKey("master_replid")) {
                return MigrationSource.History.UNKNOWN;
            } else if (position.offset() > offset()) {
                return MigrationSource.History.DIVERGED;
            } else if (sharesHistoryWith(position)) {
                return MigrationSource.History.SHARED;
            }
            boolean hasNeverBeenPromoted =
                    fields.getOrDefault("master_replid2", "0").matches("0+");
            return isPrimary() && hasNeverBeenPromoted
                    ? MigrationSource.History.UNKNOWN
                    : MigrationSource.History.DIVERGED;
        }

        /** Returns the number of connected replicas, of which a running {@code follow} is one. */
        int replicas() {
            return Integer.parseInt(fields.getOrDefault("connected_slaves", "0"));
        }

        boolean isPrimary() {
            return "master".equals(fields.get("role"));
        }
    }

    SourceRedis(ServerEndpoint server) {
        this.server = server;
    }

    ServerEndpoint server() {
        return server;
    }

    @Override
    public ServerEndpoint server(int failures) {
        return server;
    }

    @Override
    public @Nullable String group() {
        return null;
    }

    @Override
    public ReplicationInfo end() {
        return new ReplicationInfo(info("replication"));
    }

    @Override
    public long backlogBytes() {
        return Long.parseLong(info("replication").getOrDefault("repl_backlog_histlen", "0"));
    }

    /** Returns the id that the server has until it restarts. */
    String runId() {
        return info("server").getOrDefault(RUN_ID, "");
    }

    private Map<String, String> info(String section) {
        return fields(call("INFO", section));
    }

    /** Parses a reply to {@code INFO}. */
    static Map<String, String> fields(Result info) {
        return fields(info.asString());
    }

    static Map<String, String> fields(String info) {
        Map<String, String> fields = new HashMap<>();
        for (String line : info.lines().toList()) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return fields;
    }

    /** Returns the databases that have keys, such as {@code db1}. */
    List<String> databases() {
        return databases(call("INFO", "keyspace"));
    }

    static List<String> databases(Result keyspace) {
        return fields(keyspace).keySet().stream()
                .filter(name -> name.matches("db\\d+"))
                .sorted()
                .toList();
    }

    boolean isHuck() {
        return info("raft").containsKey(HuckSource.CLUSTER_ID);
    }

    boolean isClusterNode() {
        return "1".equals(info("cluster").get("cluster_enabled"));
    }

    RedisClusterView clusterView() {
        try {
            return RedisClusterView.parse(call("CLUSTER", "NODES").asString());
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". The source is a node of a Redis Cluster, and follow needs"
                    + " CLUSTER NODES to find the masters and their slots");
        }
    }

    /** Returns the version of Redis that the server reports, which for Valkey is 7.2.4; empty if it reports none. */
    String version() {
        return info("server").getOrDefault("redis_version", "");
    }

    /** Returns the source code of each function library. Redis before 7.0 has none. */
    Set<String> libraries() {
        return version().matches("[1-6]\\..*") ? Set.of() : libraries(call("FUNCTION", "LIST", "WITHCODE"));
    }

    static Set<String> libraries(Result list) {
        Set<String> libraries = new HashSet<>();
        for (Result library : ((Result.Array) list).elements()) {
            List<Result> fields = ((Result.Array) library).elements();
            libraries.add(fields.get(fields.size() - 1).asString());
        }
        return libraries;
    }

    String setting(String name) {
        if (call("CONFIG", "GET", name) instanceof Result.Array pair
                && pair.elements().size() == 2) {
            return pair.elements().get(1).asString();
        }
        throw new MigrationException(server + " has no setting " + name);
    }

    void set(String name, String value) {
        call("CONFIG", "SET", name, value);
    }

    private Result call(String name, Object... arguments) {
        try {
            if (connection == null) {
                connection = new RespConnection(server);
            }
            Result reply = connection.call(name, arguments);
            if (reply instanceof Result.Error error) {
                throw new MigrationException(server + " answers to " + name + ": " + error.message()
                        + (error.message().startsWith("NOAUTH")
                                ? " Give the password in the URL, or in HUCK_FROM_PASSWORD."
                                : ""));
            }
            return reply;
        } catch (IOException e) {
            if (connection != null) {
                connection.close();
                connection = null;
            }
            throw new MigrationException(server + " can't be reached: " + MigrationException.reason(e));
        }
    }

    @Override
    public String toString() {
        return server.toString();
    }
}
