package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a node does not claim to be up to date unless a leader has told it how far the cluster is. */
@Tag("ci")
class CutOffNodeTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(2, TicketCounterMachine::machine)
            .options(options -> options.requestTimeout(Duration.ofSeconds(3)));

    private static Result ask(Node node, String name, Object... arguments) {
        try (Client client = node.client()) {
            return client.send(name, arguments).toCompletableFuture().join();
        }
    }

    private boolean isReadyWithoutLeader(int node) {
        return cluster.node(node).health().without(Health.LEADER).isReady();
    }

    @Test
    void restartedNodeIsNotReadyUntilItHasCaughtUpAndStaysReadyWithoutALeader() throws Exception {
        cluster.send("ticket").orThrow();
        long written = cluster.node(cluster.leader()).status().appliedIndex();
        cluster.kill(0);
        cluster.restart(1);
        assertFalse(isReadyWithoutLeader(1));
        assertEquals(
                new Result.Error("NOTREADY cluster: has not caught up with a leader since its start"),
                ask(cluster.node(1), "RAFT", "READY", "NOLEADER"));

        cluster.restart(0);
        Await.until("both nodes to be ready", () -> isReadyWithoutLeader(0) && isReadyWithoutLeader(1));
        assertTrue(cluster.node(1).status().appliedIndex() >= written);

        cluster.kill(0);
        Await.until("the leader to be missed", () -> cluster.node(1).health().hasFailed(Health.LEADER));
        assertTrue(isReadyWithoutLeader(1));
    }

    @Test
    void backupAtAFollowerHasAllWritesAndFailsOnceTheFollowerIsCutOff() {
        cluster.send("ticket").orThrow();
        int leader = cluster.leader();
        long written = cluster.node(leader).status().appliedIndex();
        Node follower = cluster.node(1 - leader);
        Result.Array taken = assertInstanceOf(Result.Array.class, ask(follower, "RAFT", "SNAPSHOT", "NOW"));
        assertTrue(Long.parseLong(taken.elements().get(1).asString().split("-")[1]) >= written);

        cluster.kill(leader);
        Result.Error refusal = assertInstanceOf(Result.Error.class, ask(follower, "RAFT", "SNAPSHOT", "NOW"));
        assertTrue(refusal.message().startsWith("CLUSTERDOWN no leader has confirmed"), refusal.message());
        assertEquals("OK", ask(follower, "SAVE").asString());
    }
}
