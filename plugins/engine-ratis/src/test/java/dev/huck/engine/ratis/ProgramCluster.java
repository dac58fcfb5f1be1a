package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.runtime.node.AbstractNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** In-process nodes of either engine, each of which can be started with any program. */
final class ProgramCluster implements AutoCloseable {
    private final String engine;
    private final Path folder;
    private final List<String> addresses;
    private final Map<Integer, Node> nodes = new TreeMap<>();

    ProgramCluster(String engine, Path folder) {
        this(engine, folder, new ArrayList<>());
    }

    private ProgramCluster(String engine, Path folder, List<String> addresses) {
        this.engine = engine;
        this.folder = folder;
        this.addresses = addresses;
    }

    /**
     * Returns a stopped cluster with a copy of this cluster's directories, at the same addresses. The copy of an idle node that
     * still runs is what a crash would leave.
     */
    ProgramCluster copyTo(Path other) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                Files.copy(file, other.resolve(folder.relativize(file)));
            }
        }
        return new ProgramCluster(engine, other, new ArrayList<>(addresses));
    }

    static List<Path> filesEndingIn(Path root, String end) {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(end)).toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of(); // A temporary file was renamed during the walk.
        }
    }

    Path directory(int number) {
        return folder.resolve("node" + number);
    }

    Node node(int number) {
        return nodes.get(number);
    }

    /** Opens a node without waiting for it. A new node other than the first joins the first. */
    Node open(int number, Supplier<? extends Machine> program, Consumer<Options.Builder> more) {
        stop(number);
        while (addresses.size() <= number) {
            addresses.add("127.0.0.1:" + FreeRatisPorts.next());
        }
        Options.Builder options = Options.builder()
                .engine(engine)
                .directory(directory(number))
                .address(addresses.get(number))
                .forward(true)
                .heartbeat(Duration.ofMillis(40))
                .electionTimeoutMin(Duration.ofMillis(400))
                .electionTimeoutMax(Duration.ofMillis(800))
                .joinTimeout(RatisTestNodes.TIMEOUT)
                .requestTimeout(RatisTestNodes.TIMEOUT)
                .leaderPatience(RatisTestNodes.TIMEOUT);
        if (number > 0) {
            options.join(addresses.get(0));
        }
        more.accept(options);
        Node node = Node.open(options.build(), program);
        nodes.put(number, node);
        return node;
    }

    /** Opens a node and waits until it is ready; throws the node's failure if it stops instead. */
    void start(int number, Supplier<? extends Machine> program) {
        open(number, program, options -> {});
        awaitReady(number);
    }

    void awaitReady(int number) {
        Node node = node(number);
        await(() -> {
            throwIfStopped(node);
            return node.health().isReady()
                    && ((AbstractNode) node).isProgramAnnounced()
                    && node.status().members().stream().allMatch(member -> member.voting() == Voting.VOTER);
        });
    }

    /** Waits until a node has stopped by itself, and returns why. */
    String awaitFailure(int number) {
        Node node = node(number);
        await(() -> node.status().role() == Role.SHUTDOWN);
        try {
            throwIfStopped(node);
        } catch (HuckException e) {
            return e.getMessage();
        }
        throw new AssertionError("unreachable");
    }

    private static void throwIfStopped(Node node) {
        if (node.status().role() == Role.SHUTDOWN) {
            try {
                node.awaitClose();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            throw new AssertionError("the node has stopped without a failure");
        }
    }

    /** Sends a command, and repeats it while it is refused because of an election. */
    Result send(int number, String name, Object... arguments) {
        Result[] reply = new Result[1];
        await(() -> {
            throwIfStopped(node(number));
            try (Client client = node(number).client()) {
                reply[0] = client.send(name, arguments).toCompletableFuture().join();
            }
            return !(reply[0] instanceof Result.Error error
                    && error.message().matches("(TRY|CLUSTERDOWN|BUSY|MACHINE) .*"));
        });
        return reply[0];
    }

    /** Reads a node's own state, once that includes all acknowledged writes. */
    String readOwnState(int number, String name) {
        send(number, name);
        long applied = nodes.values().stream()
                .mapToLong(node -> node.status().appliedIndex())
                .max()
                .orElse(0);
        await(() -> {
            throwIfStopped(node(number));
            return node(number).status().appliedIndex() >= applied;
        });
        try (Client client = node(number).client()) {
            return client.send(Consistency.LOW, Command.of(name))
                    .toCompletableFuture()
                    .join()
                    .asString();
        }
    }

    /** Waits until every running node uses a version, and has taken the snapshot that follows. */
    void awaitVersion(int version) {
        await(() -> nodes.values().stream()
                .map(Node::status)
                .allMatch(status -> status.configuration().machine() == version
                        && status.snapshotIndex() >= status.configuration().index()));
    }

    void stop(int number) {
        Node node = nodes.remove(number);
        if (node != null) {
            node.close();
        }
    }

    /**
     * Kills a node of Huck's engine, and undoes whatever it has written since, as its threads were ending. Only its log and its
     * vote stay as they are, because it may still have acknowledged those to its peers.
     */
    void crash(int number) {
        Map<Path, byte[]> before = new HashMap<>();
        await(() -> {
            before.clear();
            try {
                for (Path file : filesBesideTheLog(number)) {
                    before.put(file, Files.readAllBytes(file));
                }
                return true;
            } catch (IOException | UncheckedIOException e) {
                return false; // A temporary file was renamed meanwhile.
            }
        });
        ((RaftNode) node(number)).kill();
        stop(number);
        try {
            for (Path file : filesBesideTheLog(number)) {
                Files.delete(file);
            }
            for (Map.Entry<Path, byte[]> file : before.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Path> filesBesideTheLog(int number) throws IOException {
        Path directory = directory(number);
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file ->
                            !file.startsWith(directory.resolve("log")) && !file.equals(directory.resolve("node")))
                    .toList();
        }
    }

    static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + RatisTestNodes.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, "timed out");
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Override
    public void close() {
        List<Thread> closers =
                nodes.values().stream().map(node -> new Thread(node::close)).toList();
        closers.forEach(Thread::start);
        nodes.values().forEach(Node::close);
        nodes.clear();
    }
}
