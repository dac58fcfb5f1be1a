package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests the status page of a real cluster in a real browser. Saves screenshots in {@code target/page}. */
@Tag("ci")
class StatusPageBrowserTest {
    private static final String MARKUP = "<img/src=x/onerror=document.title='hit'>";
    private static final Path SCREENSHOTS = Path.of("target", "page");
    private static final int MAX_PAGE_BYTES = 160 << 10;
    private static final String FITS_THE_SCREEN =
            "document.documentElement.scrollWidth <= document.documentElement.clientWidth";

    private int nodeCount;
    private String password = "";

    /** The browser can starve the nodes of CPU time, so the timeout is long unless a test needs an election. */
    private Duration electionTimeout = Duration.ofSeconds(20);

    private TestCluster cluster = TestCluster.of(3, NoOpMachine::new).options(each -> {
        each.programName("shop").programVersion("1.2.3");
        each.backend("memory").id(nodeCount++ == 2 ? MARKUP : "node" + nodeCount);
        each.electionTimeoutMin(electionTimeout).electionTimeoutMax(electionTimeout.multipliedBy(2));
        if (!password.isEmpty()) {
            each.password(password);
        }
    });

    private HeadlessBrowser browser;
    private boolean isRunning;

    /** A state machine that accepts a write command and stores nothing. */
    private static final class NoOpMachine implements Machine {
        private final CommandTable table = CommandTable.builder()
                .write("add", Arity.atLeast(0), (context, command, reply) -> reply.ok())
                .build();

        @Override
        public CommandTable commands() {
            return table;
        }

        @Override
        public void command(Applier applier, Command command) {
            table.dispatch(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    @BeforeAll
    static void findBrowser() {
        assumeTrue(HeadlessBrowser.isInstalled(), "chromium or chromedriver is not installed");
    }

    private void start() throws IOException {
        cluster.start();
        isRunning = true;
        browser = new HeadlessBrowser();
    }

    @AfterEach
    void stop() {
        if (browser != null) {
            browser.close();
        }
        stopCluster();
    }

    /** Kills the nodes, because a leader that is closed gracefully may wait an election timeout for a successor. */
    private void stopCluster() {
        for (int number = 0; isRunning && number < nodeCount; number++) {
            cluster.kill(number);
        }
        isRunning = false;
        cluster.close();
    }

    private String address(int number) {
        return cluster.node(number).address();
    }

    private String id(int number) {
        return cluster.node(number).status().id();
    }

    private void open(int number) {
        browser.open("http://" + address(number) + "/");
    }

    @Test
    void groupsAppearWithTheirReplicasAndDisappearWithTheLastOne() throws IOException {
        start();
        browser.emulateScreen(360, 1500, false);
        open(0);
        browser.awaitText("#members", "this node");
        assertEquals("", browser.text("#groups"));
        cluster.createGroup("orders", "default", 1);
        browser.awaitText("#replicas tbody tr + tr td:nth-child(2)", "ready");
        browser.awaitText("#replicas thead", "leads 1 of 2");
        browser.awaitText("#problems", "One failure would stop orders.");
        // The page's own node has no replica, so the size has come from another member.
        browser.awaitText("#replicas thead", "On disk");
        assertEquals("true", browser.evaluate(FITS_THE_SCREEN));
        cluster.node(0).groups().drop("orders").toCompletableFuture().join();
        HeadlessBrowser.await("no table", () -> browser.text("#groups").isEmpty());
        assertEquals(List.of(), browser.consoleErrors());
    }

    @Test
    void holdOfTheVersionIsShownUntilItIsRaised() throws IOException {
        cluster = TestCluster.of(1, NoOpMachine::new)
                .options(each -> each.id("n" + ++nodeCount).holdVersion(true));
        start();
        open(0);
        browser.awaitText("#versions", "Version 1 of the commands is in use, and held by n1.");
        cluster.node(0).raiseVersion().toCompletableFuture().join();
        HeadlessBrowser.await("no hold", () -> browser.text("#versions").isEmpty());
        assertEquals(List.of(), browser.consoleErrors());
    }

    /** Nodes n1 and n4 are in zone a, n2 and n5 in zone b, and n3 and n6 in zone c. */
    private void startInZones(Path backups) throws IOException {
        cluster = TestCluster.of(6, NoOpMachine::new).options(each -> {
            each.zone(List.of("a", "b", "c").get(nodeCount % 3)).id("n" + ++nodeCount);
            each.backupDirectory(backups).heartbeat(Duration.ofMillis(200));
            each.electionTimeoutMin(Duration.ofSeconds(2)).electionTimeoutMax(Duration.ofSeconds(3));
        });
        start();
        cluster.createGroup("shard-0", "default", 0, 1, 2);
        cluster.createGroup("shard-1", "default", 3, 4, 5);
        cluster.createGroup("shard-2", "default", 0, 4, 5);
        cluster.createGroup("shard-3", "default", 3, 1, 2);
    }

    @Test
    void pageLeadsWithUnavailableGroupsThenEndangeredOnesThenTheBackup(@TempDir Path backups) throws IOException {
        startInZones(backups);
        browser.emulateScreen(1400, 2350, false);
        open(0);
        browser.awaitText("#headline", "All 5 groups are healthy");
        browser.awaitText("#backup", "The last backup is");
        assertEquals(
                "Zone a,n1,n4,Zone b,n2,n5,Zone c,n3,n6",
                browser.evaluate("[...document.querySelectorAll('#members :is(.zone, .member)')]"
                        + ".map(each => each.textContent)"));
        assertEquals("", browser.text("#members .log") + browser.text(".legend"));
        browser.awaitText("#members", "commands per second");
        browser.awaitText("#members .capacity", "iB free");
        assertEquals("3", browser.evaluate("document.querySelectorAll('#ring .band').length"));
        assertTrue(browser.evaluate("document.querySelector('#ring .node').textContent")
                .matches("term\\d+n1zone a"));
        browser.awaitText("#replicas thead", "On disk");

        cluster.node(0)
                .groups()
                .place("shard-1", List.of("n1", "n5", "n6"))
                .toCompletableFuture()
                .join();
        browser.awaitText("#events", "Moved shard-1 from n4, n5, n6 to n1, n5, n6");

        cluster.kill(2);
        cluster.kill(5);
        browser.awaitText("#detail", "n3 and n6 are not responding, so zone c is down");
        browser.awaitText("#headline", "5 of 5 groups are endangered");
        browser.awaitText("#problems", "shard-0, shard-1, shard-2 and shard-3. Bring back n3 and n6.");
        browser.awaitText("#events", "Zone c is down: n3, n6");
        browser.saveScreenshot(SCREENSHOTS.resolve("zone-dead.png"));
        assertEquals(
                browser.evaluate("getComputedStyle(document.querySelector('#members .role.silent')).color"),
                browser.evaluate("getComputedStyle(document.querySelector('#replicas .down span')).backgroundColor"));
        assertEveryColumnCanBeSeen();

        cluster.restart(5);
        browser.awaitText("#events", "Zone c is responding again");
        browser.awaitText("#replicas tbody tr:nth-child(3) td", "ready");
        browser.awaitText("#replicas tbody tr:nth-child(4) td", "ready");
        cluster.kill(1);
        browser.awaitText("#headline", "2 of 5 groups are unavailable");
        browser.awaitText("#problems li", "Unavailable: shard-0 and shard-3. Bring back n2 and n3.");
        browser.awaitText("#problems li + li", "the default group");
        browser.awaitText("#replicas tbody tr:nth-child(2)", "unavailable");
        browser.awaitText("#events", "Unavailable: shard-");
        browser.saveScreenshot(SCREENSHOTS.resolve("shard-dead.png"));

        browser.click("#more");
        browser.awaitText("#events", "The members are now");
        String events = browser.text("#events");
        assertFalse(events.contains("127.0.0.1"), events);
        assertEquals(1, events.lines().filter("n3 is not responding"::equals).count(), events);
        assertTrue(events.contains("n6 is responding again"), events);
        List<String> memberships =
                events.lines().filter(line -> line.contains("The members are")).toList();
        assertEquals(memberships.stream().distinct().toList(), memberships);
        browser.emulateScreen(360, 2000, true);
        browser.saveScreenshot(SCREENSHOTS.resolve("shard-dead-dark-360.png"));
        assertEquals("true", browser.evaluate(FITS_THE_SCREEN));
        assertEquals(
                "1",
                browser.evaluate("new Set([...document.querySelectorAll('#events time')]"
                        + ".map(each => each.offsetWidth)).size"));
        assertEquals(List.of(), browser.consoleErrors());
    }

    /** Adds the clone's figures, which make the table of groups wider, and then six more nodes. */
    private void assertEveryColumnCanBeSeen() throws IOException {
        String figures = """
                for (const member of state.members) {
                  Object.assign(member, { 'group.shard-0.keys': 123456789, 'group.shard-0.data_bytes': 1e12 });
                }
                """;
        browser.rewriteStatus(figures);
        browser.awaitText("#replicas", "123,456,789");
        String box = "document.querySelector('#groups .scroll')";
        assertEquals("true", browser.evaluate(box + ".scrollWidth <= " + box + ".clientWidth"));

        browser.rewriteStatus(figures + """
                const twin = (each) => ({ ...each, id: `${each.id}.huck.production.svc.example`, address: `${each.address}0` });
                state.members.push(...state.members.map(twin));
                state.health.nodes.push(...state.health.nodes.map(twin));
                """);
        browser.awaitText("#replicas thead", "n6.huck");
        for (int width : new int[] {360, 800, 1200, 1400}) {
            browser.emulateScreen(width, 2350, false);
            browser.evaluate(box + ".scrollLeft = 1e6");
            assertEquals("true", browser.evaluate(FITS_THE_SCREEN), width + " px");
            for (String column : List.of("first-child", "last-child")) {
                String cell = "document.querySelector('#replicas tbody tr > :" + column + "').getBoundingClientRect()";
                assertEquals("true", browser.evaluate(cell + ".left >= 0 && " + cell + ".right <= innerWidth"));
            }
        }
        browser.saveScreenshot(SCREENSHOTS.resolve("twelve-nodes.png"));
        browser.rewriteStatus("");
    }

    @Test
    void problemOfAnUnknownKindIsAWarningAndAnEarlierReleaseIsNone() throws IOException {
        start();
        open(0);
        browser.awaitText("#members .version", "1.2.3");
        browser.rewriteStatus("state.health.problems = [{ kind: 'new_kind', node: 'node1', text: \"" + MARKUP + "\" }];"
                + "state.health.nodes.forEach((node) => (node.version = \"v" + MARKUP + "\"));");
        browser.awaitText("#headline.risk", "The cluster has 1 problem");
        assertEquals(MARKUP, browser.text("#problems .risk"));
        browser.awaitText("#members", "new kind");
        browser.awaitText("#members .version", "v" + MARKUP);
        assertEquals("0", browser.evaluate("document.querySelectorAll('main img').length"));

        browser.rewriteStatus("""
                const nodes = state.health.nodes.map(({ id, zone, up }) => ({ id, zone, up }));
                state.health = { nodes, groups: state.health.groups };
                """);
        browser.awaitText("#headline", "is the leader");
        browser.awaitText("#members .version", "not reported");
        assertEquals("–", browser.text("#members .capacity"));
        assertEquals("", browser.text("#problems") + browser.text("#notice"));
        assertEquals(List.of(), browser.consoleErrors());
    }

    @Test
    void failingBackupsAreAWarningAndAnEventLongBeforeOneIsOverdue(@TempDir Path folder) throws IOException {
        Path backups = folder.resolve("backups");
        cluster = TestCluster.of(1, NoOpMachine::new)
                .options(each -> each.id("n" + ++nodeCount).backupDirectory(backups));
        start();
        cluster.send("add");
        open(0);
        browser.awaitText("#backup", "The last backup is");
        Files.move(backups, folder.resolve("gone"));
        Files.createFile(backups);
        cluster.send("add");
        browser.awaitText("#headline.risk", "The cluster has 1 problem");
        browser.awaitText("#problems .risk:last-child", "backup");
        browser.awaitText("#members .warned", "backups");
        browser.awaitText("#events .bad", "backup");
    }

    private void chooseCharts(String address) {
        browser.evaluate("Object.assign(document.querySelector('#charted'), { value: '" + address + "' })"
                + ".dispatchEvent(new Event('change'))");
    }

    @Test
    void pageFitsEveryScreenAndItsSizeBudgetAndLoadsNothingExternal() throws IOException {
        start();
        for (int i = 0; i < 300; i++) {
            cluster.send("add", i);
        }
        browser.emulateScreen(1200, 1100, false);
        open(cluster.leader());
        browser.awaitText("#headline", id(cluster.leader()) + " is the leader");
        browser.awaitText("#detail", "all 3 members are responding");
        browser.awaitText("#members", "this node");
        browser.awaitText("header", "shop");
        browser.awaitText("#version", "1.2.3 on Huck");
        browser.awaitText("#charts figure:nth-child(3) b", "iB");
        browser.awaitText("#backup", "No backups are scheduled");
        assertEquals("", browser.text("#problems"));
        assertEquals("3", browser.evaluate("document.querySelectorAll('#members tbody tr').length"));
        for (boolean isDark : new boolean[] {false, true}) {
            for (int width : new int[] {1200, 360}) {
                browser.emulateScreen(width, width == 360 ? 1500 : 1100, isDark);
                browser.saveScreenshot(SCREENSHOTS.resolve((isDark ? "dark-" : "light-") + width + ".png"));
                assertEquals("true", browser.evaluate(FITS_THE_SCREEN));
            }
        }
        String files = "[...performance.getEntries()].filter(each => each.name.startsWith('http'))";
        assertEquals("true", browser.evaluate(files + ".every(each => each.name.startsWith(location.origin))"));
        int size = Integer.parseInt(browser.evaluate(files + ".filter(each => each.initiatorType !== 'fetch')"
                + ".reduce((sum, each) => sum + each.decodedBodySize, 0)"));
        assertTrue(size > 10_000 && size < MAX_PAGE_BYTES, "the page has " + size + " bytes");
        assertEquals(List.of(), browser.consoleErrors());
    }

    @Test
    void userSuppliedMarkupIsShownAsPlainText() throws IOException {
        start();
        open((cluster.leader() + 1) % 3);
        browser.awaitText("#members", MARKUP);
        browser.awaitText("#add", "Add");
        browser.click("#add");
        browser.evaluate("document.querySelector('#address').value = \"no" + MARKUP + "\"");
        browser.click("#choices button");
        browser.awaitText("#outcome", "Not done: ERR invalid address 'no" + MARKUP);
        assertEquals("0", browser.evaluate("document.querySelectorAll('main img, dialog img').length"));
        assertTrue(browser.evaluate("document.title").endsWith("Huck"));
        assertEquals(List.of(), browser.consoleErrors());
    }

    @Test
    void dataIsShownAsTextPageByPageAndForgottenAtLogout() throws IOException {
        password = "a long one";
        start();
        browser.open("http://" + address(cluster.leader()) + "/#data");
        browser.awaitText("#login", "Password");
        browser.logIn("default", password);
        browser.awaitText("#rows", TestDataBrowser.MARKUP + " on page 1");
        browser.click("#next");
        browser.awaitText("#rows", "on page 2");
        browser.click("#rows button");
        browser.awaitText("#rows", "content of " + TestDataBrowser.MARKUP);
        assertEquals("0", browser.evaluate("document.querySelectorAll('main img').length"));
        browser.click("#back");
        browser.awaitText("#rows", "on page 2");
        browser.click("#rows tr + tr button");
        browser.awaitText("#rows", "/sub on page 1");
        assertEquals("/sub", browser.evaluate("document.querySelector('#filter').value"));

        browser.click("#leave");
        browser.awaitText("#login", "Password");
        assertEquals("", browser.evaluate("document.querySelector('#rows').textContent"));
        assertEquals(List.of(), browser.consoleErrors());
    }

    @Test
    void pageFailsOverToOtherMembersAndReportsWhenNoneResponds() throws IOException {
        electionTimeout = Duration.ofSeconds(1);
        start();
        browser.emulateScreen(1200, 1100, false);
        int first = cluster.leader();
        open(first);
        browser.awaitText("#detail", "all 3 members are responding");
        chooseCharts(address((first + 1) % 3));
        browser.awaitText("#measured", "of " + id((first + 1) % 3));
        browser.awaitText("#charts", "Throughput");
        String gone = address(first);
        cluster.kill(first);
        browser.awaitText("#notice", gone + " is not responding");
        HeadlessBrowser.await(
                "the next leader's name",
                () -> browser.text("#detail").contains(id(cluster.leader()) + " is the leader"));
        browser.awaitText("#headline", "The cluster is endangered");
        browser.awaitText("#detail", "not responding");
        browser.awaitText("#members", "is not responding");
        browser.awaitText("#problems", "One more failure would stop the cluster. Bring back " + id(first));
        browser.awaitText("#events", id(first) + " is not responding");

        cluster.killLeader();
        browser.awaitText("#headline", "No leader");
        browser.awaitText("#members", "candidate");
        browser.saveScreenshot(SCREENSHOTS.resolve("election-light-1200.png"));
        browser.emulateScreen(360, 1500, true);
        browser.saveScreenshot(SCREENSHOTS.resolve("election-dark-360.png"));

        stopCluster();
        browser.awaitText("#notice", "No member is responding");
        browser.saveScreenshot(SCREENSHOTS.resolve("gone.png"));
    }

    @Test
    void pageWorksBelowAPathPrefixOfAProxyThatReplacesTheHost() throws IOException {
        start();
        try (PathPrefixProxy proxy = new PathPrefixProxy("/huck/", address(cluster.leader()))) {
            browser.open(proxy.url());
            browser.awaitText("#detail", "all 3 members are responding");
            // The other members refuse the proxy's origin.
            String other = address((cluster.leader() + 1) % 3);
            chooseCharts(other);
            browser.awaitText("#uncharted a", "open the page of");
            assertEquals("http://" + other + "/", browser.evaluate("document.querySelector('#uncharted a').href"));
            browser.awaitText("#add", "Add");
            browser.click("#add");
            browser.evaluate("document.querySelector('#address').value = 'no address'");
            browser.click("#choices button");
            browser.awaitText("#outcome", "Not done: ERR invalid address");
        }
    }

    @Test
    void readOnlyUserCanLogInAndSeesNoAdminControls() throws IOException {
        password = "a long one";
        electionTimeout = Duration.ofSeconds(1);
        start();
        cluster.send("acl", "setuser", "watcher", "on", ">another", "+info");
        int first = cluster.leader();
        open(first);
        browser.awaitText("#login", "Password");
        assertEquals("", browser.text("#cluster"));
        browser.saveScreenshot(SCREENSHOTS.resolve("login.png"));
        browser.logIn("watcher", "wrong");
        browser.awaitText("#refused", "Login refused");
        browser.logIn("watcher", "another");
        browser.awaitText("#detail", "all 3 members are responding");
        assertEquals("", browser.text("#add") + browser.text("#members button"));

        String gone = address(first);
        cluster.kill(first);
        browser.awaitText("#notice", gone + " is not responding");
        browser.awaitText("#detail", "is the leader");
        browser.click("#leave");
        browser.awaitText("#login", "Password");
    }

    @Test
    void leadershipCanBeTransferredByKeyboardOnAFollowersPage() throws IOException {
        start();
        int first = cluster.leader();
        open((first + 2) % 3);
        String other = id((first + 1) % 3);
        browser.awaitText("#members", "Manage");
        HeadlessBrowser.await("the button of " + other, () -> {
            browser.press(Keys.TAB);
            return browser.evaluate("document.activeElement.getAttribute('aria-label')")
                    .equals("Manage " + other);
        });
        browser.press(Keys.ENTER);
        browser.awaitText("#choices", "Transfer leadership");
        browser.saveScreenshot(SCREENSHOTS.resolve("change.png"));
        HeadlessBrowser.await("the button", () -> {
            browser.press(Keys.TAB);
            return browser.evaluate("document.activeElement.innerText").equals("Transfer leadership");
        });
        browser.press(Keys.ENTER);
        browser.awaitText("#outcome", "Done");
        browser.press(Keys.ESCAPE);
        HeadlessBrowser.await(
                "the dialog to close",
                () -> browser.evaluate("document.querySelector('#change').open").equals("false"));
        HeadlessBrowser.await(
                "the focus to return",
                () -> browser.evaluate("document.activeElement.getAttribute('aria-label')")
                        .equals("Manage " + other));
        browser.awaitText("#headline", other + " is the leader");
    }
}
