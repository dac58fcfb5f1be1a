package dev.huck.coordination.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.coordination.Coordinator;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs, on a real cluster, the one {@linkplain LockFailureScenariosTest scenario} that depends on the engine's clock. */
@Tag("ci")
class LockClusterTest {
    private final AtomicInteger nodes = new AtomicInteger();
    private final AtomicLongArray secondsBehind = new AtomicLongArray(3);

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, Coordinator::new).options(each -> {
        int node = nodes.getAndIncrement();
        each.clock(() -> Instant.now().minusSeconds(secondsBehind.get(node)));
    });

    @Test
    void lockOfDeadOwnerExpiresAlthoughNextLeadersClockIsAnHourBehind() {
        int leader = cluster.leader();
        for (int node = 0; node < 3; node++) {
            secondsBehind.set(node, node == leader ? 0 : 3_600);
        }
        assertEquals(1, cluster.send("LOCK", "ACQUIRE", "/job", "TTL", 5).asLong());
        cluster.kill(leader);
        assertEquals(2, cluster.send("LOCK", "ACQUIRE", "/job").asLong());
    }
}
