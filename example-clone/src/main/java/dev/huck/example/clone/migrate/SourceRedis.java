package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An ordinary client connection to the Redis server that is being followed, for {@code INFO} and {@code CONFIG}. */
final class SourceRedis {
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
