package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.RatisNodeTest.CounterState;
import dev.huck.harness.Await;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class RatisReadinessTest {
    @TempDir
    Path folder;

    @Test
    void restartedNodeIsNotReadyUntilItHasCaughtUp() throws Exception {
        Options first = RatisTestNodes.options(folder.resolve("a")).build();
        Options second = RatisTestNodes.options(folder.resolve("b"))
                .join(first.address())
                .build();
        long written;
        try (Node leader = Node.open(first, CounterState::machine);
                Node follower = Node.open(second, CounterState::machine);
                Client client = follower.client()) {
            Await.until("two voters", () -> RatisTestNodes.voters(leader) == 2 && RatisTestNodes.voters(follower) == 2);
            assertEquals(1, RatisTestNodes.sendCommand(leader, "add"));
            written = leader.status().appliedIndex();
            Await.until("the follower to be ready", () -> follower.health().isReady());
            client.send("raft", "snapshot", "now").toCompletableFuture().join().orThrow();
            assertTrue(follower.status().snapshotIndex() >= written);
        }
        try (Node alone = Node.open(second, CounterState::machine)) {
            assertFalse(alone.health().without(Health.LEADER).isReady());
            try (Node other = Node.open(first, CounterState::machine)) {
                Await.until(
                        "both nodes to be ready",
                        () -> alone.health().isReady() && other.health().isReady());
                assertTrue(alone.status().appliedIndex() >= written);
            }
        }
    }
}
