package dev.huck.service.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.service.http.HttpTestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpTest {
    private static HttpTestNode served;

    @BeforeAll
    static void open(@TempDir Path folder) throws Exception {
        served = new HttpTestNode(folder, options -> options);
    }

    @AfterAll
    static void close() {
        served.close();
    }

    private static String body(String answer) {
        return answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    private static void assertStatus(int status, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + status + " "), answer);
    }

    @Test
    void metricsAreInPrometheusFormat() throws Exception {
        served.node.client().send("add").toCompletableFuture().join();
        String answer = served.get("/metrics");
        assertStatus(200, answer);
        assertTrue(answer.contains("\r\ncontent-type: text/plain; version=0.0.4; charset=utf-8\r\n"), answer);
        String text = body(answer);
        assertTrue(text.contains("\n# TYPE huck_is_leader gauge\nhuck_is_leader 1\n"), text);
        assertTrue(text.contains("\nhuck_command_duration_seconds_count{command=\"add\"} "), text);
        assertTrue(text.contains("\nhuck_log_sync_duration_seconds_bucket{le=\"0.001\"} "), text);
        assertTrue(text.endsWith("\n"));
        assertFalse(text.contains("\r"));
        text.lines()
                .forEach(line -> assertTrue(
                        line.matches("# (HELP|TYPE) huck_.+|huck_[a-z_]+(\\{([a-z_]+=\"[^\"]*\",?)+})? [-+0-9.EInf]+"),
                        line));
    }

    @Test
    void leaderIsAliveAndReady() throws Exception {
        assertTrue(body(served.get("/livez")).startsWith("alive\n"));
        String ready = served.get("/readyz");
        assertStatus(200, ready);
        assertTrue(body(ready).contains("\n[+] leader: " + served.node.address() + "\n"), ready);
        assertFalse(body(served.get("/readyz?noleader")).contains("leader"));
        assertTrue(body(served.get("/readyz?noleader=false")).contains("leader"));
    }

    @Test
    void unknownPathYields404AndUnsupportedMethodYields405() throws Exception {
        String missing = served.get("/nothing");
        assertStatus(404, missing);
        assertTrue(body(missing).contains("/livez, /metrics, /page/*"), missing);
        String wrong = served.exchange("PUT /metrics HTTP/1.1|Host: localhost|Connection: close|Content-Length: 0||");
        assertStatus(405, wrong);
        assertTrue(wrong.contains("\r\nallow: GET, HEAD, OPTIONS\r\n"), wrong);
    }

    @Test
    void headResponseHasTheContentLengthButNoBody() throws Exception {
        String head = served.exchange("HEAD /livez HTTP/1.1|Host: localhost|Connection: close||");
        assertStatus(200, head);
        assertEquals("", body(head));
        assertEquals(
                "content-length: " + body(served.get("/livez")).length(),
                head.lines()
                        .filter(line -> line.startsWith("content-length"))
                        .findFirst()
                        .orElseThrow());
    }

    /** The order must hold however the network splits the requests. */
    @Test
    void requestsOnOneConnectionAreAnsweredInOrder() throws Exception {
        String requests =
                "GET /livez HTTP/1.1|Host: a||GET /x HTTP/1.1|Host: a||".repeat(200) + "GET /livez HTTP/1.0||";
        String answers = served.exchange(requests);
        assertEquals(401, answers.split("HTTP/1.1 ", -1).length - 1, answers);
        assertTrue(answers.matches("(?s)(HTTP/1.1 200 .*?alive.*?HTTP/1.1 404 .*?){200}HTTP/1.1 200 .*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:7481", "localhost:1", "[::1]:7481", "huck-0", "x.localhost"})
    void hostNamesThatAnAttackerCannotRegisterAreAccepted(String host) throws Exception {
        assertStatus(200, served.exchange("GET /livez HTTP/1.1|Host: " + host + "|Connection: close||"));
    }

    /** With DNS rebinding, a page of {@code evil.example} can point that name at the visitor's own computer. */
    @Test
    void crossSiteAndDnsRebindingRequestsAreRefused() throws Exception {
        String renamed = served.exchange("GET /metrics HTTP/1.1|Host: evil.example:7481|Connection: close||");
        assertStatus(421, renamed);
        assertFalse(renamed.contains("huck_"));
        assertStatus(403, served.get("/metrics", "Origin: http://evil.example"));
        assertStatus(403, served.get("/metrics", "Origin: null"));
        assertStatus(200, served.get("/metrics", "Origin: http://127.0.0.1"));
    }

    @Test
    void absoluteTargetNamesTheHostAndThePath() throws Exception {
        String rest = " HTTP/1.1|Host: a|Connection: close||";
        assertTrue(
                body(served.exchange("GET http://127.0.0.1:1/livez?x" + rest)).startsWith("alive"));
        assertStatus(200, served.exchange("GET HTTP://localhost" + rest));
        assertStatus(421, served.exchange("GET http://evil.example/livez" + rest));
    }

    @Test
    void responseHasADate() throws Exception {
        String answer = served.get("/livez");
        assertTrue(answer.matches("(?s).*\r\ndate: \\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT\r\n.*"), answer);
    }

    @Test
    void transferCodingOtherThanChunkedIsRefused() throws Exception {
        assertStatus(
                501,
                served.exchange("PUT /echo HTTP/1.1|Host: a|Connection: close|Transfer-Encoding: gzip, chunked||0||"));
    }

    /** By default, nginx replaces the Host header with the address of the node. */
    @Test
    void pageWorksBehindAProxyThatReplacesTheHost() throws Exception {
        assertStatus(200, served.get("/page/main.js", "Origin: http://dashboard"));
        assertStatus(200, served.get("/page/cluster", "Origin: https://dashboard|Sec-Fetch-Site: same-origin"));
        String change = "POST /page/change HTTP/1.0|Host: upstream|Origin: http://dashboard|";
        assertTrue(served.exchange(change + "Sec-Fetch-Site: same-origin||").contains("send a form"));
        String refused = served.exchange(change + "|");
        assertStatus(403, refused);
        assertTrue(refused.contains("proxy_set_header Host $http_host"), refused);
    }

    @Test
    void hostNamesThatTheOperatorConfiguredAreAccepted() throws Exception {
        System.setProperty("huck.http.names", "huck.example, Huck-Clients.default.svc");
        try {
            for (String name : List.of("huck.example", "huck-clients.default.svc:7481")) {
                assertStatus(200, served.exchange("GET /livez HTTP/1.1|Host: " + name + "|Connection: close||"));
            }
            assertStatus(421, served.exchange("GET /livez HTTP/1.1|Host: evil.example|Connection: close||"));
        } finally {
            System.clearProperty("huck.http.names");
        }
    }

    @Test
    void redisCommandsInsideAnHttpRequestAreNotExecuted() throws Exception {
        long before = count();
        served.exchange("POST / HTTP/1.1|Host: 127.0.0.1|Content-Length: 5|Connection: close||ADD||");
        served.exchange("POST / HTTP/1.1|Host: 127.0.0.1|Content-Type: text/plain||ADD|ADD|");
        served.exchange("GET / HTTP/1.1|ADD|ADD||ADD|ADD|");
        assertEquals(before, count());
    }

    private static long count() {
        return served.node
                .client()
                .send("get", "x")
                .toCompletableFuture()
                .join()
                .asLong();
    }

    @Test
    void redisClientsAreStillServedOnTheSamePort() throws Exception {
        assertEquals("+PONG\r\n+OK\r\n", served.exchange("PING|QUIT|"));
        assertEquals(":" + count() + "\r\n+OK\r\n", served.exchange("GET /metrics|QUIT|"));
        assertEquals("+OK\r\n+OK\r\n+OK\r\n", served.exchange("RAFT READY|RAFT READY NOLEADER|QUIT|"));
    }

    @Test
    void longHeadersAndInvalidRequestsAreRefused() throws Exception {
        assertStatus(400, served.get("/livez", "X: " + "x".repeat(9_000)));
        assertStatus(400, served.get("/livez", "no header"));
        assertStatus(400, served.get("/livez?a=%zz"));
        assertStatus(
                413,
                served.exchange(
                        "PUT /x HTTP/1.1|Host: a|Transfer-Encoding: chunked||18000|" + "x".repeat(98_304) + "|0||"));
    }

    private static final String[] REQUESTS = {
        "GET /livez HTTP/1.1|Host: x|Connection: close||",
        "GET /readyz?verbose HTTP/1.0|Authorization: Basic OnB3||",
        "POST /metrics HTTP/1.1|Transfer-Encoding: chunked||5|hello|0||",
        "PUT /metrics HTTP/1.1|Content-Length: 3|Expect: 100-continue||abc",
        "GET /metrics HTTP/1.1|Accept: application/openmetrics-text|Accept-Encoding: gzip||GET /livez HTTP/1.1||"
    };

    /**
     * Sends randomly mutated requests. Each must end in a response or a closed connection, and the node must survive.
     * Part of {@code bin/huck-fuzz}.
     */
    @Test
    @Tag("fuzz")
    void fuzzedRequestsDoNotHarmTheNode() throws Exception {
        Random random = new Random(Long.getLong("huck.seed", 28));
        long end = System.nanoTime() + Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;
        for (int i = 0; i < 100 || System.nanoTime() - end < 0; i++) {
            StringBuilder request = new StringBuilder(REQUESTS[random.nextInt(REQUESTS.length)]);
            for (int changes = random.nextInt(5); changes > 0; changes--) {
                int at = random.nextInt(request.length());
                switch (random.nextInt(4)) {
                    case 0 -> request.setCharAt(at, (char) random.nextInt(256));
                    case 1 -> request.deleteCharAt(at);
                    case 2 -> request.insert(at, REQUESTS[random.nextInt(REQUESTS.length)]);
                    default -> request.insert(at, "|");
                }
            }
            served.sendAndDiscardResponse(request.toString()); // Must return, whatever was sent.
        }
        assertStatus(200, served.get("/livez"));
    }

    @Test
    void metricsRequireThePasswordIfTheNodeHasOne(@TempDir Path folder) throws Exception {
        try (HttpTestNode closed = new HttpTestNode(folder, options -> options.password("geheim"))) {
            String denied = closed.get("/metrics");
            assertStatus(401, denied);
            assertTrue(denied.contains("\r\nwww-authenticate: Basic "), denied);
            assertStatus(401, closed.get("/metrics", basic("default:falsch")));
            assertStatus(401, closed.get("/metrics", basic("somebody:geheim")));
            assertStatus(401, closed.get("/metrics", "Authorization: Basic ?"));
            assertStatus(200, closed.get("/metrics", basic("default:geheim")));
            assertStatus(200, closed.get("/metrics", basic(":geheim")));
            assertEquals("ready\n", body(closed.get("/readyz")), "no details for unauthenticated clients");
        }
    }

    private static String basic(String both) throws IOException {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8));
    }
}
