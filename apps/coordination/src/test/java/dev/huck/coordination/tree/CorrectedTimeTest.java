package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.huck.coordination.Coordinator;
import dev.huck.harness.Await;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class CorrectedTimeTest {
    private final AtomicInteger nodes = new AtomicInteger();
    private volatile Duration outage = Duration.ZERO;

    @Test
    void ttlThatIsSetBesideAStoppedClockMovesWithTheCorrection() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, Coordinator::new)
                .options(options -> {
                    boolean stops = nodes.getAndIncrement() == 0;
                    options.clock(() -> Instant.now().plus(stops ? Duration.ZERO : outage));
                })
                .start()) {
            List.of(0, 1, 2).forEach(cluster::kill);
            outage = Duration.ofDays(2);
            List.of(0, 1).forEach(cluster::restart);
            assertEquals(
                    Result.Array.class,
                    cluster.send("KEY", "PUT", "/session", "alice", "TTL", 3_600)
                            .getClass());
            cluster.restart(2);

            long corrected = Instant.now().plus(outage).getEpochSecond();
            Await.until(
                    "the time is corrected",
                    () -> Long.parseLong(((Result.Array) cluster.send("TIME"))
                                    .elements()
                                    .get(0)
                                    .asString())
                            >= corrected);
            cluster.send("KEY", "PUT", "/later", "write");
            assertNotEquals(new Result.Nil(), cluster.send("KEY", "GET", "/session"));
        }
    }
}
