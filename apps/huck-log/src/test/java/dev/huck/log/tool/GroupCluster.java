package dev.huck.log.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.Voting;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** In-process nodes with groups. Each node has a directory that is named after its id. */
final class GroupCluster implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 90;

    private final Path root;
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();

    GroupCluster(Path root) {
        this.root = root;
    }

    /** Adds the word {@code restored} after a restore. */
    private static final class MarkingMachine implements Machine {
        private final Machine words = new WordListMachine();

        @Override
        public void command(Applier applier, Command command) {
            words.command(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return words.snapshot();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            words.restore(in);
        }

        @Override
        public Optional<Command> afterBackup() {
            return Optional.of(Command.of("add", "restored"));
        }
    }

    Path directory(String id) {
        return root.resolve(id);
    }

    Node node(String id) {
        return nodes.get(id);
    }

    /** Starts a node, at its previous address if it has run before. */
    Node start(String id, UnaryOperator<Options.Builder> more) {
        Options.Builder options = Options.builder()
                .directory(directory(id))
                .id(id)
                .address(addresses.getOrDefault(id, "127.0.0.1:0"))
                .electionTimeoutMin(Duration.ofSeconds(2))
                .electionTimeoutMax(Duration.ofSeconds(3))
                .kind("marking", MarkingMachine::new);
        Node node = Node.open(more.apply(options).build(), WordListMachine::new);
        nodes.put(id, node);
        addresses.put(id, node.address());
        return node;
    }

    Node start(String id) {
        return start(id, options -> options);
    }

    /** Starts a node that joins another, and waits until it votes. */
    void join(String id, String member, UnaryOperator<Options.Builder> more) throws Exception {
        Node node = start(id, options -> more.apply(options.join(node(member).address())));
        eventually(
                id + " to vote",
                () -> node.status().members().stream()
                        .anyMatch(each -> each.id().equals(id) && each.voting() == Voting.VOTER));
    }

    void join(String id, String member) throws Exception {
        join(id, member, options -> options);
    }

    void stop(String... ids) {
        for (String id : ids) {
            nodes.remove(id).close();
        }
    }

    /** Creates a group through a node, and adds the group's name as its first word. */
    void create(String id, String group, String kind, String... on) throws Exception {
        ask(id, "default", "all");
        await(node(id).groups().create(group, kind, List.of(on)));
        ask(id, group, "add", group);
    }

    /** Sends a command to a group, and repeats it while the group can't execute it. */
    Result ask(String id, String group, String name, Object... arguments) throws Exception {
        Result[] result = {null};
        eventually(group + " to answer", () -> {
            try (Client client = node(id).groups().client(group)) {
                result[0] = await(client.send(name, arguments));
            }
            return !(result[0] instanceof Result.Error error) || error.message().matches("(ERR|NOTFOUND) .*");
        });
        return result[0].orThrow();
    }

    String words(String id, String group) throws Exception {
        return ask(id, group, "all").asString();
    }

    void awaitVoters(String id, String group, String... voters) throws Exception {
        eventually(
                group + " on " + List.of(voters),
                () -> node(id).groups().list().stream()
                        .anyMatch(each -> each.name().equals(group)
                                && each.state() == GroupInfo.State.READY
                                && each.voters().equals(List.of(voters))));
    }

    static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    static void eventually(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.call()) {
            assertTrue(System.nanoTime() - end < 0, "waited in vain for " + what);
            Thread.sleep(50);
        }
    }

    /** Returns the sorted names in a folder; none if the folder is missing. */
    static List<String> names(Path folder) throws IOException {
        if (Files.notExists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** Returns the only child of a folder whose name matches. */
    static Path child(Path folder, String pattern) throws IOException {
        List<String> found =
                names(folder).stream().filter(name -> name.matches(pattern)).toList();
        assertEquals(1, found.size(), () -> pattern + " in " + folder + ": " + found);
        return folder.resolve(found.get(0));
    }

    @Override
    public void close() {
        nodes.values().forEach(Node::close);
        nodes.clear();
    }
}
