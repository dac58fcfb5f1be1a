package dev.huck.example.clone.command.dump;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a client has said with {@code REPLCONF} before it sends {@code SYNC} or {@code PSYNC}. */
final class FollowerHandshake {
    private static final Set<String> OPTIONS =
            Set.of("capa", "rdb-only", "rdb-filter-only", "listening-port", "ip-address", "version");
    private static final int MAX_PENDING = 4_096;

    /**
     * By the client's address. The handshake can't be an attachment of the connection, because with shards {@code REPLCONF} and
     * {@code PSYNC} reach different state machines.
     */
    private static final Map<String, FollowerHandshake> PENDING = new LinkedHashMap<>();

    private boolean isGiven;
    private boolean isServer;
    private boolean isRedis8;
    private int valkeyMajorVersion;
    private boolean acceptsNewIds;
    private boolean wantsOnlyDump;

    /** The parts of the dump that the client wants; null for all. */
    private @Nullable String filter;

    private String host = "";
    private int port;

    private FollowerHandshake() {}

    /** @throws CommandException if a {@code REPLCONF} command is invalid */
    static void check(Command replconf) {
        if (replconf.count() % 2 != 0) {
            throw CommandException.syntax();
        }
        for (int i = 0; i < replconf.count(); i += 2) {
            if (!OPTIONS.contains(replconf.string(i).toLowerCase(Locale.ROOT))) {
                throw new CommandException("ERR Unrecognized REPLCONF option: " + replconf.string(i));
            } else if (replconf.is(i, "rdb-filter-only")
                    && !replconf.string(i + 1).matches("(?i)|functions")) {
                throw new CommandException("ERR Unsupported rdb-filter-only option: " + replconf.string(i + 1));
            }
        }
    }

    static void record(String remote, Command replconf) {
        check(replconf);
        synchronized (PENDING) {
            PENDING.computeIfAbsent(remote, none -> new FollowerHandshake()).add(replconf);
            if (PENDING.size() > MAX_PENDING) {
                PENDING.remove(PENDING.keySet().iterator().next());
            }
        }
    }

    /** Returns the handshake of a client that now asks for data; an empty one if it has sent no {@code REPLCONF}. */
    static FollowerHandshake take(String remote) {
        FollowerHandshake handshake;
        synchronized (PENDING) {
            handshake = PENDING.containsKey(remote) ? PENDING.remove(remote) : new FollowerHandshake();
        }
        if (handshake.host.isEmpty()) {
            handshake.host = remote.replaceAll(":\\d+$|[\\[\\]]", "");
        }
        return handshake;
    }

    private void add(Command replconf) {
        isGiven = true;
        for (int i = 0; i < replconf.count(); i += 2) {
            String value = replconf.string(i + 1).toLowerCase(Locale.ROOT);
            switch (replconf.string(i).toLowerCase(Locale.ROOT)) {
                case "capa" -> {
                    acceptsNewIds |= value.equals("psync2");
                    // Redis and Valkey name their capabilities in one command, and programs such as follow one by one.
                    isServer |= value.equals("psync2") && replconf.count() > 2;
                    isRedis8 |= value.equals("rdb-channel-repl");
                }
                case "version" ->
                    valkeyMajorVersion =
                            value.matches("\\d{1,3}\\..*") ? Integer.parseInt(value.split("\\.", 2)[0]) : 0;
                case "listening-port" -> port = value.matches("\\d{1,5}") ? Integer.parseInt(value) : 0;
                case "ip-address" -> host = value.matches("[\\w.:%-]{1,255}") ? value : "";
                case "rdb-only" -> wantsOnlyDump = value.equals("1");
                default -> filter = value;
            }
        }
    }

    /** Whether the client is a Redis or Valkey server, which ignores a command that it lacks. */
    boolean isServer() {
        return isServer;
    }

    /** Whether the client is known to be Redis 8.0 or later. Redis does not send its version. */
    boolean isRedis8() {
        return isServer && isRedis8;
    }

    /** Returns the major version of a Valkey server; 0 for any other client. */
    int valkeyMajorVersion() {
        return isServer ? valkeyMajorVersion : 0;
    }

    /** Whether the client can continue under another replication ID. */
    boolean acceptsNewIds() {
        return acceptsNewIds;
    }

    /** Whether {@code SYNC} sends the changes after its dump, as for {@code redis-cli --replica}. */
    boolean wantsChanges() {
        return isGiven && !wantsOnlyDump;
    }

    boolean wantsKeys() {
        return filter == null;
    }

    boolean wantsFunctions() {
        return filter == null || !filter.isEmpty();
    }

    String host() {
        return host;
    }

    /** Returns the port at which a server listens. */
    int port() {
        return port;
    }
}
