package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** Tests in a real browser that the status page tells the truth about logins, removed nodes and its own failure. */
class LoginAndActionsBrowserTest {
    @Test
    @Tag("ci")
    void refusedLoginHasItsReason() throws IOException {
        try (BrowserAndCluster test = new BrowserAndCluster(1, "shop")) {
            HeadlessBrowser browser = test.browser;
            test.cluster.send("acl", "setuser", "app", "on", ">right", "~*", "+@read");
            browser.open(test.url(0));
            browser.logIn("app", "wrong");
            browser.awaitText("#refused", "the user name or the password is wrong");
            browser.logIn("app", "right");
            browser.awaitText("#refused", "the password is right, but this page needs the right to run INFO");
            browser.saveScreenshots("login-refused");

            test.cluster.send("acl", "setuser", "app", "+info");
            browser.logIn("app", "right");
            browser.awaitText("#headline", "is the leader");
            test.cluster.send("acl", "setuser", "app", "resetpass", ">changed");
            browser.awaitText("#refused", "the password is wrong");
            assertEquals("", browser.text("#cluster"));
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void removalAsksFirstAndTheRemovedNodeSaysSo(int afterLeader) throws IOException {
        try (BrowserAndCluster test = new BrowserAndCluster(3, "shop")) {
            HeadlessBrowser browser = test.browser;
            int removed = (test.cluster.leader() + afterLeader) % 3;
            String id = test.cluster.node(removed).status().id();
            test.openAndLogIn(test.url(removed));
            browser.choose("[aria-label='Manage " + id + "']", "Manage");
            browser.choose("#choices button", "Remove member");
            browser.awaitText("#confirm", "Remove node " + id + " from the cluster?");
            assertEquals(afterLeader == 0, browser.text("#confirm").contains("It is the leader"));
            browser.saveScreenshots("remove");
            browser.press(Keys.ENTER); // The focus is on Cancel.
            HeadlessBrowser.await("no question", () -> browser.text("#confirm").isEmpty());
            assertEquals("", browser.text("#outcome"));
            assertEquals(3, test.cluster.node(removed).status().members().size());

            browser.choose("#choices button", "Remove member");
            browser.click("#confirm-yes");
            browser.awaitText("#headline", "This node was removed from the cluster");
            browser.awaitText("#notice a", "open the page of node");
            browser.awaitText("#outcome", "Done");
            assertEquals("", browser.text("#choices") + browser.text("#members"));
            browser.press(Keys.ESCAPE);
            browser.saveScreenshots("removed");
        }
    }

    @Test
    @Tag("long")
    void pageAtAnotherAddressClaimsNoOutageWhenItsNodeDies() throws IOException {
        try (BrowserAndCluster test = new BrowserAndCluster(3, "shop")) {
            HeadlessBrowser browser = test.browser;
            int leader = test.cluster.leader();
            test.openAndLogIn(test.url(leader).replace("127.0.0.1", "localhost"));
            browser.awaitText("#headline", "is the leader");
            test.cluster.kill(leader);
            browser.awaitText("#notice", "The other members may be running");
            browser.awaitText("#headline", "The cluster’s state is unknown");
            assertFalse(browser.text("#notice").contains("No member"));
            browser.saveScreenshots("localhost-dead");
            browser.open(browser.evaluate("document.querySelector('#notice a').href"));
            browser.logIn("default", BrowserAndCluster.PASSWORD);
            browser.awaitText("#detail", "is the leader");
            List<String> errors = browser.consoleErrors();
            assertTrue(!errors.isEmpty() && errors.stream().allMatch(each -> each.contains("CORS")), errors::toString);
        }
    }

    @Test
    @Tag("long")
    void pageClaimsNoOutageOfAMemberThatHasJoinedSinceItWasLoaded() throws IOException {
        try (BrowserAndCluster test = new BrowserAndCluster(1, "shop");
                ServerSocket late = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            test.openAndLogIn(test.url(0));
            test.browser.awaitText("#headline", "is the leader");
            test.browser.rewriteStatus(
                    "state.members.push({ id: 'late', address: '127.0.0.1:" + late.getLocalPort() + "' });");
            test.browser.awaitText("#members", "late");
            test.cluster.kill(0);
            test.browser.awaitText("#notice", "open the page of late");
            assertFalse(test.browser.consoleErrors().isEmpty());
            test.browser.open("about:blank");
            test.browser.consoleErrors(); // The page has gone on trying that member.
        }
    }

    @Test
    @Tag("long")
    void ringShowsTheLeaderThatTheHealthNamesAfterTheMemberItself() {
        try (BrowserAndCluster test = new BrowserAndCluster(3, "shop")) {
            HeadlessBrowser browser = test.browser;
            test.openAndLogIn(test.url(0));
            browser.awaitText("#detail", "all 3 members are responding");
            browser.rewriteStatus("if (state.health) state.health.groups[0].leader = '';");
            browser.awaitText("#headline", "No leader");
            assertEquals("0", browser.evaluate("document.querySelectorAll('#ring .leader').length"));
            browser.rewriteStatus("");
            browser.awaitText("#headline", "is the leader");
            assertEquals("3", browser.evaluate("document.querySelectorAll('#ring :is(.halo, .follows)').length"));
        }
    }
}
