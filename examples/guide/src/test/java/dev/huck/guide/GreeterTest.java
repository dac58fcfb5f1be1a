package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
class GreeterTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, () -> new Greeter(1));

    @Test
    void newBehaviourStartsOnceAllNodesSupportIt() {
        cluster.upgrade(0, () -> new Greeter(2));
        assertEquals(1, cluster.send("greet", "HELLO").asLong());
        cluster.upgrade(() -> new Greeter(2));
        assertEquals(3, cluster.send("greet", "HELLO").asLong());
    }
}
