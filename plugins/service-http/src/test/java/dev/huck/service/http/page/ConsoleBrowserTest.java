package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.console.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tabs Data and Call of a typed service in a real browser. Saves screenshots in {@code target/page}. */
class ConsoleBrowserTest {
    private static final String MARKUP = "<img src=x onerror=document.title=1>";
    private static final Path SCREENSHOTS = Path.of("target", "page");

    @SuppressWarnings("NullAway.Init") // start() sets it
    private TestCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private HeadlessBrowser browser;

    @SuppressWarnings("NullAway.Init")
    private Store store;

    @BeforeAll
    static void findBrowser() {
        assumeTrue(HeadlessBrowser.isInstalled(), "chromium or chromedriver is not installed");
    }

    private void start(int nodes, Consumer<Options.Builder> more, String... browserArguments) {
        cluster = TestCluster.of(nodes, Store::machine)
                .options(options -> {
                    // The browser can starve the nodes of CPU time.
                    options.electionTimeoutMin(Duration.ofSeconds(3)).electionTimeoutMax(Duration.ofSeconds(6));
                    more.accept(options.backend("memory"));
                })
                .start();
        store = cluster.as(Store.class);
        browser = new HeadlessBrowser(browserArguments);
    }

    @AfterEach
    void stop() {
        try (HeadlessBrowser chromium = browser) {
            assertEquals(List.of(), chromium.consoleErrors());
            assertEquals("0", chromium.evaluate("document.querySelectorAll('main img').length"));
        } finally {
            cluster.close();
        }
    }

    private void open(String place) {
        browser.open("http://" + cluster.node(0).address() + "/" + place);
    }

    private void go(String place) {
        browser.evaluate("location.hash = '" + place + "'");
    }

    private void screenshots(String name) throws IOException {
        for (int width : new int[] {390, 1280}) {
            browser.emulateScreen(width, 900, false);
            browser.saveScreenshot(SCREENSHOTS.resolve("console-" + name + "-" + width + ".png"));
            assertEquals("true", browser.evaluate("document.documentElement.scrollWidth <= " + width));
        }
    }

    /** Returns the selector of a field, given the names that lead to it. */
    private static String field(String... names) {
        return "#parameters [data-name=" + String.join("] [data-name=", names) + "]";
    }

    private void enter(String selector, String value) {
        browser.evaluate("(input => { input.value = '" + value + "'; ['input', 'change'].forEach(type =>"
                + " input.dispatchEvent(new Event(type, { bubbles: true }))) })(document.querySelector('" + selector
                + "'))");
    }

    private void fill(String field, String value) {
        enter(field + " :is(input, textarea, select)", value);
    }

    private void choose(String method) {
        browser.awaitText("#methods", method);
        browser.click("#methods [href$=" + method + "]");
        browser.awaitText("#method:not([inert]) #method-name", method);
    }

    private void callWrite() {
        browser.click("#send");
        browser.awaitText("#confirm", "This write can change");
        browser.click("#confirm-yes");
    }

    private void place(String customer, String cents) {
        choose("place");
        fill(field("customer"), customer);
        fill(field("cents"), cents);
        callWrite();
    }

    private void logIn(String user) {
        browser.awaitText("#login", "Password");
        enter("#user", user);
        enter("#password", "secret");
        browser.click("#login button");
    }

    private void placeOrder(String customer) throws Store.TooExpensive {
        store.place(customer, 1_250, Optional.empty());
    }

    @Test
    @Tag("ci")
    void writeAsksFirstAndAppearsInItsTable() throws IOException {
        start(1, options -> {});
        open("#call");
        choose("place");
        browser.awaitText("#method", "Places an order, which expires after a day.");
        fill(field("customer"), MARKUP);
        browser.click("#send");
        browser.awaitText("#result", "Fill in cents.");
        fill(field("cents"), "9007199254740993");
        browser.click("#send");
        browser.awaitText("#confirm", MARKUP);
        screenshots("confirm");
        browser.click("#confirm-no");
        HeadlessBrowser.await("no question", () -> browser.text("#confirm").isEmpty());
        callWrite();
        browser.awaitText("#result-json", "\"cents\": \"9007199254740993\"");
        assertEquals(1, store.count());
        screenshots("result");

        fill(field("cents"), Long.toString(Long.MAX_VALUE));
        callWrite();
        browser.awaitText("#result-title", "Exception TooExpensive");
        browser.awaitText("#result-json", "\"limit\": \"9223372036854775806\"");
        screenshots("exception");
        fill(field("cents"), "9223372036854775808");
        callWrite();
        browser.awaitText("#result-title", "Not done");
        assertEquals("true", browser.evaluate("document.querySelector('" + field("cents") + " input').ariaInvalid"));

        go("#data?view=orders");
        browser.awaitText("#rows", MARKUP);
        browser.awaitText("#rows", "9007199254740993");
    }

    @Test
    @Tag("long")
    void eachViewOfTheStateUpdatesByItself() throws Exception {
        start(1, options -> {});
        open("#data");
        browser.awaitText("#rows", "0 rows");
        store.place("anna", 990, Optional.of("Ring twice. ".repeat(40) + "The end 😀"));
        browser.awaitText("#rows", "1 row");
        screenshots("overview");

        browser.click("#rows button");
        browser.awaitText("#rows", "Ring twice.");
        assertFalse(browser.text("#rows").contains("The end"));
        placeOrder("ben");
        browser.awaitText("#rows", "ben");
        screenshots("table");
        browser.click("#rows button");
        browser.awaitText("#rows", "The end 😀");
        screenshots("row");
        store.expire(1);
        browser.awaitText("#note", "does not exist any more");

        go("#data?view=byCustomer&filter=b*");
        browser.awaitText("#rows", "ben");
        placeOrder("carla");
        placeOrder("bea");
        browser.awaitText("#rows", "bea");
        assertFalse(browser.text("#rows").contains("carla"));
        screenshots("index");

        go("#data?view=@fields");
        browser.awaitText("#rows", "lastId\t4");
        placeOrder("dora");
        browser.awaitText("#rows", "lastId\t5");
        screenshots("fields");

        go("#data?view=@timers");
        browser.awaitText("#rows", "{\"id\":5}");
        placeOrder("emil");
        browser.awaitText("#rows", "{\"id\":6}");
        screenshots("timers");

        go("#data?view=@failures");
        browser.awaitText("#note", "0 calls");
        assertThrows(CommandException.class, () -> store.split(2, 0));
        browser.awaitText("#rows", "ArithmeticException: / by zero");
        screenshots("failures");
        browser.click("#rows button");
        browser.awaitText("#rows", "Orders.split(");
        screenshots("failure");

        go("#data?view=@events");
        browser.awaitText("#rows tbody tr", "emil");
        placeOrder("fritz");
        browser.awaitText("#rows tbody tr", "fritz");
        screenshots("events");

        go("#data?view=@consumers");
        browser.awaitText("#note", "0 consumers");
        String latest = Long.toString(cluster.client().feed().latest());
        cluster.send("raft", "feed", "commit", "mail", latest).orThrow();
        browser.awaitText("#rows", "nothing");
        placeOrder("gus");
        browser.awaitText("#rows", " bytes");
        screenshots("consumers");

        for (int i = 0; i < 50; i++) {
            placeOrder("customer " + i);
        }
        go("#data?view=orders");
        browser.awaitText("#note", "57 rows");
        browser.click("#next");
        browser.awaitText("#rows", "customer 49");
    }

    @Test
    @Tag("long")
    void formHasAnEditorForEachKindOfType() throws IOException {
        start(1, options -> {});
        open("#call");
        choose("preview");
        fill(field("category", "name"), "shoes");
        browser.click(field("category", "parent") + " button");
        fill(field("category", "parent", "name"), "clothes");
        browser.click(field("category", "children") + " > div > button");
        fill(field("children", "element", "name"), "boots");
        browser.click(field("children", "element", "children") + " > .null input");
        browser.click(field("sizes") + " > div > button");
        fill(field("sizes", "key"), "42");
        fill(field("sizes", "value"), "true");
        browser.click("#send");
        browser.awaitText("#result", "Choose the kind of discount.");
        fill(field("discount"), "Both");
        fill(field("first"), "Percent");
        fill(field("first", "rate"), "2.5");
        fill(field("second"), "Voucher");
        enter(field("second") + " select + select", "BIRTHDAY");
        fill(field("status"), "PAID");
        fill(field("until"), "tomorrow");
        browser.click("#send");
        browser.awaitText("#result-title", "Not done");
        assertEquals("true", browser.evaluate("document.querySelector('" + field("until") + " input').ariaInvalid"));
        fill(field("until"), "");
        browser.click("#send");

        browser.awaitText(
                "#result-json",
                "Offer[category=Category[name=shoes, children=[Category[name=boots, children=null, parent=Optional.empty]],"
                        + " parent=Optional[Category[name=clothes, children=[], parent=Optional.empty]]], sizes={42=true},"
                        + " discount=Both[first=Percent[rate=2.5], second=BIRTHDAY], until=Optional.empty, status=Optional[PAID]]");
        for (int width : new int[] {390, 1280}) {
            browser.emulateScreen(width, 2100, false);
            browser.saveScreenshot(SCREENSHOTS.resolve("console-form-" + width + ".png"));
        }
    }

    @Test
    @Tag("long")
    void writeWhoseAnswerWasLostIsRepeatedOnce() throws IOException {
        start(1, options -> {});
        open("#call");
        choose("place");
        browser.evaluate("""
                (plain => window.fetch = async (url, options) => {
                  const response = await plain(url, options);
                  if (url.includes('/call/') && (window.lost = (window.lost ?? 0) + 1) <= 2) throw new TypeError('lost');
                  return response;
                })(fetch.bind(window))""");
        place("anna", "5");
        browser.awaitText("#result-title", "May have been done");
        screenshots("unknown");
        browser.click("#repeat");
        HeadlessBrowser.await(
                "a second attempt", () -> browser.evaluate("window.lost").equals("2"));
        browser.awaitText("#result-title", "May have been done");
        callWrite();
        browser.awaitText("#result-json", "\"id\": \"1\"");
        assertEquals(1, store.count());

        callWrite();
        browser.awaitText("#result-json", "\"id\": \"2\"");
    }

    @Test
    @Tag("long")
    void waitingCallGetsItsResultOrIsCancelled() throws Exception {
        start(1, options -> {});
        open("#call");
        choose("take");
        fill(field("timeout"), "PT10M");
        callWrite();
        browser.awaitText("#result-title", "Waiting");
        awaitBlockedClients(1);
        screenshots("waiting");
        placeOrder("anna");
        browser.awaitText("#result-json", "anna");

        callWrite();
        awaitBlockedClients(1);
        browser.click("#cancel");
        browser.awaitText("#result", "You have cancelled the call.");
        awaitBlockedClients(0);
        placeOrder("ben");
        assertEquals(1, store.count());
    }

    private void awaitBlockedClients(int count) {
        HeadlessBrowser.await(
                count + " blocked clients",
                () -> cluster.send("info", "clients").asString().contains("blocked_clients:" + count));
    }

    @Test
    @Tag("long")
    void userWithFewRightsSeesTheReasonOfEachRefusal() throws Exception {
        start(1, options -> options.password("secret"));
        placeOrder("anna");
        cluster.send("acl", (Object[])
                        "setuser viewer on >secret %R~* +@read +@connection -@dangerous +info".split(" "))
                .orThrow();
        open("#data");
        logIn("viewer");
        browser.awaitText("#unread", "no permissions to run the 'huck.state' command");
        assertEquals("", browser.text("#rows"));
        screenshots("refused");

        go("#call");
        choose("count");
        browser.click("#send");
        browser.awaitText("#result-json", "1");
        place("ben", "5");
        browser.awaitText("#result", "no permissions to run the 'place' command");
        browser.click("#leave");
        logIn("default");
        browser.awaitText("#tabs", "Call");
        go("#call");
        choose("place");
        assertEquals(
                "", browser.text("#result") + browser.evaluate("document.querySelector('#parameters textarea').value"));
        go("#data?view=orders");
        browser.awaitText("#rows", "anna");
    }

    @Test
    @Tag("long")
    void followerWithTlsCallsAndShowsTheService(@TempDir Path folder) throws Exception {
        AdminActionForwardingTest.writeCertificate(folder);
        Path certificate = folder.resolve("crt");
        start(
                3,
                options -> options.password("secret")
                        .tlsCert(certificate)
                        .tlsKey(folder.resolve("key"))
                        .tlsCa(certificate),
                "--ignore-certificate-errors");
        browser.open("https://" + cluster.node((cluster.leader() + 1) % 3).address() + "/#call");
        logIn("default");
        place("anna", "5");
        browser.awaitText("#result-json", "anna");
        go("#data?view=@events");
        browser.awaitText("#rows", "anna");
        go("#data?view=orders");
        placeOrder("ben");
        browser.awaitText("#rows", "ben\t1250");
    }

    @Test
    @Tag("long")
    void groupIsCalledAndShownThroughAProxyAtANodeWithoutItsReplica() throws Exception {
        start(3, options -> {});
        Store berlin = cluster.createGroup("berlin", "default", 1).as(Store.class);
        try (PathPrefixProxy proxy =
                new PathPrefixProxy("/admin/huck/", cluster.node(0).address())) {
            browser.open(proxy.url() + "#call");
            browser.awaitText("#call-groups", "berlin");
            enter("#call-group", "berlin");
            browser.awaitText("#methods [href*=berlin]", "count");
            place("anna", "5");
            browser.awaitText("#result-json", "anna");
            assertEquals(List.of(1, 0), List.of(berlin.count(), store.count()));
            screenshots("group-call");

            go("#data");
            browser.awaitText("#view", "berlin: Overview");
            enter("#view", "berlin/@all");
            browser.awaitText("#rows", "1 row");
            browser.click("#rows button");
            browser.awaitText("#rows", "anna");
            browser.awaitText("#view", "berlin: Timers");
            screenshots("group-data");
        }
    }
}
