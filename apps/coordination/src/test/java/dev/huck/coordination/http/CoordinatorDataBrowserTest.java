package dev.huck.coordination.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what the status page and the metrics show of the tree and the locks. */
@Tag("ci")
class CoordinatorDataBrowserTest {
    private static final String DATA = "/page/data/coordinator?view=";
    private static final String ADMIN = "default:secret";
    private static final List<String> NUMBERS =
            IntStream.range(1_000, 1_070).mapToObj(Integer::toString).toList();

    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new)
            .options(options -> options.backend("memory").password("secret"));

    private static String get(String path, String login) throws IOException {
        URI uri = URI.create("http://" + NODE.node(0).address() + path);
        HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        if (!login.isEmpty()) {
            String encoded = Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
            http.setRequestProperty("Authorization", "Basic " + encoded);
        }
        int status = http.getResponseCode();
        try (InputStream body = status == 200 ? http.getInputStream() : http.getErrorStream()) {
            return status + " " + new String(body.readAllBytes(), UTF_8);
        }
    }

    private static void assertContains(String expected, String actual) {
        assertTrue(actual.contains(expected), actual);
    }

    /** Returns the first group of each match on all pages. */
    private static List<String> allPages(String query, String regex) throws IOException {
        List<String> found = new ArrayList<>();
        String cursor = "";
        do {
            String page = get(DATA + query + "&cursor=" + cursor, ADMIN);
            assertContains("200 {", page);
            Pattern.compile(regex).matcher(page).results().forEach(match -> found.add(match.group(1)));
            cursor = page.replaceFirst("(?s).*?\"next\":\"([^\"]*)\".*", "$1");
        } while (!cursor.isEmpty());
        return found;
    }

    private static long metric(String name) throws IOException {
        return Long.parseLong(get("/metrics", ADMIN).replaceFirst("(?s).*\nhuck_" + name + " (\\d+)\n.*", "$1"));
    }

    private static void acquire(String path, String label) {
        String session =
                NODE.send("session", "open", "ttl", 3_600, "label", label).asString();
        NODE.send("lock", "acquire", path, "session", session, "queue").orThrow();
    }

    @Test
    void pagesContainEveryPathAndMemberOnce() throws IOException {
        long keys = metric("keys");
        NODE.send("create", "set", "/set").orThrow();
        NODE.send("create", "queue", "/queue").orThrow();
        for (String number : NUMBERS) {
            NODE.send("blob", "put", "/many/" + number, "v" + number).orThrow();
            NODE.send("set", "insert", "/set", "v" + number).orThrow();
            NODE.send("queue", "push", "/queue", "v" + number).orThrow();
        }
        assertEquals(NUMBERS, allPages("keys&filter=many/", "\"v(\\d+)"));
        assertEquals(NUMBERS, allPages("keys&item=/set", "\"v(\\d+)"));
        assertEquals(NUMBERS, allPages("keys&item=/queue", "\"v(\\d+)"));
        assertEquals(List.of(), TableCells.elements(NODE.send("queue", "range", "/queue", 70, 1)));
        assertEquals(
                List.of("v1010", "v1011"),
                TableCells.elements(NODE.send("set", "range", "/set", 10, 2)).stream()
                        .map(Result::asString)
                        .toList());
        assertEquals(keys + NUMBERS.size() + 2, metric("keys"));
    }

    @Test
    void directoryListsItsChildrenOnceAndLeadsDownAndUp() throws IOException {
        for (String number : NUMBERS) {
            NODE.send("blob", "put", "/tree/" + number + "/leaf", "deep").orThrow();
            // The first child of each page, and the last child of the first page, have more descendants than a page.
            for (String large : List.of("1000", "1049", "1050")) {
                NODE.send("blob", "put", "/tree/" + large + "/" + number, "deep")
                        .orThrow();
            }
        }
        assertEquals(NUMBERS, allPages("keys&filter=/tree", "\"filter\":\"/tree/(\\d+)\""));
        assertEquals(List.of(), allPages("keys&filter=/tree", "(deep)"));
        assertContains("\"filter\":\"/tree\"", get(DATA + "keys", ADMIN));

        assertContains("/tre does not exist", get(DATA + "keys&filter=/tre", ADMIN));

        NODE.send("blob", "put", "/tree/1001", "own").orThrow();
        assertContains("\"own\"],\"filter\":\"/tree/1001\"", get(DATA + "keys&filter=/tree", ADMIN));
        assertEquals(List.of("/tree"), allPages("keys&filter=/tree/1001", "\"filter\":\"([^\"]+)"));
        assertEquals(
                List.of("/tree/1001", "/tree/1001/leaf"), allPages("keys&filter=/tree/1001", "\"item\":\"([^\"]+)"));
    }

    @Test
    void lockIsShownWithItsHolderAndItsWaitersInOrder() throws IOException {
        long sessions = metric("sessions");
        long locks = metric("locks");
        NUMBERS.forEach(number -> acquire("/job", "w" + number));
        assertEquals(NUMBERS, allPages("lock&filter=/job", "\"w(\\d+)"));
        String page = get(DATA + "lock&filter=/jo*", ADMIN);
        assertContains("\"/job\",\"holds\",\"w1000\"", page);
        assertContains("\"/job\",\"waits, number 1\",\"w1001\"", page);
        assertEquals(sessions + NUMBERS.size(), metric("sessions"));
        assertEquals(locks + 1, metric("locks"));
    }

    @Test
    void pagesOfManyLocksAreReadOneAtATime() throws IOException {
        NUMBERS.forEach(number -> acquire("/paged/" + number, "p" + number));
        NUMBERS.forEach(number -> acquire("/paged/1040", "q" + number));
        List<String> labels = allPages("lock&filter=/paged/", "\"([pq]\\d+)");
        assertEquals(2 * NUMBERS.size(), labels.size());
        assertEquals(labels.size(), Set.copyOf(labels).size());
        List<Result> page =
                TableCells.elements(NODE.send("lock", "list", "/paged/", "count", 2, "after", "/paged/1010"));
        assertEquals(
                List.of("/paged/1011", "/paged/1012"),
                page.stream()
                        .map(lock -> TableCells.text(TableCells.fields(lock).get("path")))
                        .toList());
    }

    @Test
    void userSeesOnlyWhatItsCommandsWouldReturn() throws IOException {
        NODE.send("blob", "put", "/app/open", "mine").orThrow();
        NODE.send("blob", "put", "/app/closed", "theirs").orThrow();
        acquire("/foreign", "other");
        NODE.send("acl", "setuser", "app", "on", ">pw", "~/app/open", "~/app/open/*", "+@all")
                .orThrow();
        String page = get(DATA + "keys&item=/app/open", "app:pw");
        assertContains("mine", page);
        assertFalse(page.contains("theirs"), page);
        acquire("/app/open", "exact");
        acquire("/app/open/below", "below");
        for (String query : List.of("keys", "keys&filter=/app")) {
            assertContains("\"mine\"],\"filter\":\"/app/open\"", get(DATA + query, "app:pw"));
            assertFalse(get(DATA + query, "app:pw").contains("closed"));
        }
        String locks = get(DATA + "lock", "app:pw");
        assertTrue(locks.matches(".*\"exact\".*\"below\".*") && !locks.contains("foreign"), locks);
        for (String query : List.of("keys&filter=/other", "keys&item=/app/closed", "lock&filter=/foreign")) {
            assertContains("403 NOPERM", get(DATA + query, "app:pw"));
        }
        assertContains("401 NOAUTH", get(DATA + "keys", ""));
        assertContains("401 NOAUTH", get(DATA, ""));
        assertContains("400 ERR there is no such view", get(DATA + "delete", ADMIN));
    }

    @Test
    void semaphoreShowsItsPermitsAndABarrierItsParties() throws IOException {
        String session = NODE.send("session", "open", "ttl", 3_600).asString();
        NODE.send("semaphore", "set", "/exports", 5).orThrow();
        assertContains("\"free\",\"0 of 5 (5 free)\"", get(DATA + "semaphore", ADMIN));
        NODE.send("semaphore", "acquire", "/exports", "permits", 2, "session", session)
                .orThrow();
        assertContains("\"holds\",\"2 of 5 (3 free)\"", get(DATA + "semaphore", ADMIN));
        NODE.send("barrier", "await", "/start", 3, "session", session, "queue").orThrow();
        assertContains("\"waits, number 1\",\"3\"", get(DATA + "barrier", ADMIN));
    }

    @Test
    void userChoosesAmongTheNamespacesThatItMayRead() throws IOException {
        NODE.createGroup("shop", "default", 0);
        NODE.createGroup("bank", "default", 0);
        try {
            NODE.send(
                            "acl",
                            "setuser",
                            "observer",
                            "on",
                            ">pw",
                            "%R~*",
                            "+@read",
                            "+@connection",
                            "-@dangerous",
                            "+info")
                    .orThrow();
            assertContains("shop: Locks", get(DATA, "observer:pw"));
            assertContains("200 {", get(DATA + "bank/lock", "observer:pw"));
            NODE.send("acl", "setuser", "clerk", "on", ">pw", "+info", "(group=sh* ~* +@all)")
                    .orThrow();
            String views = get(DATA, "clerk:pw");
            assertContains("{\"views\":[{\"id\":\"shop/keys\"", views);
            assertFalse(views.contains("bank"), views);
        } finally {
            List.of("shop", "bank")
                    .forEach(name -> NODE.send("drop-namespace", name).orThrow());
        }
    }

    @Test
    void watcherIsCountedWhileItIsConnected() throws IOException {
        String login = "Authorization: Basic " + Base64.getEncoder().encodeToString(ADMIN.getBytes(UTF_8));
        await().pollDelay(Duration.ZERO).until(() -> metric("watchers") == 0);
        try (RawHttpRequest stream = new RawHttpRequest(NODE.node(0), "GET /api/keys/k?stream=true", "", login)) {
            assertEquals(200, stream.status());
            await().pollDelay(Duration.ZERO).until(() -> metric("watchers") == 1);
        }
        await().pollDelay(Duration.ZERO).until(() -> metric("watchers") == 0);
    }

    @Test
    void manualListsEveryMetric() throws IOException {
        String manual = Files.readString(Path.of(System.getProperty("huck.home"), "docs/operations/metrics.md"));
        for (Metric metric : new Coordinator().measurements()) {
            assertContains("| `" + metric.name() + "` | coordinator | " + metric.help() + " |", manual);
        }
    }
}
