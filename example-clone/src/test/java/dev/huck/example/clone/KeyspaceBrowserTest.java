package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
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
import java.net.URLEncoder;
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
        assertEquals(NUMBERS, allPages(search("p\\*"), "\\[\"p\\*?(\\w+)\""));
        for (String key : List.of("plist", "phash", "pset", "pzset", "pstream")) {
            assertEquals(NUMBERS, allPages(item(key), "\"e(\\d+)"), key);
        }
    }

    private static void fill(String prefix, int count) {
        List<Object> pairs = new ArrayList<>();
        IntStream.range(0, count).forEach(i -> pairs.addAll(List.of(prefix + i, "")));
        NODE.send("mset", pairs.toArray()).orThrow();
    }

    private static String search(String filter) {
        return "0&filter=" + URLEncoder.encode(filter, UTF_8);
    }

    /** Returns the names that a search finds, as JSON has them. */
    private static List<String> names(String filter) throws IOException {
        return allPages(search(filter), "\"cells\":\\[\"(.*?)\",\"string\"");
    }

    @Test
    void nameWithSpecialCharactersIsFoundWithoutVisitingOtherKeys() throws IOException {
        fill("page:/items?id=", 3_000);
        Result scan = NODE.send("scan", 0, "match", "page:/items\\?id=2999*", "count", 10);
        assertEquals("0", ((Result.Array) scan).elements().get(0).asString());
        assertEquals(List.of("page:/items?id=2999"), names("page:/items?id=2999"));

        // The pages of a script's scan are part of the replicated state.
        String script = "return #redis.call('scan', 0, 'match', ARGV[1], 'count', 10)[2]";
        assertEquals(0, NODE.send("eval", script, 0, "page:/items\\?id=2999*").asLong());
    }

    @Test
    void nameIsFoundAsThePageShowsItAndAsItIsStored() throws IOException {
        NODE.send("mset", "C:\\temp", "", new byte[] {'C', 0, (byte) 0xff}, "", "C[1]*x", "")
                .orThrow();
        assertEquals(List.of("C:\\\\\\\\temp"), names("C:\\\\temp"));
        assertEquals(List.of("C:\\\\\\\\temp"), names("C:\\temp"));
        assertEquals(List.of("C\\\\x00\\\\xff"), names("C\\x00\\xff"));
        assertEquals(List.of("C[1]*x"), names("C[1]*x"));
    }

    @Test
    void patternFindsWhatKeysFindsAndEachKeyOnce() throws IOException {
        fill("user:", 3_000);
        NODE.send("mset", "user:*", "", "user:*9", "").orThrow();
        for (String pattern : List.of("user:*", "user:*9", "*er:29*", "user:?", "user:1[0-4]", "user:\\*", "*none")) {
            List<String> expected = ((Result.Array) NODE.send("keys", pattern.replace("\\*", "\\**")))
                    .elements().stream().map(Result::asString).sorted().toList();
            assertEquals(expected, names(pattern).stream().sorted().toList(), pattern);
        }
    }

    @Test
    void limitedUserFindsItsKeysOnTheFirstPage() throws IOException {
        fill("other:", 3_000);
        NODE.send("mset", "zed:1", "", "zed:2", "", "mid:x", "").orThrow();
        NODE.send("acl", "setuser", "zed", "on", ">pw", "~zed:*", "+@read", "(%R~mid:? +@read)")
                .orThrow();
        String page = get(DATA + "0", "zed:pw");
        assertContains("\"next\":\"\"", page);
        List.of("zed:1", "zed:2", "mid:x").forEach(key -> assertContains(key, page));
        NODE.send("acl", "setuser", "zed", "-type", "clearselectors").orThrow();
        assertContains("403 NOPERM User zed has no permissions to run the 'type'", get(DATA + "0", "zed:pw"));
        NODE.send("acl", "setuser", "zed", "resetkeys").orThrow();
        assertContains("403 NOPERM this user may read no keys", get(DATA + "0", "zed:pw"));
    }

    @Test
    void longNamesDifferAndCanBeOpened() throws IOException {
        String start = "long" + "n".repeat(2_500);
        NODE.send("hset", start + ":a", "of", "first").orThrow();
        NODE.send("hset", start + ":b", "of", "second").orThrow();
        assertEquals(List.of("a", "b"), allPages(search("longn"), ":(\\w) \\(2,506 bytes"));
        List<String> items = allPages(search("longn"), "\"item\":\"([^\"]+)");
        assertContains("second", get(DATA + "0&item=" + items.get(1), ADMIN));
    }

    @Test
    void valueInEachCollectionCanBeOpenedWhole() throws IOException {
        // The first part of 8,192 bytes would end within a character.
        String value = "x" + "é".repeat(5_000);
        NODE.send("rpush", "wlist", "short", value).orThrow();
        NODE.send("hset", "whash", "field", value).orThrow();
        NODE.send("sadd", "wset", value).orThrow();
        NODE.send("zadd", "wzset", 1, value).orThrow();
        NODE.send("xadd", "wstream", "1-1", "field", value).orThrow();
        NODE.send("set", "wstring", value).orThrow();
        assertEquals(value, String.join("", allPages(item("wstring"), "(x?é+)")));
        for (String item :
                List.of(item("wlist"), item("whash"), item("wset"), item("wzset"), item("wstream") + "/1-1")) {
            String cell = DATA + item + "&cell="
                    + allPages(item, "\"digests\":\\[(?:\"\",)?\"([^\"]+)").get(0);
            assertContains("\"next\":\"8191\"", get(cell, ADMIN));
            assertContains('"' + value.substring(0, 4_096) + '"', get(cell, ADMIN));
            assertContains('"' + value.substring(4_096) + '"', get(cell + "&part=8191", ADMIN));
            assertContains("400 ERR this value has changed", get(cell + "x", ADMIN));
        }
    }

    @Test
    void elementOpensAfterNewerOnesHavePushedItFromItsPage() throws IOException {
        NODE.send("rpush", "busy", "j".repeat(2_000)).orThrow();
        String digest = allPages(item("busy"), "\"digests\":\\[\"\",\"([^\"]+)").get(0);
        NUMBERS.forEach(number -> NODE.send("lpush", "busy", number.repeat(500)).orThrow());
        assertContains("j".repeat(2_000), get(DATA + item("busy") + "&cell=" + digest, ADMIN));
    }

    @Test
    void openedKeyHasItsTypeAndTheExpiryOfItselfAndItsFields() throws IOException {
        NODE.send("hset", "cart", "lasting", "1", "passing", "2").orThrow();
        NODE.send("expire", "cart", 2_591_000).orThrow();
        NODE.send("hexpire", "cart", 262_000, "fields", 1, "passing").orThrow();
        String page = get(DATA + item("cart"), ADMIN);
        assertContains("A hash with 2 fields. It expires in 29 days 23 h.", page);
        assertContains("[\"lasting\",\"\",\"1\"]", page);
        assertContains("[\"passing\",\"3 days 0 h\",\"2\"]", page);
    }

    @Test
    void viewingAKeyIsNoUseOfIt() throws IOException {
        NODE.send("config", "set", "maxmemory-policy", "allkeys-lfu").orThrow();
        try {
            NODE.send("mset", "cold", "value", "warm", "value").orThrow();
            long before = NODE.send("object", "freq", "cold").asLong();
            assertContains("value", get(DATA + item("cold"), ADMIN));
            // Uses are recorded later, so the test waits for that of another key.
            NODE.send("get", "warm").orThrow();
            await().until(() -> NODE.send("object", "freq", "warm").asLong() > before);
            assertTrue(NODE.send("object", "freq", "cold").asLong() <= before);
        } finally {
            NODE.send("config", "set", "maxmemory-policy", "noeviction").orThrow();
        }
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
        assertContains("Database 3 (1 key)", get(DATA, ADMIN));
        assertContains("\nhuck_keys{db=\"3\"} 1\n", get("/metrics", ADMIN));

        // The JDK sends these requests over one connection, as a proxy does.
        assertContains("elsewhere", get(DATA + "3", ADMIN));
        assertContains("\"rows\":[]", get(DATA + "0&filter=moved", "reader:pw"));
        assertContains("403 NOPERM", get(DATA + "3", "reader:pw"));
        assertContains("400 ERR DB index is out of range", get(DATA + "x", ADMIN));
    }
}
