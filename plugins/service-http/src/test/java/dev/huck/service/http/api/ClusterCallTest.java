package dev.huck.service.http.api;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.CallContext;
import dev.huck.json.KnowsCaller;
import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.HttpTestNode;
import dev.huck.service.http.api.ApiClient.Reply;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls typed services at followers, in groups, with TLS and during an upgrade. */
@Tag("ci")
class ClusterCallTest {
    private static final String ONE_CHAIR = "{`item`:`chair`,`pieces`:1}";
    private static final String WAIT_FOR_TABLE = "{`item`:`table`,`timeout`:`PT1H`}";

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    /** Repeats a call as the statuses allow for a read, or for a write with a key. */
    private static Reply retrying(Callable<Reply> call) {
        return await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .until(call, reply -> reply.status() != 503 && reply.status() != 504);
    }

    @Test
    void followerAnswersAndAKeyOutlivesTheLeader() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, Shop::machine).start()) {
            ApiClient follower = ApiClient.of(cluster.node((cluster.leader() + 1) % 3));
            ApiClient keyed = follower.with("Idempotency-Key", "first");
            retrying(() -> keyed.call("add", ONE_CHAIR)).is("`1`");
            for (String level : List.of("low", "medium", "high")) {
                retrying(() -> follower.with("Huck-Consistency", level).get("/call/stock?item=chair"))
                        .is("`1`");
            }
            retrying(() -> follower.call("take", "{`item`:`chair`,`pieces`:2}")).problem(422);

            try (Socket waiting = follower.open(waitingRequest(""))) {
                eventually(() -> waitingCalls(cluster.send("info", "everything")) == 1);
                waiting.shutdownOutput();
                eventually(() -> waitingCalls(cluster.send("info", "everything")) == 0);
            }

            int dead = cluster.killLeader();
            retrying(() -> keyed.call("add", ONE_CHAIR)).is("`1`");

            int last = 3 - dead - cluster.leader();
            cluster.killLeader();
            ApiClient alone = ApiClient.of(cluster.node(last));
            eventually(() -> cluster.node(last).status().leader().isEmpty());
            alone.with("Huck-Consistency", "low").get("/call/stock?item=chair").is("`1`");
            assertEquals(200, alone.get("/openapi.json").status());
            CompletableFuture<Reply> write = alone.start("add", ONE_CHAIR);
            alone.get("/call/stock?item=chair").problem(503);
            assertEquals("CLUSTERDOWN", write.join().problem(503).path("code").asText());
            assertEquals("1", write.join().header("retry-after"));
        }
    }

    /** Has a method of the shop, with its parameters in another order. */
    @KnowsCaller
    public interface Notes {
        @Write
        String add(long pieces, String item);

        static Machine machine() {
            return Machines.of(Notes.class, new NotesState());
        }
    }

    public static final class NotesState implements Notes {
        @Override
        public String add(long pieces, String item) {
            return CallContext.caller().orElseThrow() + " notes " + pieces + " " + item;
        }
    }

    @Test
    void nodeServesAGroupOfWhichItHasNoReplica() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, HttpTestNode::counter)
                .kind("shop", Shop::machine)
                .kind("notes", Notes::machine)
                .kind("counter", HttpTestNode::counter)
                .start()) {
            cluster.createGroup("north", "shop", 0);
            cluster.createGroup("plain", "counter", 0);
            eventually(() -> cluster.node(1).groups().find("plain").isPresent());
            ApiClient api = ApiClient.of(cluster.node(1));
            ApiClient north = api.in("north");
            retrying(() -> north.get("/openapi.json"));
            north.call("add", ONE_CHAIR).is("`1`");
            north.get("/call/stock?item=chair").is("`1`");
            assertEquals(
                    "Shop", north.get("/openapi.json").json().at("/info/title").asText());
            north.call("take", "{`item`:`chair`,`pieces`:2}").problem(422);
            retrying(() -> api.in("plain").call("add", "")).problem(404);
            api.in("missing").call("add", ONE_CHAIR).problem(404);
            assertEquals(404, api.call("add", ONE_CHAIR).status());

            try (Socket waiting = api.open(waitingRequest("/groups/north"))) {
                eventually(() -> waitingCalls(cluster.group("north").send("info", "everything")) == 1);
                waiting.shutdownOutput();
                eventually(() -> waitingCalls(cluster.group("north").send("info", "everything")) == 0);
            }

            north.call("add", ONE_CHAIR).is("`2`");
            cluster.node(1).groups().drop("north").toCompletableFuture().join();
            cluster.node(1)
                    .groups()
                    .create("north", "notes", List.of(cluster.node(0).address()))
                    .toCompletableFuture()
                    .join();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> north.call("add", ONE_CHAIR), reply -> reply.status() != 404 && reply.status() != 503)
                    .is("`default notes 1 chair`");
        }
    }

    private static String waitingRequest(String prefix) {
        return "POST " + prefix + "/call/takeWhenAvailable HTTP/1.1|Content-Type: application/json|Content-Length: "
                + WAIT_FOR_TABLE.length() + "||" + WAIT_FOR_TABLE;
    }

    private static int waitingCalls(Result info) {
        return Integer.parseInt(info.asString().replaceFirst("(?s).*raft_waiting_commands:(\\d+).*", "$1"));
    }

    @Test
    void userCallsOnlyWhatItsRulesAllowOverTls(@TempDir Path folder) throws Exception {
        SSLContext tls = selfSigned(folder);
        try (TestCluster cluster = TestCluster.of(1, Shop::machine)
                .kind("notes", Notes::machine)
                .options(options -> options.password("a long one").tlsContext(tls))
                .start()) {
            cluster.createGroup("notes", "notes", 0);
            cluster.send("acl", "setuser", "viewer", "on", ">see", "+stock").orThrow();
            cluster.send("acl", "setuser", "clerk", "on", ">write", "+add", "+raft|group|use")
                    .orThrow();
            HttpClient http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(tls)
                    .build();
            ApiClient stranger =
                    new ApiClient(http, "https://" + cluster.node(0).address(), List.of());
            ApiClient viewer = stranger.as("viewer", "see");
            ApiClient clerk = stranger.as("clerk", "write");

            clerk.with("Idempotency-Key", "k").call("add", ONE_CHAIR).is("`1`");
            viewer.with("Huck-Consistency", "low").get("/call/stock?item=chair").is("`1`");
            assertEquals(200, viewer.get("/openapi.json").status());
            viewer.call("add", ONE_CHAIR).problem(403);
            viewer.with("Idempotency-Key", "k").call("add", ONE_CHAIR).problem(403);
            viewer.with("Idempotency-Key", "w")
                    .call("takeWhenAvailable", WAIT_FOR_TABLE)
                    .problem(403);
            clerk.get("/call/stock?item=chair").problem(403);
            viewer.in("notes").get("/openapi.json").problem(403);
            clerk.in("notes").call("add", ONE_CHAIR).is("`clerk notes 1 chair`");

            // The node knows the interface by now, and must not reveal any of it.
            for (ApiClient each : List.of(stranger, stranger.as("viewer", "wrong"), stranger.in("notes"))) {
                for (String path :
                        List.of("/openapi.json", "/call/stock?item=chair", "/call/stock", "/call/add", "/call/x")) {
                    Reply reply = each.get(path);
                    reply.problem(401);
                    assertTrue(reply.header("www-authenticate").startsWith("Basic"));
                }
            }
        }
    }

    private static SSLContext selfSigned(Path folder) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(
                "-genkeypair -alias node -keyalg EC -dname CN=node -ext san=ip:127.0.0.1 -keystore store -storepass secret"
                        .split(" ")));
        assertEquals(
                0,
                new ProcessBuilder(command).directory(folder.toFile()).start().waitFor());
        KeyStore store = KeyStore.getInstance(folder.resolve("store").toFile(), "secret".toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, "secret".toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    public interface Old {
        @Write
        long add(long pieces);

        @Read
        Total total();

        record Total(long pieces) {}
    }

    public static final class OldState implements Old {
        private long sum;

        @Override
        public long add(long pieces) {
            sum += pieces;
            return sum;
        }

        @Override
        public Total total() {
            return new Total(sum);
        }
    }

    public interface New {
        @Write
        long add(long pieces, @Since(2) Optional<Long> bonus);

        @Read
        NewTotal total();

        record NewTotal(long pieces, @Since(2) @Nullable Long capacity) {}
    }

    public static final class NewState implements New {
        private long sum;

        @Override
        public long add(long pieces, Optional<Long> bonus) {
            sum += pieces + bonus.orElse(0L);
            return sum;
        }

        @Override
        public NewTotal total() {
            return new NewTotal(sum, Long.MAX_VALUE);
        }
    }

    @Test
    void eachNodeServesItsOwnInterfaceDuringAnUpgrade() {
        try (TestCluster cluster =
                TestCluster.of(3, () -> Machines.of(Old.class, new OldState())).start()) {
            cluster.upgrade(2, () -> Machines.of(New.class, new NewState()));
            ApiClient old = ApiClient.of(cluster.node(1));
            ApiClient upgraded = ApiClient.of(cluster.node(2));
            assertFalse(old.get("/openapi.json").response().body().contains("bonus"));
            assertTrue(upgraded.get("/openapi.json").response().body().contains("bonus"));

            retrying(() -> upgraded.with("Idempotency-Key", "a").call("add", "{`pieces`:1,`bonus`:null}"))
                    .is("`1`");
            old.call("add", "{`pieces`:1,`bonus`:5}").problem(400);
            retrying(() -> upgraded.call("add", "{`pieces`:1,`bonus`:5}")).problem(400);
            retrying(() -> old.get("/call/total")).is("{`pieces`:`1`}");

            cluster.upgrade(1, () -> Machines.of(New.class, new NewState()));
            cluster.upgrade(0, () -> Machines.of(New.class, new NewState()));

            retrying(() -> upgraded.with("Idempotency-Key", "b").call("add", "{`pieces`:1,`bonus`:5}"))
                    .is("`7`");
            retrying(() -> upgraded.get("/call/total")).is("{`pieces`:`7`,`capacity`:`9223372036854775807`}");
        }
    }
}
