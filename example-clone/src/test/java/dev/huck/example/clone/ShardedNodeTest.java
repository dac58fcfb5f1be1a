package dev.huck.example.clone;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restores and eviction on one in-process node with shards. */
@Tag("ci")
class ShardedNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private Options.Builder options(String directory) {
        return Options.builder()
                .directory(folder.resolve(directory))
                .address("127.0.0.1:0")
                .relaxedShards(true);
    }

    private static Result ask(Client client, String name, Object... arguments) {
        return client.send(name, arguments).toCompletableFuture().join();
    }

    private static void awaitShards(Client client) {
        await().atMost(TIMEOUT)
                .until(() -> !ask(client, "mset", "a", 1, "b", 2, "c", 3).isError());
    }

    private static Result restore(Client client, String shard, Path from) {
        return ask(client, "raft", "group", "restore", shard, "from", from.toString(), "replace");
    }

    private static void assertContains(Object text, String part) {
        assertTrue(text.toString().contains(part), text::toString);
    }

    private static Path find(Path in, String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(in)) {
            return files.filter(file -> file.toString().matches(pattern))
                    .findAny()
                    .orElse(in);
        }
    }

    @Test
    void backupIsAcceptedForAShardByItsContent() throws IOException {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Path set;
        try (Node node = Node.open(
                        options("old").shards(2).backupDirectory(backups).build(), CloneMachine::new);
                Client client = node.client()) {
            awaitShards(client);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> Files.isRegularFile(find(backups, ".*/shard-1.*backup")));
            set = Path.of(ask(client, "raft", "group", "backup").asString());
            Path renamed = Files.copy(set.resolve("shard-0.backup"), folder.resolve("shard-1.backup"));
            Path archive = find(backups, ".*/groups/shard-1[.][0-9]+");

            assertContains(restore(client, "shard-1", renamed), "other keys than those of shard-1");
            assertEquals("OK", restore(client, "shard-0", renamed).asString());
            assertEquals(3, ask(client, "exists", "a", "b", "c").asLong());
            await().atMost(TIMEOUT)
                    .until(() -> find(archive, ".*[.]log").toFile().length() > 0
                            && !find(archive, ".*/replica-.*").equals(archive));
            assertEquals("OK", restore(client, "shard-1", archive).asString());
        }

        Options waiting = options("waiting")
                .restore(set)
                .restoreNodes(3)
                .leaderPatience(Duration.ofMillis(200))
                .build();
        try (Node node = Node.open(waiting, CloneMachine::new);
                Client client = node.client()) {
            await().atMost(TIMEOUT)
                    .until(() -> ask(client, "get", "a").toString().contains("until the cluster has 3 nodes"));
        }

        Files.delete(set.resolve("MANIFEST"));
        Files.copy(set.resolve("shard-0.backup"), set.resolve("shard-1.backup"), StandardCopyOption.REPLACE_EXISTING);
        Options swapped = options("new").restore(set).build();
        assertContains(
                assertThrows(
                        HuckException.StartFailed.class,
                        () -> Node.open(swapped, CloneMachine::new).close()),
                "other keys than those of shard-1");
    }

    @Test
    void backupOfBusyShardsIsRestoredOnlyIfTheOperatorAcceptsThat() throws Exception {
        Path idle;
        Path busy;
        try (Node node = Node.open(options("old").shards(2).build(), CloneMachine::new);
                Client client = node.client();
                Client writer = node.client()) {
            awaitShards(client);
            idle = Path.of(ask(client, "raft", "group", "backup").asString());
            busy = await().atMost(TIMEOUT)
                    .until(
                            () -> {
                                CompletableFuture<Result> backup =
                                        client.send("raft", "group", "backup").toCompletableFuture();
                                while (!backup.isDone()) {
                                    ask(writer, "mset", "a", 4, "b", 5, "c", 6).orThrow();
                                }
                                return Path.of(backup.join().asString());
                            },
                            set -> !refusalOf(set).isEmpty());
        }
        assertEquals("", refusalOf(idle));
        assertContains(refusalOf(busy), "clients wrote to shard-0, shard-1 while those were saved");
        Files.createFile(busy.resolve("shards.partial"));
        assertEquals("", refusalOf(busy));
    }

    /** Restores a backup, and returns why that has failed; empty if the keys are there. */
    private String refusalOf(Path backup) {
        Options options =
                options("from-" + backup.getFileName()).restore(backup).build();
        try (Node node = Node.open(options, CloneMachine::new);
                Client client = node.client()) {
            await().atMost(TIMEOUT)
                    .until(() -> ask(client, "exists", "a", "b", "c").equals(new Result.Int(3)));
            return "";
        } catch (HuckException.StartFailed e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void largeKeyInConstantUseOutlivesTheColdKeysOfOtherShards() {
        try (Node node = Node.open(options("node").shards(4).build(), CloneMachine::new);
                Client client = node.client()) {
            awaitShards(client);
            ask(client, "config-set", "maxmemory", "1mb", "maxmemory-policy", "allkeys-lru")
                    .orThrow();
            String value = "v".repeat(2_000);
            ask(
                            client,
                            "rpush",
                            Stream.concat(Stream.of("hot"), Collections.nCopies(250, value).stream())
                                    .toArray())
                    .orThrow();

            for (int i = 0; i < 800; i++) {
                ask(client, "set", "cold" + i, value).orThrow();
                assertEquals(251 + i, ask(client, "rpushx", "hot", "x").asLong());
            }

            await().atMost(TIMEOUT).until(() -> ask(client, "dbsize").asLong() < 320);
        }
    }
}
