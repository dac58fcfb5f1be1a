package dev.huck.example.clone.migrate;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client for one group of the cluster whose data is imported, exported or followed. It connects to one node, and fails over to another node
 * after an error.
 */
final class MigrationTargetClient {
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(5);
    private static final long PAUSE_MILLIS = 50;

    private static final int MAX_PROBED_COMMAND_BYTES = 2 * MigrationBatchQueue.BATCH_BYTES;
    /** Every node accepts commands of this length. */
    private static final int MIN_COMMAND_BYTES = 1 << 10;

    /** Error codes that may disappear after a delay or at another node. */
    private static final Set<String> TRANSIENT_ERRORS = Set.of(
            "TRY",
            "MOVED",
            "READONLY",
            "CLUSTERDOWN",
            "BUSY",
            "UNKNOWN",
            "MACHINE",
            "OOM",
            "STALE",
            "LOADING",
            "NOREPLICA",
            "NOTFOUND"); // A connection must select a restored shard again.

    /** The known nodes. The first node is the current one. */
    private final Deque<ServerEndpoint> nodes;

    /**
     * The addresses that the user has given, followed by those of the members. The list begins with the first node that has answered,
     * so that other connections do not wait for a stalled node again.
     */
    private volatile List<ServerEndpoint> knownNodes;

    private final List<ServerEndpoint> givenNodes;
    private final String group;
    private final Consumer<String> report;
    private @Nullable RespConnection connection;
    private boolean wasReached;
    private int maxCommand;

    /** A request to the cluster that is safe to repeat. */
    interface IdempotentRequest<T> {
        T run() throws IOException;
    }

    MigrationTargetClient(List<ServerEndpoint> nodes, Consumer<String> report) {
        this(nodes, Groups.DEFAULT, report);
    }

    private MigrationTargetClient(Collection<ServerEndpoint> nodes, String group, Consumer<String> report) {
        this.nodes = new ArrayDeque<>(nodes);
        givenNodes = List.copyOf(nodes);
        knownNodes = givenNodes;
        this.group = group;
        this.report = report;
    }

    /** Returns this client of the default group, followed by a client for each shard, if the cluster has shards. */
    List<MigrationTargetClient> withShards() throws InterruptedException {
        // A user without the permission for INFO can still use a cluster without shards; one with shards refuses that
        // user.
        int count = Integer.parseInt(info("cluster").getOrDefault("shards", "0"));
        List<MigrationTargetClient> clients = new ArrayList<>(List.of(this));
        for (int shard = 0; shard < count; shard++) {
            clients.add(ofGroup("shard-" + shard));
        }
        return clients;
    }

    /** Returns a client of another group of the same cluster. */
    MigrationTargetClient ofGroup(String name) {
        MigrationTargetClient client = new MigrationTargetClient(nodes, name, report);
        client.wasReached = true;
        return client;
    }

    /** Returns a client of the same group for another thread. Thread-safe. */
    MigrationTargetClient duplicate() {
        MigrationTargetClient client = new MigrationTargetClient(knownNodes, group, report);
        client.wasReached = true;
        return client;
    }

    /** Returns the fields of a section of {@code INFO}; none if the user lacks the permission. */
    Map<String, String> info(String section) throws InterruptedException {
        Result reply = ask("INFO", section);
        return reply.isError() ? Map.of() : SourceRedis.fields(reply);
    }

    /** Sends a command with retries. Returns the error if the user may not send the command, or the server does not know it. */
    Result ask(String name, Object... arguments) throws InterruptedException {
        return retry(() -> {
            Result reply = connection().call(name, arguments);
            return reply instanceof Result.Error error && error.message().matches("(?is)(NOPERM|ERR unknown) .*")
                    ? reply
                    : checked(reply);
        });
    }

    String group() {
        return group;
    }

    /** Thread-safe. */
    List<ServerEndpoint> knownNodes() {
        return knownNodes;
    }

    /** Returns the addresses that the user has given. */
    String addresses() {
        return givenNodes.stream().map(ServerEndpoint::toString).collect(Collectors.joining(","));
    }

    /** Writes the group's dump to a file. The connection is closed afterwards, because it accepts no further commands. */
    void download(Path file) throws IOException {
        RespConnection used = connection();
        try (used) {
            checked(used.download(file));
        } finally {
            connection = null;
        }
    }

    /**
     * Retries a request at one node after another until it succeeds or the retry timeout expires. Fails immediately if
     * no node was ever reachable.
     */
    <T> T retry(IdempotentRequest<T> attempt) throws InterruptedException {
        long start = System.nanoTime();
        for (int failures = 1; ; failures++) {
            try {
                return attempt.run();
            } catch (IOException e) {
                String why = nodes.getFirst() + ": " + MigrationException.reason(e);
                if (!wasReached && failures >= nodes.size()) {
                    throw new MigrationException(
                            "no node can be reached (" + why
                                    + "); start a node, or give its address with --to (export: --from; the source of follow: as its argument)");
                } else if (System.nanoTime() - start > RETRY_TIMEOUT.toNanos()) {
                    throw new MigrationException("the cluster has accepted no request for " + RETRY_TIMEOUT.toMinutes()
                            + " minutes (" + why + ")");
                } else if (failures % 200 == 2) {
                    // The first failure is not reported, because the import may simply have ended.
                    report.accept("trying again (" + why + ")");
                }
                switchNode(MigrationException.reason(e));
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** Closes the connection. The next request opens another. */
    void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private void switchNode(String error) {
        disconnect();
        nodes.addLast(nodes.removeFirst());
        if (error.startsWith("TRY ") || error.startsWith("MOVED ")) {
            node(error.substring(error.lastIndexOf(' ') + 1)).ifPresent(leader -> {
                nodes.remove(leader);
                nodes.addFirst(leader);
            });
        }
    }

    private Optional<ServerEndpoint> node(String address) {
        return HostPort.parse(address).filter(HostPort::isComplete).map(nodes.getFirst()::at);
    }

    private RespConnection connection() throws IOException {
        if (connection == null) {
            connection = open();
            call("PING"); // PING fails with a clear error if a password is missing.
            addMembers(connection.call("RAFTPEERS"));
            knownNodes = Stream.concat(wasReached ? knownNodes.stream() : Stream.empty(), nodes.stream())
                    .distinct()
                    .toList();
            wasReached = true;
            if (!group.equals(Groups.DEFAULT)) {
                call("RAFT", "GROUP", "USE", group);
            }
            maxCommand = 0;
        }
        return connection;
    }

    private RespConnection open() throws IOException {
        return new RespConnection(nodes.getFirst());
    }

    private void addMembers(Result members) {
        if (members instanceof Result.Array array) {
            array.elements().forEach(this::addMembers);
        } else if (members instanceof Result.Bulk word) {
            node(word.asString()).filter(node -> !nodes.contains(node)).ifPresent(nodes::addLast);
        }
    }

    /**
     * Probes for a command length that the current node accepts. A node does not report its limit, but closes a
     * connection that exceeds the limit.
     */
    int maxCommand() throws IOException {
        connection();
        for (int length = MAX_PROBED_COMMAND_BYTES; maxCommand == 0; length /= 4) {
            maxCommand = length == MIN_COMMAND_BYTES || acceptsCommandLength(length) ? length : 0;
        }
        return maxCommand;
    }

    private boolean acceptsCommandLength(int length) throws IOException {
        RespConnection trial = open();
        try (trial) {
            return !trial.call("PING", new byte[length - RedisImportSession.STEP_OVERHEAD_BYTES / 2])
                    .isError();
        } catch (IOException e) {
            return false;
        }
    }

    Result call(String name, Object... arguments) throws IOException {
        return call(List.of(Command.of(name, arguments))).get(0);
    }

    /**
     * Sends commands and returns their replies, none of which is an error.
     *
     * @throws IOException if the error is transient, so that a retry may succeed
     * @throws MigrationException if the error is permanent
     */
    List<Result> call(List<Command> commands) throws IOException {
        List<Result> replies = connection().call(commands);
        for (Result reply : replies) {
            checked(reply);
        }
        return replies;
    }

    private Result checked(Result reply) throws IOException {
        if (reply instanceof Result.Error error) {
            String code = error.message().split(" ", 2)[0];
            if (TRANSIENT_ERRORS.contains(code)) {
                throw new IOException(error.message());
            }
            throw new MigrationException(
                    code.equals("INUSE") ? MigrationException.DATA_CONFLICT : MigrationException.FAILED,
                    nodes.getFirst() + " answers: " + error.message()
                            + (code.equals("NOAUTH")
                                    ? " Give the password in the node's URL, or in HUCK_TO_PASSWORD (export, and the source of follow: HUCK_FROM_PASSWORD)."
                                    : ""));
        }
        return reply;
    }
}
