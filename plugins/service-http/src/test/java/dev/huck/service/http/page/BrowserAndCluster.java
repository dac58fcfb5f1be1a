package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.HttpTestNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A browser, and a cluster of counters with a password, whose nodes have the ids 1, 2 and so on. */
final class BrowserAndCluster implements AutoCloseable {
    static final String PASSWORD = "a long one";

    final TestCluster cluster;
    final HeadlessBrowser browser;
    private final int size;

    BrowserAndCluster(int size, String program) {
        assumeTrue(HeadlessBrowser.isInstalled(), "chromium or chromedriver is not installed");
        this.size = size;
        AtomicInteger ids = new AtomicInteger();
        cluster = TestCluster.of(size, HttpTestNode::counter)
                .options(each -> {
                    each.programName(program).backend("memory").password(PASSWORD);
                    each.id(Integer.toString(ids.incrementAndGet()));
                    each.electionTimeoutMin(Duration.ofSeconds(2)).electionTimeoutMax(Duration.ofSeconds(3));
                })
                .start();
        browser = new HeadlessBrowser();
    }

    String url(int number) {
        return "http://" + cluster.node(number).address() + "/";
    }

    void openAndLogIn(String url) {
        browser.open(url);
        browser.logIn("default", PASSWORD);
    }

    /** Kills the nodes, because a leader that is closed gracefully may wait for a successor. */
    @Override
    public void close() {
        try (cluster;
                browser) {
            assertEquals(List.of(), browser.consoleErrors());
            for (int number = 0; number < size; number++) {
                cluster.kill(number);
            }
        }
    }
}
