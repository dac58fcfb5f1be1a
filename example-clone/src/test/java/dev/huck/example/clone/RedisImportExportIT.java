package dev.huck.example.clone;

import static dev.huck.example.clone.RedisTestData.ask;
import static dev.huck.harness.BackgroundProgram.CLONE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests importing the data of a real redis-server into one node, and exporting the data again. */
@Tag("ci")
class RedisImportExportIT {
    @TempDir
    Path folder;

    @BeforeEach
    void needsRedis() {
        RequiredPrograms.require("redis-server");
    }

    /** Starts a redis-server from a node's RDB dump, and returns the digest of that server's data. */
    static List<String> digestOfDump(Path folder, NodeProcess node) throws Exception {
        return digestOfDump("redis-server", folder, node);
    }

    static List<String> digestOfDump(String program, Path folder, NodeProcess node) throws Exception {
        Path other = Files.createTempDirectory(folder, "redis");
        new BackgroundProgram(folder, "redis-cli", "-p", node.port(), "--rdb", other.resolve("dump.rdb"))
                .assertExits(0, "success");
        try (ReferenceRedisServer redis = new ReferenceRedisServer(program, other, "--sanitize-dump-payload", "yes")) {
            return RedisTestData.digest(redis);
        }
    }

    @Test
    void rdbFileImportedUnderASmallCommandLimitIsExportedUnchanged() throws Exception {
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder);
                ClusterProcesses cluster = new ClusterProcesses(folder, "--max-command", "5kb")) {
            NodeProcess node = cluster.add();
            RedisTestData.fill(redis, 2_000);
            ask(redis, "SAVE");
            Path dump = folder.resolve("dump.rdb");
            cluster.awaitLeader();
            node.ask("SET", "mine", "1");
            node.ask("SET", "list", "mine");

            new BackgroundProgram(folder, CLONE, "import", dump, "--to", node.port()).assertExits(3, "--replace");
            byte[] bytes = Files.readAllBytes(dump);
            Path cut = Files.write(folder.resolve("cut.rdb"), Arrays.copyOf(bytes, bytes.length - 100));
            new BackgroundProgram(folder, CLONE, "import", cut, "--to", node.port(), "--replace")
                    .assertExits(1, "cut off; nothing was changed");
            assertEquals(2L, node.ask("DBSIZE"));

            new BackgroundProgram(folder, CLONE, "import", dump, "--to", node.port(), "--merge")
                    .assertExits(0, "imported 2,012 keys");
            assertEquals(List.of("1", 3_000L), List.of(node.ask("GET", "mine"), node.ask("LLEN", "list")));
            new BackgroundProgram(folder, CLONE, "import", dump, "--to", node.address(), "--replace")
                    .assertExits(0, "imported 2,012 keys");
            assertEquals(RedisTestData.digest(redis), digestOfDump(folder, node));
            assertEquals(42L, node.ask("FCALL", "answer", 0));

            node.ask("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "-@admin");
            try (RespTestClient app = new RespTestClient(node.port())) {
                app.call("AUTH", "app", "secret");
                assertTrue(app.call("SYNC").toString().contains("NOPERM"));
                assertTrue(app.call("IMPORT", "BEGIN", "a", "ANYWAY").toString().contains("NOPERM"));
            }
        }
    }

    @Test
    void stalledSyncClientBlocksNoWritesAndGetsAPointInTimeDump() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            cluster.awaitLeader();
            node.ask("SETRANGE", "large", 30_000_000, "x");
            node.ask("SET", "later", "before");
            try (Socket first = new Socket("127.0.0.1", node.port());
                    Socket second = new Socket("127.0.0.1", node.port())) {
                int length = beginDump(first);
                beginDump(second);
                assertTrue(node.ask("SYNC").toString().contains("BUSY"));
                assertEquals("OK", node.ask("SET", "later", "after"));
                byte[] dump = first.getInputStream().readNBytes(length);
                assertTrue(new String(dump, length - 30, 30, ISO_8859_1).contains("before"));
            }
        }
    }

    private static int beginDump(Socket socket) throws Exception {
        socket.getOutputStream().write("SYNC\r\n".getBytes(ISO_8859_1));
        StringBuilder line = new StringBuilder();
        while (line.indexOf("\n") < 0 && line.length() < 100) {
            line.append((char) socket.getInputStream().read());
        }
        return Integer.parseInt(line.substring(1).strip());
    }

    @Test
    void followWorksWithPasswordsAndTlsOnBothSides() throws Exception {
        Path cert = folder.resolve("cert.pem");
        Path key = folder.resolve("key.pem");
        String make = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=test"
                + " -addext subjectAltName=IP:127.0.0.1 -keyout " + key + " -out " + cert;
        new BackgroundProgram(folder, (Object[]) make.split(" ")).assertExits(0, "");
        int port = Ports.free();
        String secure = "--tls-port " + port + " --tls-cert-file " + cert + " --tls-key-file " + key
                + " --tls-ca-cert-file " + cert;
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder, secure.split(" "));
                ClusterProcesses cluster = new ClusterProcesses(
                        folder,
                        ("--auth huck-secret --tls-cert " + cert + " --tls-key " + key + " --tls-ca " + cert)
                                .split(" "))) {
            NodeProcess node = cluster.add();
            ask(redis, "ACL", "SETUSER", "copier", "on", ">p@ss:word", "+ping", "+info", "+replconf", "+psync");
            ask(redis, "SET", "k", "v");
            String rest = " --from-ca " + cert + " --from-cert " + cert + " --from-key " + key + " --to-ca " + cert
                    + " --to-cert " + cert + " --to-key " + key + " --to rediss://" + node.address();
            String follow = CLONE + " follow rediss://copier:p%40ss:word@127.0.0.1:" + port + rest;
            Map<String, String> password = Map.of("HUCK_TO_PASSWORD", "huck-secret");

            new BackgroundProgram(folder, Map.of(), follow.split(" ")).assertExits(1, "HUCK_TO_PASSWORD");
            new BackgroundProgram(
                            folder,
                            password,
                            follow.replace("@127.0.0.1", "@localhost").split(" "))
                    .assertExits(1, "localhost");
            try (BackgroundProgram following = new BackgroundProgram(folder, password, follow.split(" "))) {
                following.awaitText("up to date");
                assertFalse((following.commandLine() + following.output()).contains("ss:word"));
                new BackgroundProgram(folder, password, (follow + " --switch").split(" "))
                        .assertExits(1, "then use --finish");
                new BackgroundProgram(folder, password, (follow + " --finish").split(" "))
                        .assertExits(4, "needs +acl|list");
                new BackgroundProgram(folder, password, (follow + " --finish --without users,settings").split(" "))
                        .assertExits(0, "accepts writes now");
                following.assertExits(0, "no longer follows");
            }
            String append =
                    "redis-cli --tls --cacert " + cert + " -a huck-secret -p " + node.port() + " APPEND k 234567";
            new BackgroundProgram(folder, Map.of(), append.split(" ")).assertExits(0, "7");
            String dump = append.replace("APPEND k 234567", "--rdb " + folder.resolve("out.rdb"));
            new BackgroundProgram(folder, Map.of(), dump.split(" ")).assertExits(0, "success");
        }
    }

    @Test
    void switchoverWorksWithTheAclPermissionsThatTheManualLists() throws Exception {
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder);
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            cluster.awaitLeader();
            ask(redis, "SET", "k", "v");
            ask(redis, "CONFIG", "SET", "requirepass", "old");
            ask(
                    redis,
                    "ACL",
                    "SETUSER",
                    "default",
                    "-@all",
                    "+ping",
                    "+info",
                    "+replconf",
                    "+psync",
                    "+config",
                    "+acl|list");
            Object[] user = {
                "ACL", "SETUSER", "mover", "on", ">new", "+ping", "+import", "+raftpeers", "+acl|list", "+config|get"
            };
            ClusterProcesses.await("a user", () -> "OK".equals(node.ask(user)) ? node : null);
            String follow = CLONE + " follow " + redis.port() + " --to redis://mover@" + node.address();
            Map<String, String> passwords = Map.of("HUCK_FROM_PASSWORD", "old", "HUCK_TO_PASSWORD", "new");

            new BackgroundProgram(folder, Map.of("HUCK_TO_PASSWORD", "new"), follow.split(" "))
                    .assertExits(1, "HUCK_FROM_PASSWORD");
            try (BackgroundProgram following = new BackgroundProgram(folder, passwords, follow.split(" "))) {
                following.awaitText("up to date");
                new BackgroundProgram(folder, passwords, (follow + " --switch").split(" "))
                        .assertExits(4, "the source and the cluster: default.");
                node.ask("ACL", "SETUSER", "default", "resetpass", ">old");
                new BackgroundProgram(folder, passwords, (follow + " --switch").split(" ")).assertExits(0, "switched");
                following.assertExits(0, "no longer follows");
            }
            try (RespTestClient client = new RespTestClient(node.port())) {
                assertEquals("[OK, 2]", ClusterPortFixture.pipeline(client, "AUTH old", "APPEND k 2"));
            }
        }
    }
}
