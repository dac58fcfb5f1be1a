package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.LeaderTaskTest.Counter;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.RestorePoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a restored cluster may do, which restores its directories accept, and which users it has, on both engines. */
@Tag("long")
class RestoredClusterTest {
    @TempDir
    Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, String> addresses = new HashMap<>();

    /** The groups in which a leader task has run. */
    private final Set<String> tasks = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stopAll() {
        nodes.parallelStream().forEach(Node::close);
        nodes.clear();
    }

    private Path backups() {
        return folder.resolve("backups");
    }

    private Options.Builder options(String engine, String id) {
        return RatisTestNodes.options(folder.resolve(id))
                .address(addresses.computeIfAbsent(id, absent -> "127.0.0.1:" + FreeRatisPorts.next()))
                .engine(engine)
                .id(id)
                .maxCommandBytes(1 << 20)
                .electionTimeoutMin(Duration.ofSeconds(1))
                .electionTimeoutMax(Duration.ofSeconds(2))
                .whileLeader("default", group -> (client, term) -> tasks.add(group));
    }

    private Node start(Options.Builder options) throws Exception {
        Node node = Node.open(options.build(), Counter::machine);
        nodes.add(node);
        node.whileLeader((client, term) -> tasks.add("added"));
        return node;
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void noTaskRunsAndNoBackupIsWrittenOnAnyNodeUntilTheRelease(String engine) throws Exception {
        Node old = start(options(engine, "old").backupDirectory(backups()));
        ask(old.client(), "add");
        get(old.groups().create("g", "default", List.of("old")));
        ask(old.groups().client("g"), "add");
        await("the first backups", () -> countFiles(".backup") == 2);
        Path set = Path.of(ask(old.client(), "raft", "group", "backup").asString());
        stopAll();
        tasks.clear();
        List<Path> before = files();

        Options.Builder first = options(engine, "a").restore(set).backupDirectory(backups());
        assertEquals(2, ask(start(first).client(), "add").asLong());
        ask(nodes.get(0).client(), "raft", "snapshot", "now");
        stopAll();
        Node a = start(first);
        assertEquals(2, ask(a.groups().client("g"), "add").asLong());
        Options.Builder second = options(engine, "b").join(a.address()).backupDirectory(backups());
        Node b = start(second);
        await("two voters", () -> RatisTestNodes.voters(a) == 2 && RatisTestNodes.voters(b) == 2);
        get(a.groups().place("g", List.of("b")));
        await("b to lead", () -> !send(a.client(), "raft", "transfer", "b").isError());
        assertEquals(3, ask(b.groups().client("g"), "add").asLong());
        await("both nodes to say that they wait", () -> countWaiting(b) == 2);
        assertEquals(Set.of(), tasks);
        assertEquals(before, files());

        assertEquals("OK", ask(a.groups().client("g"), "raft", "release").asString());
        await("all tasks", () -> tasks.equals(Set.of("default", "added", "g")));
        await("the new backups", () -> countFiles(".backup") >= 6);
        await("a clean health", () -> countWaiting(a) == 0);
        assertEquals("OK", ask(b.client(), "raft", "release").asString());

        stopAll();
        tasks.clear();
        start(first);
        start(second);
        await("all tasks after a restart", () -> tasks.equals(Set.of("default", "added", "g")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void optionReleasesAtOnceEvenIfTheBackupIsOfAClusterThatWaited(String engine) throws Exception {
        Path file = backUp(start(options(engine, "old")));
        stopAll();
        tasks.clear();
        Node waiting = start(options(engine, "a").restore(file));
        Path second = backUp(waiting);
        assertEquals(1, countWaiting(waiting));
        assertEquals(Set.of(), tasks);

        Node released = start(options(engine, "b").restore(second).restoreRelease(true));
        await("the tasks", () -> tasks.equals(Set.of("default", "added")));
        assertEquals(0, countWaiting(released));
        assertEquals(2, ask(released.client(), "count").asLong());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void earlierPointHasTheNewestUsersAndADirectoryAcceptsOnlyItsOwnRestore(String engine) throws Exception {
        Options.Builder original = options(engine, "old").backupDirectory(backups());
        Client old = start(original).client();
        for (String user : List.of("deleted", "changed", "limited")) {
            ask(old, "acl", "setuser", user, "on", ">leaked", "~*", "+@all");
        }
        ask(old, "add");
        await("the first backup", () -> countFiles(".backup") == 1);
        ask(old, "add");
        RestorePoint point = new RestorePoint.Time(Instant.now());
        ask(old, "add");
        ask(old, "acl", "deluser", "deleted");
        ask(old, "acl", "setuser", "changed", "<leaked", ">new");
        ask(old, "acl", "setuser", "limited", "-@write");
        String users = ask(old, "acl", "list").toString();
        assertFalse(users.contains("deleted"), users);
        stopAll();
        assertRefused(original.restore(backups()), "already has data: omit --restore");

        Options.Builder restore = options(engine, "a").restore(backups()).restoreBefore(point);
        Client restored = start(restore).client();
        assertEquals(3, ask(restored, "add").asLong());
        assertEquals(users, ask(restored, "acl", "list").toString());
        stopAll();

        String recorded = "already has data from a restore of " + backups() + " up to " + point;
        assertRefused(options(engine, "a").restore(backups()), recorded);
        assertRefused(options(engine, "a").restore(backups()).restoreBefore(new RestorePoint.Position(3, 0)), recorded);
        assertRefused(options(engine, "a").restore(folder.resolve("other")).restoreBefore(point), recorded);
        assertEquals(
                3,
                ask(start(restore.restore(backups().resolve("."))).client(), "count")
                        .asLong());
    }

    private void assertRefused(Options.Builder options, String reason) {
        String message = String.valueOf(assertThrows(HuckException.StartFailed.class, () -> start(options))
                .getMessage());
        assertTrue(message.contains(reason), message);
    }

    /** Counts once, and returns a single backup file. */
    private static Path backUp(Node node) throws Exception {
        ask(node.client(), "add");
        return Path.of(ask(node.client(), "raft", "group", "backup").asString()).resolve("default.backup");
    }

    private static long countWaiting(Node node) throws Exception {
        return get(node.clusterHealth()).problems().stream()
                .filter(problem -> problem.kind() == NodeProblem.Kind.RESTORED)
                .count();
    }

    private List<Path> files() throws IOException {
        if (Files.notExists(backups())) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(backups())) {
            return files.sorted().toList();
        } catch (UncheckedIOException renamed) {
            return files();
        }
    }

    private long countFiles(String suffix) throws IOException {
        return files().stream().filter(file -> file.toString().endsWith(suffix)).count();
    }

    private static Result send(Client client, String name, Object... arguments) throws Exception {
        return get(client.send(name, arguments));
    }

    private static Result ask(Client client, String name, Object... arguments) throws Exception {
        return send(client, name, arguments).orThrow();
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - end < 0, "waited in vain for " + what);
            Thread.sleep(20);
        }
    }
}
