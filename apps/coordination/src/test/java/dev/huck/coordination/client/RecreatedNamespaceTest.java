package dev.huck.coordination.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.client.coordination.CoordinationClient;
import dev.huck.client.coordination.CoordinationSession;
import dev.huck.client.coordination.HeldLock;
import dev.huck.client.coordination.SessionEndedException;
import dev.huck.client.coordination.SessionState;
import dev.huck.coordination.Coordinator;
import dev.huck.harness.Await;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What clients see of a namespace that is dropped and created again. */
@Tag("ci")
@Timeout(60)
class RecreatedNamespaceTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    private volatile Duration clockError = Duration.ZERO;
    private final InstantSource clock = () -> Instant.now().plus(clockError);

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(2, Coordinator::new).options(options -> options.clock(clock));

    private HuckClient createShop() {
        create();
        return HuckClient.builder()
                .seed(cluster.node(0).address())
                .group("shop")
                .build();
    }

    private void create() {
        cluster.node(0)
                .groups()
                .create("shop", "default", 2)
                .toCompletableFuture()
                .join();
    }

    private void drop() throws Exception {
        cluster.node(0).groups().drop("shop").toCompletableFuture().join();
        Await.until(
                "the replicas have stopped",
                () -> cluster.node(0).groups().replica("shop").isEmpty()
                        && cluster.node(1).groups().replica("shop").isEmpty());
    }

    private static Result field(Result map, String name) {
        var pairs = ((Result.Array) map).elements();
        return pairs.get(pairs.indexOf(new Result.Bulk(name.getBytes(StandardCharsets.UTF_8))) + 1);
    }

    private static void assertGone(HuckClient client, String name, Object... arguments) {
        String message = assertThrows(CommandException.class, () -> client.call(name, arguments))
                .getMessage();
        assertTrue(String.valueOf(message).startsWith("GONE "), message);
    }

    private int streamStatus(long after) throws Exception {
        URI uri = URI.create(
                "http://" + cluster.node(1).address() + "/api/namespaces/shop/keys/k?stream=true&after=" + after);
        var response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode();
    }

    @Test
    void positionsFromBeforeAreGoneHoweverManyChangesTheNewNamespaceHas() throws Exception {
        try (HuckClient client = createShop()) {
            client.call("BLOB", "PUT", "/k", "old");
            long position = field(client.call("CHANGES", 0), "newest").asLong();
            assertEquals(1, position);
            for (int changes = 2; changes <= 3; changes++) {
                drop();
                create();
                assertGone(client, "CHANGES", position);
                for (int i = 0; i < changes; i++) {
                    client.call("BLOB", "PUT", "/k", "new");
                }
                assertGone(client, "CHANGES", position);
                assertGone(client, "CHANGES", position, "PATH", "/k");
                try (Client connection =
                        client.openConnection().toCompletableFuture().join()) {
                    Result followed = connection
                            .send("FOLLOW", "/k", "AFTER", position, "ONCE")
                            .toCompletableFuture()
                            .join();
                    assertTrue(followed.toString().contains("GONE "), followed::toString);
                }
                assertEquals(410, streamStatus(position));

                Result all = client.call("CHANGES", 0);
                assertEquals(
                        changes,
                        ((Result.Array) field(all, "events")).elements().size());
                position = field(all, "newest").asLong();
                assertEquals(200, streamStatus(position));
            }
            client.call("DELETE", "/k");
            client.call("AFTERBACKUP");
            assertGone(client, "CHANGES", 0);
        }
    }

    @Test
    void tokensRiseAlthoughTheClocksAreSetBack() throws Exception {
        try (HuckClient client = createShop()) {
            long highest = 0;
            for (Duration error : List.of(Duration.ofHours(1), Duration.ZERO, Duration.ofDays(-3))) {
                drop();
                clockError = error;
                create();
                client.call("HOLD-GRANTS", 0);
                long token = client.call("LOCK", "ACQUIRE", "/job", "TTL", 60).asLong();
                assertTrue(token > highest, token + " after " + highest);
                highest = token;
            }
        }
    }

    @Test
    void watchAndRegistrationGoOnAndLocksAreLost() throws Exception {
        try (HuckClient client = createShop()) {
            CoordinationClient coordination = new CoordinationClient(client);
            AtomicReference<Set<String>> seen = new AtomicReference<>(Set.of());
            client.call("BLOB", "PUT", "/services/old", "x");
            coordination.watch("/services", (values, changes) -> seen.set(Set.copyOf(values.keySet())));
            Await.until(
                    "the watch has the old key", () -> Set.of("/services/old").equals(seen.get()));
            CoordinationSession old = coordination.openSession("old", TTL, state -> {});
            HeldLock lock = old.lock("/job");

            drop();
            assertEquals(SessionState.LOST, old.awaitEnd());
            assertFalse(lock.isHeld());
            assertThrows(SessionEndedException.class, () -> old.register("/services/late", "x"));
            assertThrows(HuckException.class, () -> coordination.openSession("early", TTL, state -> {}));
            Await.until("the watch is empty", () -> Set.of().equals(seen.get()));

            create();
            CoordinationSession next = coordination.openSession("next", TTL, state -> {});
            next.register("/services/new", "x");
            Await.until(
                    "the watch has the new key", () -> Set.of("/services/new").equals(seen.get()));
            assertTrue(next.lock("/job").token() > lock.token());

            drop();
            create();
            client.call("BLOB", "PUT", "/services/newest", "x");
            Await.until(
                    "the watch has the newest key",
                    () -> Set.of("/services/newest").equals(seen.get()));
            assertEquals(SessionState.LOST, next.awaitEnd());
        }
    }
}
