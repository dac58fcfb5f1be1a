package dev.huck.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.client.coordination.CoordinationClient;
import dev.huck.client.coordination.CoordinationSession;
import dev.huck.client.coordination.HeldLock;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ExactlyOnceClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Haret's walk-through and the other uses of namespaces with four processes. The namespaces are on the first three
 * nodes, so the fourth node relays.
 */
@Tag("long")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // Reading an HTTP stream ignores interrupts.
class NamespacesIT {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static ClusterProcesses cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = new ClusterProcesses(folder, "--election-timeout-min", "2s", "--election-timeout-max", "4s")
                .launcher("coordinator");
        cluster.grow(4);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static NodeProcess node(int number) {
        return cluster.nodes().get(number);
    }

    private static String addresses(int... nodes) {
        return IntStream.of(nodes).mapToObj(each -> node(each).address()).collect(Collectors.joining(","));
    }

    private static String ask(RespTestClient client, String line) throws IOException {
        return CoordinatorShell.text(client.result((Object[]) line.split(" ")));
    }

    private static String ask(int node, String line) throws IOException {
        try (RespTestClient client = connect(node)) {
            return ask(client, line);
        }
    }

    private static RespTestClient connect(int node) throws IOException {
        return new RespTestClient(node(node).host(), node(node).port(), 60_000);
    }

    private static RespTestClient enter(int node, String namespace) throws IOException {
        RespTestClient client = connect(node);
        assertEquals("OK", ask(client, "enter " + namespace));
        return client;
    }

    private static String receive(RespTestClient client) throws IOException {
        return CoordinatorShell.text(client.receiveResult());
    }

    private static void assertStartsWith(String expected, String actual) {
        assertTrue(actual.startsWith(expected), actual);
    }

    private static HttpRequest request(int node, String login, String method, String path, String form) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + node(node).address() + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, HttpRequest.BodyPublishers.ofString(form));
        if (!login.isEmpty()) {
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        }
        return request.build();
    }

    /** Sends a request over a kept-alive connection, and returns the status and the body. */
    private static String http(int node, String login, String method, String path, String form) throws Exception {
        HttpResponse<String> response =
                HTTP.send(request(node, login, method, path, form), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static BufferedReader events(int node, String login, String path) throws Exception {
        HttpResponse<InputStream> response =
                HTTP.send(request(node, login, "GET", path, ""), HttpResponse.BodyHandlers.ofInputStream());
        assertEquals(200, response.statusCode());
        return new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    }

    /** Returns the name and the data of the next event that is no ping; "end" at the end of the stream. */
    private static String nextEvent(BufferedReader events) {
        try {
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                if (line.startsWith("event: ") && !line.equals("event: ping")) {
                    return line.substring("event: ".length()) + " " + events.readLine();
                }
            }
            return "end";
        } catch (IOException closed) {
            return "end";
        }
    }

    @Test
    void haretWalkThroughSurvivesTheDeathOfThePrimary() throws Exception {
        assertEquals("OK", ask(3, "create-namespace test-ns " + addresses(0, 1, 2)));
        assertTrue(ask(1, "list-namespaces").matches("\\[default .*test-ns.*]"));
        assertStartsWith("EXISTS", ask(0, "create-namespace test-ns"));
        try (RespTestClient client = enter(3, "test-ns");
                HuckClient java = HuckClient.builder()
                        .seed(node(3).address())
                        .group("test-ns")
                        .build()) {
            assertEquals("[OK 0]", ask(client, "create set /some/other/node"));
            assertEquals("[true 1]", ask(client, "set insert /some/other/node hi"));
            assertEquals("[true 1]", ask(client, "set contains /some/other/node hi"));
            assertEquals("[false 1]", ask(client, "set contains /some/other/node h"));
            assertEquals("[OK 0]", ask(client, "create set /some/set"));
            assertEquals("[true 1]", ask(client, "set insert /some/set blah"));
            assertEquals("[]", ask(client, "set intersection /some/set /some/other/node"));
            assertStartsWith("NOTFOUND", ask(3, "set contains /some/set blah"));

            CoordinationClient coordination = new CoordinationClient(java);
            try (CoordinationSession session = coordination.openSession("java", Duration.ofSeconds(60), state -> {});
                    HeldLock lock = session.lock("/job")) {
                String address = ask(client, "raftleader");
                NodeProcess primary = cluster.nodes().stream()
                        .filter(each -> each.address().equals(address))
                        .findFirst()
                        .orElseThrow();
                primary.kill();
                try {
                    ClusterProcesses.await("another primary", () -> {
                        String now = ask(client, "raftleader");
                        return now.matches("[\\d.]+:\\d+") && !now.equals(address) ? now : null;
                    });
                    assertEquals("[blah hi]", ask(client, "set union /some/set /some/other/node"));
                    assertEquals(
                            "[blah hi]",
                            CoordinatorShell.text(java.call("set", "union", "/some/set", "/some/other/node")));
                    assertTrue(ask(client, "lock get /job").contains("token " + lock.token()));
                    assertEquals("(nil)", ask(3, "lock get /job"));
                } finally {
                    primary.start();
                    ClusterProcesses.awaitRecovered(primary);
                }
            }
        }
    }

    @Test
    void waitersAndWatchersContinueWhileTheNamespaceMoves() throws Exception {
        assertEquals("OK", ask(0, "create-namespace moving " + addresses(0)));
        try (RespTestClient holder = enter(3, "moving");
                RespTestClient waiter = enter(3, "moving");
                RespTestClient party = enter(3, "moving");
                RespTestClient follow = enter(0, "moving");
                BufferedReader changes = events(3, "", "/api/namespaces/moving/keys/k?stream=true")) {
            String token = ask(holder, "lock acquire /l SESSION " + ask(holder, "session open TTL 600"));
            waiter.send("lock", "acquire", "/l", "SESSION", ask(holder, "session open TTL 600 LABEL second"));
            party.send("barrier", "await", "/b", 2, "TTL", 600, "LABEL", "party");
            follow.send("follow", "/k", "AFTER", 0, "ONCE");
            ClusterProcesses.await(
                    "the waiters",
                    () -> (ask(holder, "lock get /l").contains("second")
                                    && ask(holder, "barrier get /b").contains("party"))
                            ? true
                            : null);

            assertEquals("OK", ask(1, "raft group place moving " + addresses(1)));

            // A second attempt would count as the second party, and open the barrier. The party's own session ends if
            // it is probed during the change of leader.
            String reply = receive(party);
            assertTrue(reply.matches("(UNKNOWN|ENDED) .*"), reply);
            ask(holder, "lock release /l " + token);
            assertTrue(Long.parseLong(receive(waiter)) > Long.parseLong(token));
            ask(holder, "blob put /k moved");
            assertTrue(receive(follow).contains("moved"));
            assertTrue(nextEvent(changes).contains("moved"));
        }
    }

    @Test
    void httpServesANamespaceUntilItIsDropped() throws Exception {
        String root = "/api/namespaces/web";
        assertStartsWith("404", http(3, "", "GET", root + "/keys/k", ""));
        assertStartsWith("400", http(3, "", "PUT", root, "nodes=nobody"));
        assertStartsWith("201", http(3, "", "PUT", root, "nodes=" + addresses(0, 1, 2)));
        assertStartsWith("409", http(3, "", "PUT", root, ""));
        assertStartsWith("200 {\"name\":\"web\",\"state\":\"", http(3, "", "GET", root, ""));
        try (BufferedReader changes = events(3, "", root + "/keys/k?stream=true");
                BufferedReader first = events(3, "", root + "/locks/l");
                RespTestClient follow = enter(3, "web")) {
            assertStartsWith("granted", nextEvent(first));
            assertStartsWith("[position", ask(follow, "follow /other PROGRESS"));
            assertStartsWith("201", http(3, "", "PUT", "/api/keys/k", "value=outside"));
            assertStartsWith("201", http(3, "", "PUT", root + "/keys/k", "value=inside"));
            assertEquals("200 outside", http(3, "", "GET", "/api/keys/k", ""));
            assertEquals("200 inside", http(3, "", "GET", root + "/keys/k", ""));
            assertEquals("200 outside", http(3, "", "GET", "/api/namespaces/default/keys/k", ""));
            assertEquals("200 inside", http(0, "", "GET", root + "/keys/k", ""));
            assertTrue(nextEvent(changes).contains("inside"));
            assertStartsWith("405", http(3, "", "HEAD", root + "/locks/l", ""));
            assertTrue(http(3, "", "GET", "/page/data/coordinator", "").contains("web/lock"));
            assertTrue(http(3, "", "GET", "/page/data/coordinator?view=web/lock", "")
                    .contains("/l"));
            String session = http(3, "", "POST", root + "/sessions", "ttl=60").replaceAll(".*:\"(.*)\"}", "$1");
            assertStartsWith("200", http(1, "", "GET", root + "/sessions/" + session, ""));
            assertStartsWith("404", http(1, "", "GET", "/api/sessions/" + session, ""));
            assertEquals("200 inside", http(1, "", "GET", root + "/keys/k", ""));

            assertStartsWith("200", http(3, "", "DELETE", root, ""));

            assertTrue(nextEvent(changes).matches("(gone|unavailable) .*"));
            assertStartsWith("lost", nextEvent(first));
            String end = follow.readUntilClosed();
            assertTrue(end.matches("(?s).*-(GONE|CLUSTERDOWN) .*"), end);
        }
        assertEquals("OK", ask(1, "create-namespace web " + addresses(2)));
        try (BufferedReader changes = events(3, "", root + "/keys/k?stream=true")) {
            assertStartsWith("201", http(1, "", "PUT", root + "/keys/k", "value=again"));
            assertTrue(nextEvent(changes).contains("again"));
        }
    }

    @Test
    void limitedUserReachesOnlyItsNamespace() throws Exception {
        assertEquals("OK", ask(0, "create-namespace shop " + addresses(0, 1, 2)));
        assertEquals("OK", ask(0, "create-namespace bank " + addresses(0)));
        assertEquals("OK", ask(3, "acl setuser clerk on >secret group=shop ~* &* +@all"));
        for (int node = 0; node < 4; node++) {
            ask(node, "list-namespaces"); // Waits until the node has the user.
        }
        String login = "clerk:secret";
        for (int node : List.of(0, 3)) {
            try (RespTestClient clerk = connect(node)) {
                assertEquals("OK", ask(clerk, "auth clerk secret"));
                assertEquals("[shop]", ask(clerk, "list-namespaces"));
                for (String line :
                        List.of("ls", "follow /", "enter bank", "drop-namespace bank", "create-namespace x")) {
                    assertStartsWith("NOPERM", ask(clerk, line));
                }
                assertEquals("OK", ask(clerk, "enter shop"));
                assertStartsWith("[OK", ask(clerk, "blob put /k v"));
                assertStartsWith("NOPERM", ask(clerk, "enter default"));
            }
            assertEquals("200 v", http(node, login, "GET", "/api/namespaces/shop/keys/k", ""));
            for (String path : List.of("keys/k", "namespaces/bank/keys/k?stream=true", "namespaces/bank/locks/l")) {
                assertStartsWith("403", http(node, login, "GET", "/api/" + path, ""));
            }
            assertStartsWith("403", http(node, login, "DELETE", "/api/namespaces/bank", ""));
            assertStartsWith("404", http(node, login, "GET", "/api/namespaces/bank", ""));
            assertFalse(http(node, login, "GET", "/api/namespaces", "").contains("bank"));
        }
        String seed = "redis://" + login + "@" + node(3).address();
        try (HuckClient shop = HuckClient.builder().seed(seed).group("shop").build();
                HuckClient bank = HuckClient.builder().seed(seed).group("bank").build();
                HuckClient missing = HuckClient.builder()
                        .seed(node(3).address())
                        .group("missing")
                        .build()) {
            assertStartsWith("[v ", CoordinatorShell.text(shop.call("blob", "get", "/k")));
            assertThrows(RuntimeException.class, () -> shop.call("raft", "group", "use", "bank"));
            assertStartsWith(
                    "NOPERM",
                    assertThrows(RuntimeException.class, () -> bank.call("ls")).getMessage());
            assertStartsWith(
                    "NOTFOUND",
                    assertThrows(CommandException.class, () -> missing.call("ls"))
                            .getMessage());
            try (ExactlyOnceClient once = shop.exactlyOnce()) {
                assertEquals("[shop]", CoordinatorShell.text(once.send("list-namespaces")));
            }
        }
        try (RespTestClient follow = connect(3);
                BufferedReader changes = events(3, login, "/api/namespaces/shop/keys/k?stream=true")) {
            ask(follow, "auth clerk secret");
            ask(follow, "enter shop");
            assertStartsWith("[position", ask(follow, "follow /k PROGRESS"));

            assertEquals("OK", ask(3, "acl setuser clerk group=bank"));

            assertFalse(follow.readUntilClosed().contains("change"));
            assertEquals("end", nextEvent(changes));
        }
    }
}
