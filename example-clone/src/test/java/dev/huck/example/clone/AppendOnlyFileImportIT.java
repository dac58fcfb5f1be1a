package dev.huck.example.clone;

import static dev.huck.example.clone.RedisTestData.ask;
import static dev.huck.harness.BackgroundProgram.CLONE;
import static dev.huck.harness.ClusterProcesses.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code bin/clone import} with append-only files. */
@Tag("long")
class AppendOnlyFileImportIT {
    @TempDir
    Path folder;

    private BackgroundProgram importing(Path files, NodeProcess node, String mode) throws Exception {
        return new BackgroundProgram(folder, CLONE, "import", files, "--to", node.port(), mode);
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void clusterEqualsTheRedisThatLoadsTheSameFolder(String hasRdbBase) throws Exception {
        RequiredPrograms.require("redis-server");
        try (ReferenceRedisServer redis = new ReferenceRedisServer(
                        folder, "--aof-use-rdb-preamble", hasRdbBase, "--aof-timestamp-enabled", "yes");
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            RedisTestData.fill(redis, 200);
            ask(redis, "CONFIG", "SET", "appendonly", "yes");
            await("the base", () -> ask(redis, "INFO", "persistence").contains("aof_rewrite_in_progress:0") ? 1 : null);
            ask(redis, "DEL", "hash");
            ask(redis, "SPOP", "set", 5);
            ask(redis, "XREADGROUP", "GROUP", "workers", "c", "COUNT", 2, "STREAMS", "stream", ">");
            ask(redis, "EVAL", "redis.call('INCR', 'a') redis.call('SELECT', 3) redis.call('RPUSH', 'b', 1)", 0);
            ask(redis, "SET", "lease", "v", "EX", 100_000);
            ask(redis, "DEBUG", "LOADAOF");
            cluster.awaitLeader();

            importing(folder.resolve("appendonlydir"), node, "--merge").assertExits(0, "then replayed");
            // A replayed XCLAIM may give a consumer two times, which Redis 7.0 loads only as a replica.
            try (ReferenceRedisServer replica =
                    new ReferenceRedisServer(Files.createTempDirectory(folder, "replica"))) {
                ask(replica, "REPLICAOF", "127.0.0.1", node.port());
                await(
                        "the copy",
                        () -> ask(replica, "INFO", "replication").contains("master_link_status:up") ? 1 : null);
                assertEquals(RedisTestData.digest(redis), RedisTestData.digest(replica));
            }
        }
    }

    @Test
    void commandsSeeExpiredKeysOfTheDumpButNeverTheKeysOfTheCluster() throws Exception {
        String expired = "\374\1" + "\0".repeat(7);
        String dump =
                "REDIS0010\372\10aof-base\0011" + expired + "\0\1a\1v" + expired + "\0\1b\1v\377" + "\0".repeat(8);
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            cluster.awaitLeader();
            importing(write(dump), node, "--replace").assertExits(4, "--without manifest");
            importing(write(dump), node, "--without=manifest").assertExits(0, "imported 0 keys");
            Path file = write(dump + "*2\r\n$7\r\nPERSIST\r\n$1\r\na\r\n");
            importing(file, node, "--replace").assertExits(0, "imported 2 keys, then replayed 1 command");
            assertEquals(List.of("a"), node.ask("KEYS", "*"));

            importing(file, node, "--merge").assertExits(3, "can't be merged");
            importing(write(dump + "*2\r\n$8\r\nJSON.DEL\r\n$1\r\na\r\n"), node, "--replace")
                    .assertExits(1, "'json.del', which Huck lacks");
            assertEquals(2L, node.ask("APPEND", "a", "2"));
        }
    }

    private Path write(String content) throws Exception {
        return Files.writeString(folder.resolve("appendonly.aof"), content, ISO_8859_1);
    }
}
