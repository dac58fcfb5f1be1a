package dev.huck.example.clone.moving;

import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An ordinary client connection to the Redis server that is being followed, for {@code INFO} and {@code CONFIG}. */
final class Source {
    private final Server server;
    private @Nullable Connection connection;

    /** The fields of the reply to {@code INFO replication}. */
    record Info(Map<String, String> fields) {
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
        boolean mayHave(Position position) {
            return position.history().equals(fields.getOrDefault("master_replid", position.history()))
                    || (position.history().equals(fields.get("master_replid2"))
                            && position.offset() < Long.parseLong(fields.getOrDefault("second_repl_offset", "-1")));
        }

        boolean isPrimary() {
            return "master".equals(fields.get("role"));
        }
    }

    Source(Server server) {
        this.server = server;
    }

    Server server() {
        return server;
    }

    Info info() {
        Map<String, String> fields = new HashMap<>();
        for (String line : call("INFO", "replication").asString().lines().toList()) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return new Info(fields);
    }

    String setting(String name) {
        if (call("CONFIG", "GET", name) instanceof Result.Array pair
                && pair.elements().size() == 2) {
            return pair.elements().get(1).asString();
        }
        throw new Failure(server + " has no setting " + name);
    }

    void set(String name, String value) {
        call("CONFIG", "SET", name, value);
    }

    private Result call(String name, Object... arguments) {
        try {
            if (connection == null) {
                connection = new Connection(server);
            }
            Result reply = connection.call(name, arguments);
            if (reply instanceof Result.Error error) {
                throw new Failure(server + " answers to " + name + ": " + error.message()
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
            throw new Failure(server + " can't be reached: " + Failure.reason(e));
        }
    }

    @Override
    public String toString() {
        return server.toString();
    }
}
