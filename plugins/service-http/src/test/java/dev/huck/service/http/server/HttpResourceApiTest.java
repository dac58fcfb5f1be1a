package dev.huck.service.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.service.http.HttpTestNode;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the guarantees that the server gives to the resources of other modules. */
class HttpResourceApiTest {
    private static HttpTestNode served;

    @BeforeAll
    static void open(@TempDir Path folder) throws Exception {
        served = new HttpTestNode(folder, options -> options.password("geheim"));
    }

    @AfterAll
    static void close() {
        served.close();
    }

    @BeforeEach
    void clearStreamEvents() {
        TestResources.STREAM_EVENTS.clear();
    }

    private static String basic(String both) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8));
    }

    private static String request(String line, String... headers) {
        return line + " HTTP/1.1|Host: a|" + String.join("|", headers) + (headers.length == 0 ? "|" : "||");
    }

    private static String closingRequest(String line, String... headers) {
        return request(line, headers).replaceFirst("Host: a\\|", "Host: a|Connection: close|");
    }

    private static String status(String answer) {
        return answer.substring(9, 12);
    }

    private static String body(String answer) {
        return answer.substring(answer.indexOf("\r\n\r\n") + 4).strip();
    }

    /** Proxies send the requests of several users over one connection. */
    @Test
    void eachRequestRunsAsTheUserInItsAuthorizationHeader() throws Exception {
        served.node
                .client()
                .send("acl", "setuser", "counter", "on", ">secret", "+add", "+ping", "~*")
                .toCompletableFuture()
                .join()
                .orThrow();
        served.node
                .client()
                .send("acl", "setuser", "reader", "on", ">secret", "+get")
                .toCompletableFuture()
                .join()
                .orThrow();
        String answers = served.exchange(request("GET /count")
                + request("GET /count", basic("counter:secret"))
                + request("GET /count")
                + request("GET /count", basic("reader:secret"))
                + request("GET /count", basic(":geheim"))
                + closingRequest("GET /count", basic("counter:wrong")));
        assertEquals(
                "401 200 401 403 200 401",
                answers.lines()
                        .filter(line -> line.contains("HTTP/1.1 "))
                        .map(line ->
                                line.substring(line.indexOf("HTTP/1.1 ") + 9).substring(0, 3))
                        .reduce((a, b) -> a + " " + b)
                        .orElseThrow(),
                answers);
        assertTrue(answers.contains("\r\nwww-authenticate: Basic "), answers);
    }

    @Test
    void largeBodyOfAnUnauthenticatedClientIsNotRead() throws Exception {
        String long100 = "Content-Length: 100000";
        assertEquals("401", status(served.exchange(request("PUT /echo/a", long100, "Expect: 100-continue"))));
        assertEquals("401", status(served.exchange(request("PUT /echo/a", "Transfer-Encoding: chunked"))));
        String known = served.exchange(closingRequest("PUT /echo/a", long100, basic(":geheim")) + "x".repeat(100_000));
        assertEquals("PUT /a {} - {} 100000", body(known));
    }

    @Test
    void oversizedBodyIsRefusedBeforeItIsSent() throws Exception {
        String refused = served.exchange(
                request("PUT /echo/a", "Content-Length: 9000000", "Expect: 100-continue", basic(":geheim")));
        assertEquals("413", status(refused));
        assertTrue(refused.contains("up to 1024 KiB"), refused);
        String wanted = served.exchange(
                closingRequest("PUT /echo/a", "Content-Length: 1", "Expect: 100-continue", basic(":geheim")) + "x");
        assertTrue(wanted.startsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n"), wanted);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "GET /echo > GET  {} - {} 0",
                "GET /echo/ > GET / {} - {} 0",
                "GET /echo/a%20b/%C3%A9+?x=1;2&y&x=3 > GET /a b/é+ {x=[1;2, 3], y=[]} - {} 0",
            })
    void pathAndQueryArePercentDecoded(String line, String expected) throws Exception {
        assertEquals(expected, body(served.exchange(closingRequest(line))));
    }

    @Test
    void formsAreDecoded() throws Exception {
        String form = "value=a#b+c%26&x=é";
        String answer = served.exchange(closingRequest(
                        "PUT /echo",
                        "Content-Type: Application/X-WWW-Form-Urlencoded; charset=UTF-8",
                        "Content-Length: " + form.getBytes(StandardCharsets.UTF_8).length)
                + form);
        assertTrue(body(answer).contains(" {value=[a#b c&], x=[é]} "), answer);
    }

    @ParameterizedTest
    @CsvSource({"same-origin,401", "none,401", "cross-site,403", "same-site,403"})
    void crossSiteGetOfAModifyingResourceIsRefused(String site, String expected) throws Exception {
        assertEquals(expected, status(served.exchange(closingRequest("GET /count", "Sec-Fetch-Site: " + site))));
        assertEquals(
                "200",
                status(served.exchange(closingRequest("GET /echo", "Sec-Fetch-Site: " + site))),
                "links may lead here");
    }

    /** Without TLS, browsers send no Sec-Fetch-Site, and frames, images and scripts send no Origin either. */
    @ParameterizedTest
    @CsvSource({
        "Mozilla/5.0, Accept-Language: en|Referer: http://other.test/, 403",
        "Mozilla/5.0, Accept-Language: en|Referer: http://a.other.test/, 403",
        "Mozilla/5.0, Accept-Language: en, 403",
        "Mozilla/5.0, Accept-Language: en|Referer: http://a/page, 401",
        "Mozilla/5.0, Accept-Language: en|Origin: http://a, 401",
        "Mozilla/5.0 PowerShell/7.4, Accept: */*, 401",
        "Java/17, Accept: text/html, 401",
        "node, Accept-Language: *, 401",
    })
    void browserMustShowThatAModifyingGetComesFromTheNodesOwnPage(String agent, String headers, String expected)
            throws Exception {
        assertEquals(expected, status(served.exchange(closingRequest("GET /count", "User-Agent: " + agent, headers))));
    }

    @Test
    void optionsAndHeadAreAnsweredAutomatically() throws Exception {
        String options = served.exchange(closingRequest("OPTIONS /echo"));
        assertEquals("204", status(options));
        assertTrue(options.contains("\r\nallow: GET, HEAD, PUT, OPTIONS\r\n"), options);
        assertEquals("405", status(served.exchange(closingRequest("HEAD /count"))), "GET changes something there");
    }

    @Test
    void headerValueWithALineBreakCannotInjectAHeader() throws Exception {
        String answer = served.exchange(closingRequest("GET /bad-header"));
        assertEquals("500", status(answer));
        assertTrue(!answer.contains("set-cookie"), answer);
    }

    @Test
    void endOfAStreamClosesTheConnection() throws Exception {
        String stream = served.exchange(request("GET /stream?end") + request("GET /livez"));
        assertTrue(stream.contains("\r\ncontent-type: text/event-stream\r\n"), stream);
        assertEquals("id: 1\nevent: hello\ndata: two\ndata: lines\n\nid: 2", body(stream));
        assertEquals("opened", TestResources.STREAM_EVENTS.poll(30, TimeUnit.SECONDS));
        assertEquals("closed", TestResources.STREAM_EVENTS.poll(30, TimeUnit.SECONDS));
    }

    @Test
    void streamSourceIsNotifiedWhenTheClientDisconnects() throws Exception {
        String address = served.node.address();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream()
                    .write(request("GET /stream").replace("|", "\r\n").getBytes(StandardCharsets.UTF_8));
            InputStream in = socket.getInputStream();
            assertEquals('H', in.read());
            assertEquals("opened", TestResources.STREAM_EVENTS.poll(30, TimeUnit.SECONDS));
        }
        assertEquals("closed", TestResources.STREAM_EVENTS.poll(30, TimeUnit.SECONDS));
    }

    @Test
    void headRequestDoesNotOpenAStream() throws Exception {
        assertEquals("", body(served.exchange(request("HEAD /stream"))));
        assertEquals("closed", TestResources.STREAM_EVENTS.poll(30, TimeUnit.SECONDS));
    }
}
