package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An ordinary client connection to the Redis server that is being followed, to inspect and configure that server. */
final class SourceRedis {
    private static final int CLUSTER_SLOTS = 16_384;

    private final ServerEndpoint server;
    private @Nullable RespConnection connection;

    /** The fields of the reply to {@code INFO replication}. */
    record ReplicationInfo(Map<String, String> fields) {
        /**
         * Returns the replication offset: the number of command bytes that the server has produced for its replicas.
         */
        long offset() {
            return Long.parseLong(fields.getOrDefault("master_repl_offset", "0"));
        }

        /**
         * Whether the position belongs to this server's replication stream, or to its predecessor before a lossless
         * failover or restart. Always true for Redis before 4.0, which reports no replication ID.
         */
        boolean sharesHistoryWith(RedisReplicationPosition position) {
            return position.replicationId().equals(fields.getOrDefault("master_replid", position.replicationId()))
                    || (position.replicationId().equals(fields.get("master_replid2"))
                            && position.offset() < Long.parseLong(fields.getOrDefault("second_repl_offset", "-1")));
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

    ReplicationInfo info() {
        Map<String, String> fields = new HashMap<>();
        for (String line : call("INFO", "replication").asString().lines().toList()) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return new ReplicationInfo(fields);
    }

    /** Refuses a node of a Redis Cluster whose shard lacks slots, because a node replicates only its shard's keys. */
    void requireAllSlots() {
        if (!call("INFO", "cluster").asString().contains("cluster_enabled:1")) {
            return;
        }
        String nodes;
        try {
            nodes = call("CLUSTER", "NODES").asString();
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". The source is a node of a Redis Cluster, and follow needs"
                    + " CLUSTER NODES to check that this node has all slots");
        }
        int slots = slotsOfOwnShard(nodes);
        if (slots < CLUSTER_SLOTS) {
            throw new MigrationException(String.format(
                    Locale.ROOT,
                    "%s is a node of a Redis Cluster and has only %,d of the %,d slots, so the copy would lack keys: move"
                            + " all slots to its shard, or stop the writes and import each primary's dump with --merge",
                    server,
                    slots,
                    CLUSTER_SLOTS));
        }
    }

    /**
     * Counts the slots of the answering node, or of its primary, in a reply to {@code CLUSTER NODES}. A slot that is
     * migrating away does not count. A line has the ID, the address, the flags, the primary's ID, four more fields, and
     * then the slots.
     */
    static int slotsOfOwnShard(String clusterNodes) {
        List<List<String>> nodes = clusterNodes
                .lines()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(node -> node.size() >= 8)
                .toList();
        List<String> primary = nodes.stream()
                .filter(node -> node.get(2).contains("myself"))
                .map(node -> node.get(node.get(3).equals("-") ? 0 : 3))
                .toList();
        return nodes.stream()
                .filter(node -> primary.contains(node.get(0)))
                .flatMap(node -> node.stream().skip(8))
                .mapToInt(SourceRedis::slotCount)
                .sum();
    }

    private static int slotCount(String range) {
        if (range.startsWith("[")) {
            return range.contains("->-") ? -1 : 0;
        }
        String[] ends = range.split("-", -1);
        return Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1;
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
