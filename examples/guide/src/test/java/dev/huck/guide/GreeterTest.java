package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GreeterTest {
    private volatile int newest = 1;

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, () -> new Greeter(newest));

    @Test
    void newBehaviourStartsOnceAllNodesSupportIt() throws InterruptedException {
        assertEquals(1, cluster.send("greet", "HELLO").asLong());
        newest = 2;
        for (int node = 0; node < 3; node++) {
            assertEquals(2 + node, cluster.send("greet", "HELLO").asLong());
            cluster.restart(node);
            cluster.node(node).awaitLeader(Duration.ofSeconds(30));
        }
        long count = cluster.send("greet", "hello").asLong();
        long next = cluster.send("greet", "HELLO").asLong();
        while (next == count + 1) { // The nodes agree on the new version in the background.
            count = next;
            next = cluster.send("greet", "HELLO").asLong();
        }
        assertEquals(count + 2, next);
    }
}
