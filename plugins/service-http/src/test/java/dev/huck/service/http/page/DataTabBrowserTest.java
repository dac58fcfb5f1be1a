package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the tab Data in a real browser, with a program's own {@code DataBrowser}. */
class DataTabBrowserTest {
    @Test
    @Tag("ci")
    void viewIsLiveOrSaysHowOldItIs() throws IOException {
        try (BrowserAndCluster test = new BrowserAndCluster(1, "orders")) {
            HeadlessBrowser browser = test.browser;
            test.openAndLogIn(test.url(0) + "#data");
            browser.awaitText("#rows", "is 0"); // The first view is refused.
            browser.awaitText("#age", "Live");
            assertEquals("", browser.text("#narrow"));
            browser.evaluate("document.querySelector('#rows .whole').focus()");
            test.cluster.send("add");
            browser.awaitText("#rows", "is 1");
            assertEquals("Show all", browser.evaluate("document.activeElement.textContent"));

            browser.choose("#pause", "Pause");
            test.cluster.send("add");
            browser.awaitText("#age", "As of");
            browser.choose("#pause", "Read again");
            browser.awaitText("#rows", "is 2");

            test.cluster.kill(0);
            browser.awaitText("#unread", "is not responding");
            browser.awaitText("#age", "s ago");
            browser.awaitText("#rows", "is 2");
            browser.saveScreenshots("data-outdated");
            browser.click("#leave");
            browser.awaitText("#login", "Password");
            assertEquals("", browser.evaluate("document.querySelector('#rows').textContent + location.hash"));
            assertEquals("0", browser.evaluate("sessionStorage.length"));
        }
    }

    @Test
    @Tag("ci")
    void addressKeepsThePlaceButNotTheLogin() {
        try (BrowserAndCluster test = new BrowserAndCluster(1, "shop")) {
            HeadlessBrowser browser = test.browser;
            test.openAndLogIn(test.url(0) + "#data");
            browser.awaitText("#rows", "on page 1");
            browser.submit("#filter", "a&b#c");
            browser.awaitText("#rows", "a&b#c on page 1");
            browser.choose("#next", "Next");
            browser.awaitText("#rows", "on page 2");
            browser.choose("#rows button", TestDataBrowser.MARKUP);
            browser.awaitText("#rows", "content of");
            browser.click("#find");
            browser.reload();
            browser.awaitText("#rows", "content of");
            assertEquals("a&b#c", browser.evaluate("document.querySelector('#filter').value"));
            String address = browser.evaluate("location.href");
            assertFalse(address.contains("default") || address.contains("long") || address.contains("Basic"), address);

            browser.back();
            browser.awaitText("#rows", "a&b#c on page 2");
            browser.choose("#tabs a", "Cluster");
            browser.awaitText("#headline", "Node 1 is the leader");
            browser.choose("#tabs a", "Data");
            browser.awaitText("#rows", "a&b#c on page 2");
            browser.choose("#previous", "First page");
            browser.awaitText("#rows", "a&b#c on page 1");
        }
    }

    @Test
    @Tag("long")
    void searchShowsItsProgressAndEndsWithOnePage() throws IOException {
        OrdersDataBrowser.mayFinish = new CompletableFuture<>();
        try (BrowserAndCluster test = new BrowserAndCluster(1, "orders")) {
            HeadlessBrowser browser = test.browser;
            test.openAndLogIn(test.url(0) + "#data?view=search");
            browser.awaitText("#age", "Searching: 300 of 400 examined");
            browser.awaitText("#rows", "early");
            browser.saveScreenshots("data-searching");
            browser.choose("#pause", "Stop");
            browser.awaitText("#age", "The search is incomplete.");
            OrdersDataBrowser.mayFinish.complete(true);
            browser.choose("#pause", "Read again");
            browser.awaitText("#rows tbody tr + tr", "late");
            assertEquals("", browser.text("#paging"));

            browser.submit("#filter", "é".repeat(5_000)); // No URL has room for this text.
            browser.awaitText("#rows", "5000 characters");
        }
    }

    @Test
    @Tag("long")
    void valueThatIsCutOpensWholeAndARefusedViewSaysWhy() throws IOException {
        try (BrowserAndCluster test = new BrowserAndCluster(1, "orders");
                PathPrefixProxy proxy =
                        new PathPrefixProxy("/huck/", test.cluster.node(0).address())) {
            HeadlessBrowser browser = test.browser;
            test.openAndLogIn(proxy.url() + "#data?view=count");
            browser.choose("#rows button", "Show all");
            browser.awaitText("#note", "Bytes 1 to 8,191 of 10,010.");
            String first = browser.text("#rows td");
            browser.choose("#next", "Next");
            browser.awaitText("#rows", "the end");
            assertEquals(OrdersDataBrowser.LONG_TEXT, first + browser.text("#rows td"));
            browser.click("#back");
            browser.awaitText("#rows", "is 0");

            browser.choose("#view option", "Secrets");
            browser.awaitText("#unread", "the secrets need a right of their own");
            assertEquals("", browser.text("#rows"));
        }
    }

    @Test
    @Tag("long")
    void tabWarnsWhileTheClusterHasNoLeader() throws IOException {
        try (BrowserAndCluster test = new BrowserAndCluster(3, "orders")) {
            int leader = test.cluster.leader();
            test.openAndLogIn(test.url((leader + 1) % 3) + "#data");
            test.browser.awaitText("#rows", "is 0");
            test.cluster.kill(leader);
            test.cluster.kill((leader + 2) % 3);
            test.browser.awaitText("#notice", "No leader. Only 1 of 3 voters");
            test.browser.awaitText("#age", "As of");
            test.browser.saveScreenshots("data-no-leader");
            test.browser.choose("#tabs a", "Cluster");
            test.browser.awaitText("#problems", "The cluster is unavailable. Bring back node ");
        }
    }

    @Test
    @Tag("long")
    void addressOfATabThatTheProgramLacksSaysSo() {
        try (BrowserAndCluster test = new BrowserAndCluster(1, "plain")) {
            test.openAndLogIn(test.url(0) + "#nothing");
            test.browser.awaitText("#no-tab", "This program has no tab “nothing”.");
            assertTrue(test.browser.text("#headline").endsWith("is the leader"));
        }
    }
}
