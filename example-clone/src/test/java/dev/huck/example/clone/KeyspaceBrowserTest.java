package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what the status page and the metrics show of the keys. */
@Tag("ci")
class KeyspaceBrowserTest {
    private static final String DATA = "/page/data/clone?view=";
    private static final String ADMIN = "default:secret";
    private static final List<String> NUMBERS =
            IntStream.range(1_000, 1_120).mapToObj(Integer::toString).toList();

    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, CloneMachine::new)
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

    @Test
    void fencedClusterShowsNoKeys() throws IOException {
        NODE.send("SET", "moved", "outdated").orThrow();
        NODE.send("REPLICATION", "FENCE", "new:1").orThrow();
        try {
            assertContains("has moved to new:1", get(DATA + "0", ADMIN));
            assertContains("has moved to new:1", get(DATA + item("moved"), ADMIN));
        } finally {
            NODE.send("REPLICATION", "UNFENCE").orThrow();
            NODE.send("DEL", "moved").orThrow();
        }
    }

    private static String item(String key) {
        return "0&item=k" + Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(UTF_8));
    }

    @Test
    void pagesContainEveryKeyAndElementOnce() throws IOException {
        for (String number : NUMBERS) {
            NODE.send("set", "p*" + number, "").orThrow();
            NODE.send("rpush", "plist", "e" + number).orThrow();
            NODE.send("hset", "phash", "e" + number, "x".repeat(100)).orThrow();
            NODE.send("sadd", "pset", "e" + number).orThrow();
            NODE.send("zadd", "pzset", number + ".5", "e" + number).orThrow();
            NODE.send("xadd", "pstream", "*", "e" + number, "").orThrow();
        }
        assertEquals(NUMBERS, allPages("0&filter=p*", "\\[\"p\\*?(\\w+)\""));
        for (String key : List.of("plist", "phash", "pset", "pzset", "pstream")) {
            assertEquals(NUMBERS, allPages(item(key), "\"e(\\d+)"), key);
        }
    }

    @Test
    void emptyPageOfASearchSaysThatMorePagesFollow() throws IOException {
        List<Object> pairs = new ArrayList<>(List.of("q[1]", "found"));
        IntStream.range(0, 1_100).forEach(i -> pairs.addAll(List.of("q" + i, "")));
        NODE.send("mset", pairs.toArray()).orThrow();
        assertContains("more pages follow", get(DATA + "0&filter=q%5B", ADMIN));
        assertEquals(List.of("found"), allPages("0&filter=q%5B", "(found)"));
    }

    @Test
    void largeValueIsShownInParts() throws IOException {
        NODE.send("set", "large", "~".repeat(20_000)).orThrow();
        assertContains("\"20,000 bytes\",\"\",\"" + "~".repeat(80) + "…\"", get(DATA + "0&filter=large", ADMIN));
        List<String> parts = allPages(item("large"), "(~+)");
        assertEquals(
                List.of(8_192, 8_192, 3_616), parts.stream().map(String::length).toList());
        assertContains("400 the item or cursor", get(DATA + item("large") + "&cursor=x", ADMIN));
    }

    @Test
    void userSeesNeitherNamesNorValuesOutsideItsPatterns() throws IOException {
        NODE.send("mset", "r:own", "mine", "r:foreign", "theirs", "r:drop", "hidden")
                .orThrow();
        NODE.send("acl", "setuser", "app", "on", ">pw", "~r:own", "%W~r:drop", "+@read")
                .orThrow();
        NODE.send("acl", "log", "reset").orThrow();
        assertContains("mine", get(DATA + "0&filter=r:o", "app:pw"));
        assertContains("\"rows\":[]", get(DATA + "0&filter=r:f", "app:pw"));
        assertEquals(new Result.Array(List.of()), NODE.send("acl", "log"));

        assertFalse(get(DATA + "0&filter=r:", "app:pw").contains("hidden"));
        assertContains("403 NOPERM", get(DATA + item("r:foreign"), "app:pw"));
        assertContains("401 NOAUTH", get(DATA + "0", ""));
        assertContains("401 ", get("/page/history", ""));
    }

    @Test
    void otherDatabaseNeedsTheRightToSelectItAndDoesNotStaySelected() throws IOException {
        NODE.send("set", "moved", "elsewhere").orThrow();
        NODE.send("move", "moved", 3).orThrow();
        NODE.send("acl", "setuser", "reader", "on", ">pw", "~*", "+@read").orThrow();
        assertContains("Database 3 (1)", get(DATA, ADMIN));
        assertContains("\nhuck_keys{db=\"3\"} 1\n", get("/metrics", ADMIN));

        // The JDK sends these requests over one connection, as a proxy does.
        assertContains("elsewhere", get(DATA + "3", ADMIN));
        assertContains("\"rows\":[]", get(DATA + "0&filter=moved", "reader:pw"));
        assertContains("403 NOPERM", get(DATA + "3", "reader:pw"));
        assertContains("400 ERR DB index is out of range", get(DATA + "x", ADMIN));
    }
}
