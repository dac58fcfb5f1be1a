package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.RatisNodeTest.CounterState;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a restarting node of either engine answers while it loads a large snapshot. */
@Tag("long")
class StartupProgressTest {
    private static final int HALF_SNAPSHOT_BYTES = 5 << 20;
    private static final String PASSWORD = "secret";

    @TempDir
    Path folder;

    private final CompletableFuture<Void> halfLoaded = new CompletableFuture<>();
    private final CompletableFuture<Void> mayContinue = new CompletableFuture<>();
    private int port;

    @AfterEach
    void unblockTheRestore() {
        mayContinue.completeExceptionally(new IllegalStateException("the test has ended"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void nodeShowsItsProgressAndDelaysOtherCommands(String engine) throws Exception {
        CompletableFuture<Node> opening = restartUntilHalfLoaded(createNode(engine, 1));
        try (RespTestClient waiting = loggedIn();
                RespTestClient watching = loggedIn()) {
            waiting.send("count");
            waiting.send("ping");
            String info = String.valueOf(watching.call("info"));
            assertTrue(info.contains("loading:1") && info.contains("loading_loaded_perc:5"), info);
            assertTrue(String.valueOf(watching.call("raft", "ready")).contains("NOTREADY machine: is loading"));
            assertTrue(get("/livez", "").startsWith("HTTP/1.1 200"));
            assertTrue(get("/readyz?noleader", "").startsWith("HTTP/1.1 503"));
            assertTrue(get("/metrics", PASSWORD).contains("huck_snapshot_loading_done_bytes 5"));
            assertTrue(get("/page/cluster", PASSWORD).contains("\"snapshot_loading_done_bytes\":5"));
            assertFalse(opening.isDone());

            mayContinue.complete(null);
            try (Node node = opening.join()) {
                assertEquals(1L, waiting.receive());
                assertEquals("PONG", waiting.receive());
                assertTrue(String.valueOf(watching.call("info")).contains("loading:0"));
                assertEquals(2, RatisTestNodes.sendCommand(node, "add"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void usersOfTheSnapshotApplyAndAFailedRestoreFailsTheStart(String engine) throws Exception {
        CompletableFuture<Node> opening = restartUntilHalfLoaded(createNode(engine, 1));
        try (RespTestClient anonymous = new RespTestClient(port)) {
            assertTrue(String.valueOf(anonymous.call("info")).contains("NOAUTH"));
            assertTrue(get("/metrics", "").startsWith("HTTP/1.1 401"));
            anonymous.send("ping");

            mayContinue.completeExceptionally(new IllegalStateException("unknown format"));
            CompletionException failure = assertThrows(CompletionException.class, opening::join);
            assertInstanceOf(HuckException.StartFailed.class, failure.getCause());
            assertEquals("", anonymous.readUntilClosed());
        }
    }

    @Test
    void nodeFallsBackToAnOlderSnapshotWhileAClientWaits() throws Exception {
        Options options = createNode("raft", 2);
        try (Stream<Path> files = Files.list(options.directory().resolve("snapshots"));
                RandomAccessFile newest = new RandomAccessFile(
                        files.max(Comparator.naturalOrder()).orElseThrow().toFile(), "rw")) {
            newest.seek(newest.length() - HALF_SNAPSHOT_BYTES / 2);
            newest.write(1);
        }
        CompletableFuture<Node> opening = restartUntilHalfLoaded(options);
        try (RespTestClient waiting = loggedIn()) {
            waiting.send("count");
            mayContinue.complete(null);
            try (Node node = opening.join()) {
                assertEquals(2L, waiting.receive());
                assertEquals(3, RatisTestNodes.sendCommand(node, "add"));
            }
        }
    }

    /** Leaves a stopped node whose snapshots each hold one more write, and a password for the user {@code default}. */
    private Options createNode(String engine, int snapshots) {
        Options options = RatisTestNodes.options(folder.resolve("node"))
                .engine(engine)
                .insecure(true)
                .build();
        port = Integer.parseInt(options.address().substring(options.address().indexOf(':') + 1));
        try (Node node = Node.open(options, LargeCounter::new);
                Client client = node.client()) {
            for (int i = 1; i <= snapshots; i++) {
                assertEquals(i, RatisTestNodes.sendCommand(node, "add"));
                client.send("acl", "setuser", "default", ">" + PASSWORD)
                        .toCompletableFuture()
                        .join()
                        .orThrow();
                node.snapshot().toCompletableFuture().join();
            }
        }
        return options;
    }

    private CompletableFuture<Node> restartUntilHalfLoaded(Options options) throws Exception {
        CompletableFuture<Node> opening = CompletableFuture.supplyAsync(
                () -> Node.open(options, LargeCounter::new), task -> new Thread(task, "opening").start());
        CompletableFuture.anyOf(halfLoaded, opening).get(RatisTestNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return opening;
    }

    private RespTestClient loggedIn() throws IOException {
        RespTestClient client = new RespTestClient(port);
        assertEquals("OK", client.call("auth", PASSWORD));
        return client;
    }

    private String get(String path, String password) throws IOException {
        String credentials =
                Base64.getEncoder().encodeToString(("default:" + password).getBytes(StandardCharsets.UTF_8));
        String authorization = password.isEmpty() ? "" : "Authorization: Basic " + credentials + "\r\n";
        try (RespTestClient http = new RespTestClient(port)) {
            return http.sendRaw("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + authorization
                            + "\r\n")
                    .readUntilClosed();
        }
    }

    /** A counter with a large snapshot, in the middle of which its restore waits for the test. */
    private final class LargeCounter implements Machine {
        private final Machine counter = CounterState.machine();

        @Override
        public void command(Applier applier, Command command) {
            counter.command(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            Snapshot count = counter.snapshot();
            return out -> {
                out.write(new byte[2 * HALF_SNAPSHOT_BYTES]);
                count.writeTo(out);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.readFully(new byte[HALF_SNAPSHOT_BYTES]);
            halfLoaded.complete(null);
            mayContinue.join();
            in.readFully(new byte[HALF_SNAPSHOT_BYTES]);
            counter.restore(in);
        }
    }
}
