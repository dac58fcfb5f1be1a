package dev.huck.coordination.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.client.coordination.CoordinationClient;
import dev.huck.client.coordination.CoordinationSession;
import dev.huck.client.coordination.ElectionLeader;
import dev.huck.client.coordination.HeldLock;
import dev.huck.client.coordination.SessionEndedException;
import dev.huck.client.coordination.SessionState;
import dev.huck.client.coordination.TreeValue;
import dev.huck.client.coordination.TreeWatch;
import dev.huck.coordination.Coordinator;
import dev.huck.harness.Await;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the samples of docs/coordination-java.md, and checks that the page quotes them. */
@Tag("ci")
@Timeout(60)
class CoordinationSamplesTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    private final List<Long> tokens = new CopyOnWriteArrayList<>();
    private volatile List<String> backends = List.of("not read yet");

    private void writeReport(long token) {
        tokens.add(token);
    }

    private void onSessionState(SessionState state) {
        assertEquals(SessionState.CLOSED, state);
    }

    @Test
    void lockAndElectionSamplesRun() throws Exception {
        String[] nodes = {NODE.node(0).address()};
        Duration ttl = Duration.ofSeconds(30);
        try (HuckClient client = HuckClient.connect(nodes)) {
            CoordinationClient coordination = new CoordinationClient(client);
            try (CoordinationSession session = coordination.openSession("worker-3", ttl, this::onSessionState);
                    HeldLock lock = session.lock("/jobs/nightly")) {
                writeReport(lock.token());
            }
        }
        assertEquals(1, tokens.size());

        try (HuckClient client = HuckClient.connect(nodes);
                CoordinationSession session = new CoordinationClient(client).openSession("a", ttl, state -> {})) {
            CoordinationClient coordination = new CoordinationClient(client);
            CompletableFuture<Void> candidate = Background.run(() -> lead(session));
            ElectionLeader leader = coordination.awaitLeader("/scheduler", 0);
            assertEquals("10.0.0.1:8080", leader.value());
            Await.until("the leader works", () -> tokens.contains(leader.token()));
            NODE.send("SESSION", "CLOSE", session.id()).orThrow();
            assertThrows(SessionEndedException.class, () -> session.lock("/other"));
            candidate.get();
        }
    }

    private void lead(CoordinationSession session) throws InterruptedException {
        try (HeldLock leadership = session.campaign("/scheduler", "10.0.0.1:8080")) {
            while (leadership.isHeld()) {
                scheduleNextJob(leadership.token());
            }
        }
    }

    private void scheduleNextJob(long token) throws InterruptedException {
        tokens.add(token);
        Thread.sleep(10);
    }

    private static void stayRegistered(CoordinationClient coordination, Duration ttl) throws InterruptedException {
        while (!Thread.interrupted()) {
            try (CoordinationSession session = coordination.openSession("web-1", ttl, state -> {})) {
                session.register("/services/web/1", "10.0.0.1:8080");
                session.awaitEnd();
            } catch (HuckException | SessionEndedException e) {
                Thread.sleep(1_000); // The cluster is unavailable.
            }
        }
    }

    @Test
    void registrationAndWatchSamplesRun() throws Exception {
        try (HuckClient client = HuckClient.connect(NODE.node(0).address())) {
            CoordinationClient coordination = new CoordinationClient(client);
            TreeWatch watch = coordination.watch("/services/web", (values, changes) -> {
                backends = values.values().stream().map(TreeValue::text).toList();
            });
            Await.until("the watch reports no service", () -> backends.isEmpty());
            CompletableFuture<Void> service =
                    Background.run(() -> stayRegistered(coordination, Duration.ofSeconds(30)));
            Await.until("the service is registered", () -> backends.equals(List.of("10.0.0.1:8080")));
            service.cancel(true);
            Await.until("the service is gone", () -> backends.isEmpty());
            watch.close();
        }
    }

    @Test
    void pageQuotesTheseSamples() throws IOException {
        Path home = Path.of(System.getProperty("huck.home"));
        String file = "apps/coordination/src/test/java/" + getClass().getName().replace('.', '/') + ".java";
        String source = Files.readString(home.resolve(file)).replaceAll("\\s+", "");
        List<String> samples = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(home.resolve("docs/coordination-java.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertFalse(samples.isEmpty());
        samples.forEach(sample -> assertTrue(source.contains(sample.replaceAll("\\s+", "")), sample));
    }
}
