package dev.huck.service.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.page.HeadlessBrowser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets Chromium use the API from a page that another server has sent. */
@Tag("ci")
class ForeignPageBrowserTest {
    private static final String ORIGINS = "huck.http.origins";
    private static final byte[] PAGE = "<!doctype html><body><pre></pre>".getBytes(StandardCharsets.UTF_8);

    private final TestCluster cluster = TestCluster.of(1, EmittingService::machine);
    private HttpServer site;
    private HeadlessBrowser browser;
    private String origin;

    @BeforeEach
    void openPage() throws IOException {
        assumeTrue(HeadlessBrowser.isInstalled(), "chromium or chromedriver is not installed");
        site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("content-type", "text/html");
            exchange.sendResponseHeaders(200, PAGE.length);
            exchange.getResponseBody().write(PAGE);
            exchange.close();
        });
        site.start();
        origin = "http://localhost:" + site.getAddress().getPort();
        browser = new HeadlessBrowser();
        browser.open(origin);
    }

    @AfterEach
    void stop() {
        System.clearProperty(ORIGINS);
        cluster.close();
        if (browser != null) {
            browser.close();
            site.stop(0);
        }
    }

    /** Runs the body of an asynchronous function in the page, and returns its result or its exception's name. */
    private String run(String body) {
        browser.evaluate("""
                (async node => { %s })('http://%s').catch(failure => failure.name)
                    .then(result => document.querySelector('pre').textContent = result + ' (done)')
                && (document.querySelector('pre').textContent = '')
                """.formatted(body, cluster.node(0).address()));
        browser.awaitText("pre", "(done)");
        return browser.text("pre").replace(" (done)", "");
    }

    private String firstEvent(String query) {
        return run("""
                const feed = new EventSource(node + '/feed%s');
                const event = await new Promise(resolve => feed.onmessage = feed.onerror = resolve);
                feed.close();
                return event.type + ' ' + event.data;
                """.formatted(query));
    }

    @Test
    void pageCanNeitherCallNorReadUntilItsOriginIsNamed() {
        System.setProperty(ORIGINS, "http://localhost");
        cluster.start();
        cluster.as(EmittingService.class).emit("secret", 1);
        String body = "body: '{\"text\":\"x\",\"times\":1}'";

        assertEquals("TypeError", run("return (await fetch(node + '/call/emitted')).text()"));
        assertEquals("TypeError", run("return (await fetch(node + '/openapi.json')).text()"));
        assertEquals(
                "TypeError",
                run("await fetch(node + '/call/emit', {method: 'POST', headers: {'content-type': 'application/json'}, "
                        + body + "})"));
        assertEquals("error undefined", firstEvent("?after=0"));
        run("await fetch(node + '/call/emit', {method: 'POST', mode: 'no-cors', " + body + "})");
        // An object's events tell a page whether the status is 200, even if the page can't read the response.
        assertEquals("error", run("""
                const object = Object.assign(document.createElement('object'), {data: node + '/call/emitted'});
                return (await new Promise(resolve => document.body.append(Object.assign(object, {onload: resolve, onerror: resolve})))).type;
                """));
        assertEquals(1, cluster.as(EmittingService.class).emitted());

        System.setProperty(ORIGINS, origin);
        assertEquals("message {\"number\":\"1\",\"text\":\"secret\"}", firstEvent("?after=0"));
        assertEquals("403", run("return (await fetch(node + '/page/change', {method: 'POST'})).status"));
    }

    @Test
    void pageOfANamedOriginUsesEveryHeaderAndReadsProblems() {
        System.setProperty(ORIGINS, origin);
        cluster.options(options -> options.password("secret")).start();
        String login = "authorization: 'Basic ' + btoa('default:secret')";
        String write = """
                return (await fetch(node + '/call/emit', {method: 'POST', body: '{"text":"x","times":%s}',
                    headers: {%s, 'content-type': 'application/json', 'idempotency-key': 'first'}})).json()""";

        assertEquals("2", run(write.formatted("2", login)));
        assertEquals("2", run(write.formatted("2", login)));
        assertEquals("times", run(write.formatted("[]", login) + ".then(problem => problem.parameter)"));
        assertEquals(
                "2",
                run("return (await fetch(node + '/call/emitted', {headers: {" + login
                        + ", 'huck-consistency': 'high'}})).json()"));
        assertEquals("401 NOAUTH Basic", run("""
                const response = await fetch(node + '/call/emitted');
                const problem = await response.json();
                return [problem.status, problem.code, response.headers.get('www-authenticate').split(' ')[0]].join(' ');
                """));
        assertEquals("1", run("""
                const response = await fetch(node + '/feed', {headers: {%s, 'last-event-id': '0'}});
                let text = '';
                for await (const part of response.body.pipeThrough(new TextDecoderStream())) {
                  text += part;
                  if (text.includes('}')) return JSON.parse(text.match(/data: (.*)/)[1]).number;
                }
                """.formatted(login)));
    }
}
