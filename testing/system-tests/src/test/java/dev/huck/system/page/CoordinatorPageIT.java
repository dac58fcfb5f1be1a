package dev.huck.system.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.service.http.page.HeadlessBrowser;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the status page of the coordinator in a real browser. Saves screenshots in {@code target/page}. */
@Tag("long")
class CoordinatorPageIT {
    private ClusterProcesses cluster;
    private NodeProcess node;
    private HeadlessBrowser browser;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        assumeTrue(HeadlessBrowser.isInstalled(), "chromium or chromedriver is not installed");
        cluster = ClusterProcesses.withStableLeader(folder)
                .launcher("coordinator")
                .grow(1);
        node = cluster.awaitLeader();
        browser = new HeadlessBrowser();
    }

    @AfterEach
    void stop() {
        try (HeadlessBrowser open = browser) {
            assertEquals(List.of(), open == null ? List.of() : open.consoleErrors());
        } finally {
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    private void send(String line) {
        node.result((Object[]) line.split(" ")).orThrow();
    }

    private String session(String label) {
        return node.result("session", "open", "ttl", 900, "label", label).asString();
    }

    @Test
    void locksAndTheTreeChangeByThemselves() throws Exception {
        String holder = session("first");
        for (String session : List.of(holder, session("second"), session("third"))) {
            send("lock acquire /jobs/report session " + session + " queue");
        }
        send("blob put /config/colour blue ttl 2591993");
        send("blob put /motto hello");
        send("create queue /mail");
        List.of("front", "middle", "back").forEach(value -> send("queue push /mail " + value));
        browser.open("http://" + node.address() + "/");
        browser.awaitText("#headline", "is the leader");
        browser.saveScreenshots("coordinator-cluster");
        browser.choose("#tabs a", "Data");
        browser.awaitText("#rows", "hello");
        browser.saveScreenshots("coordinator-keys");
        browser.choose("#rows button", "/mail");
        browser.awaitText("#rows", "middle");
        browser.saveScreenshots("coordinator-queue");
        browser.back();
        browser.choose("#rows button", "/config");
        browser.awaitText("#rows", "in 29 days 23 h");
        send("blob put /config/colour green");
        browser.awaitText("#rows", "green");

        browser.choose("#view option", "Locks"); // The directory does not narrow the locks.
        browser.awaitText("#rows tbody tr", "first");
        browser.saveScreenshots("coordinator-locks");
        send("session close " + holder);
        browser.awaitText("#rows tbody tr", "holds\tsecond");
    }

    @Test
    void electionsSemaphoresAndBarriersShowTheirOwnFigures() throws Exception {
        String session = " session " + session("worker");
        send("election campaign /scheduler 10.0.0.1:8080" + session);
        send("semaphore set /exports 3");
        send("semaphore acquire /exports permits 2" + session);
        send("barrier await /start 4" + session + " queue");
        browser.open("http://" + node.address() + "/#data?view=election");
        browser.awaitText("#rows", "10.0.0.1:8080");
        browser.saveScreenshots("coordinator-elections");
        browser.choose("#view option", "Semaphores");
        browser.awaitText("#rows", "2 of 3 (1 free)");
        browser.saveScreenshots("coordinator-semaphores");
        browser.choose("#view option", "Barriers");
        browser.awaitText("#rows", "waits, number 1\t4");
        browser.saveScreenshots("coordinator-barriers");
    }

    @Test
    void usersWithFewRightsStartOnWhatTheyMayRead() throws Exception {
        send("blob put /shop/open yes");
        send("blob put /bank/secret hidden");
        send("lock acquire /shop/till session " + session("clerk"));
        send("create-namespace web");
        try (RespTestClient client = new RespTestClient(node.port())) {
            client.result("enter", "web").orThrow();
            client.result("blob", "put", "/home", "welcome").orThrow();
        }
        send("acl setuser observer on >pw %R~* +@read +@connection -@dangerous +info");
        send("acl setuser shop on >pw ~/shop ~/shop/* +@all -@admin -@dangerous +info");
        send("acl setuser default -info");

        browser.open("http://" + node.address() + "/#data");
        browser.logIn("shop", "pw");
        browser.awaitText("#rows", "/shop/");
        assertFalse(browser.text("#rows").contains("bank"));
        browser.saveScreenshots("coordinator-limited");
        browser.choose("#rows button", "/shop/");
        browser.awaitText("#rows", "yes");
        browser.submit("#filter", "/bank");
        browser.awaitText("#unread", "NOPERM");
        browser.saveScreenshots("coordinator-refused");
        browser.choose("#view option", "Locks");
        browser.awaitText("#rows", "clerk");

        browser.click("#leave");
        browser.logIn("observer", "pw");
        browser.choose("#tabs a", "Data");
        browser.choose("#view option", "web: Keys");
        browser.awaitText("#rows", "welcome");
    }
}
