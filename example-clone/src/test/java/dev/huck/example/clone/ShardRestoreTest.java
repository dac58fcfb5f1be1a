package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a sharded cluster, and restores it. */
@Tag("long")
class ShardRestoreTest {
    private static final int KEYS = 20;

    @TempDir
    Path root;

    private Options.Builder options(String name) {
        return Options.builder().directory(root.resolve(name)).address("127.0.0.1:0");
    }

    /** Repeats a command until the node and its shards have started. */
    private static String ask(Client client, String name, Object... arguments) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            Result result = client.send(name, arguments).toCompletableFuture().get(30, TimeUnit.SECONDS);
            if (!result.isError()) {
                return result.asString();
            }
            assertTrue(System.nanoTime() - end < 0, result::toString);
            Thread.sleep(50);
        }
    }

    @Test
    void restoredClusterHasTheShardsAndTheirKeys() throws Exception {
        Path backup;
        try (Node node = Node.open(options("old").shards(2).build(), CloneMachine::new);
                Client client = node.client()) {
            for (int key = 0; key < KEYS; key++) {
                ask(client, "set", "key" + key, key);
            }
            backup = Path.of(ask(client, "raft", "group", "backup"));
        }
        assertTrue(Files.exists(backup.resolve("shard-1.backup")));
        try (Node node = Node.open(options("new").restore(backup).build(), CloneMachine::new);
                Client client = node.client()) {
            for (int key = 0; key < KEYS; key++) {
                assertEquals(Integer.toString(key), ask(client, "get", "key" + key));
            }
            assertEquals("OK", ask(client, "set", "later", "write"));
        }
    }
}
