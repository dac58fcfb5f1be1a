package dev.huck.system.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.service.http.page.HeadlessBrowser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Uses the status page of the clone in a real browser. Saves screenshots in {@code target/page}. */
@Tag("long")
class ClonePageIT {
    @TempDir
    Path folder;

    private HeadlessBrowser browser;

    @BeforeEach
    void startBrowser() {
        assumeTrue(HeadlessBrowser.isInstalled(), "chromium or chromedriver is not installed");
        browser = new HeadlessBrowser();
    }

    @AfterEach
    void stopBrowser() {
        try (HeadlessBrowser open = browser) {
            assertEquals(List.of(), open == null ? List.of() : open.consoleErrors());
        }
    }

    private static void fill(NodeProcess node, String prefix, int count) throws IOException {
        try (RespTestClient client = new RespTestClient(node.port())) {
            client.pipelineWithRetry(IntStream.range(0, count)
                    .mapToObj(i -> new Object[] {"set", prefix + i, "value " + i})
                    .toList());
        }
    }

    private void openKey(String name) {
        browser.submit("#filter", name);
        browser.choose("#rows button", name);
    }

    @ParameterizedTest
    @EnumSource(names = {"ONE_GROUP", "SHARDS"})
    void firstPageOfASearchHasWhatItFinds(Layout layout) throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(
                        folder, layout.options().toArray(String[]::new))
                .grow(1)) {
            layout.awaitGroups(cluster);
            NodeProcess node = cluster.awaitLeader();
            fill(node, "page:/items?id=", 10_000);
            fill(node, "user:", 3);
            fill(node, "zed:", 2);
            browser.open("http://" + node.address() + "/#data");
            browser.awaitText("#view", "Database 0 (10,005 keys)");
            browser.awaitText("#paging", "Page 1");
            browser.saveScreenshots("clone-keys");
            browser.submit("#filter", "page:/items?id=9999");
            browser.awaitText("#rows", "value 9999");
            browser.submit("#filter", "user:*");
            browser.awaitText("#rows tbody tr:nth-child(3):last-child", "user:");
            node.result("set", "user:new", "live").orThrow();
            browser.awaitText("#rows", "user:new");
            browser.submit("#filter", "*=777?");
            browser.awaitText("#rows tbody tr:nth-child(10):last-child", "id=777");
            browser.submit("#filter", "*nothing*");
            browser.awaitText("#note", "Nothing was found for “*nothing*”.");

            node.result("acl", "setuser", "zed", "on", ">secret", "~zed:*", "+@read", "+info")
                    .orThrow();
            node.result("acl", "setuser", "default", "-info").orThrow();
            browser.logIn("zed", "secret");
            browser.awaitText("#note", "Nothing was found");
            browser.submit("#filter", "");
            browser.awaitText("#rows tbody tr:nth-child(2):last-child", "zed:");
            assertEquals("", browser.text("#paging"));
        }
    }

    @Test
    void eachTypeOfKeyOpensWithItsWholeValues() throws Exception {
        try (ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(folder).grow(1)) {
            NodeProcess node = cluster.awaitLeader();
            String job = "{\"class\":\"MailJob\",\"args\":[" + "\"an argument\",".repeat(30) + "\"last\"]}";
            String longName = "hash:" + "n".repeat(2_500) + "!";
            node.result("rpush", "jobs", job, job.repeat(4) + "end of the job").orThrow();
            node.result("hset", "cart", "apples", 3, "coupon", "<b>HALF</b>").orThrow();
            node.result("hset", longName, "found", "inside").orThrow();
            node.result("hexpire", "cart", 900, "fields", 1, "coupon").orThrow();
            node.result("expire", "cart", 2_591_993).orThrow();
            node.result("zadd", "scores", 1.5, "ann", 7, "bo").orThrow();
            node.result("sadd", "tags", "red", "green").orThrow();
            node.result("set", "text", "a line\n".repeat(2_000)).orThrow();
            List<Object> entry = new ArrayList<>(List.of("xadd", "events", "1-1"));
            IntStream.rangeClosed(1, 30).forEach(i -> entry.addAll(List.of("field " + i, "value  " + i)));
            node.result(entry.toArray()).orThrow();

            browser.open("http://" + node.address() + "/#data");
            browser.awaitText("#rows", "n! (2,506 bytes)");
            browser.saveScreenshots("clone-types");
            browser.choose("#rows button", "hash:");
            browser.awaitText("#rows", "inside");
            openKey("jobs");
            browser.awaitText("#rows", job);
            browser.saveScreenshots("clone-list");
            browser.choose("#rows button", "Show all");
            browser.awaitText("#rows", "end of the job");
            browser.saveScreenshots("clone-element");
            openKey("cart");
            browser.awaitText("#note", "A hash with 2 fields. It expires in 29 days 23 h.");
            browser.awaitText("#rows", "14 min");
            browser.saveScreenshots("clone-hash");
            node.result("del", "cart").orThrow();
            browser.awaitText("#unread", "the key no longer exists");
            openKey("events");
            browser.awaitText("#rows", "\"field 1\": \"value  1\"");
            browser.saveScreenshots("clone-stream");
            browser.choose("#rows button", "1-1");
            browser.awaitText("#rows", "field 30");
            browser.saveScreenshots("clone-entry");
            openKey("scores");
            browser.awaitText("#note", "A sorted set with 2 members.");
            openKey("tags");
            browser.awaitText("#rows", "green");
            openKey("text");
            browser.awaitText("#note", "Bytes 1 to 8,192 of 14,000.");
            browser.saveScreenshots("clone-string");
        }
    }

    @Test
    void standbyShowsItsLagAndTheKeysOfItsSource() throws Exception {
        try (ClusterProcesses source = ClusterProcesses.withStableLeader(folder.resolve("source"))
                        .grow(1);
                ClusterProcesses standby = ClusterProcesses.withStableLeader(folder.resolve("standby"))
                        .grow(1)) {
            NodeProcess from = source.awaitLeader();
            NodeProcess to = standby.awaitLeader();
            from.result("set", "first", "copied").orThrow();
            try (BackgroundProgram follow = new BackgroundProgram(
                    folder, BackgroundProgram.CLONE, "follow", from.address(), "--to", to.address())) {
                browser.open("http://" + to.address() + "/");
                browser.awaitText("#standby", "behind its source");
                assertFalse(browser.text("#standby").contains("Check that"), follow.output());
                browser.saveScreenshots("clone-standby");
                browser.choose("#tabs a", "Data");
                browser.awaitText("#rows", "copied");
                from.result("set", "second", "followed").orThrow();
                browser.awaitText("#rows", "followed");
            }
        }
    }
}
