package dev.huck.runtime.memory;

import static dev.huck.common.SharedBudget.UNCOUNTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.process.ProcessResources;
import org.junit.jupiter.api.Test;

class ClientMemoryBudgetTest {
    private final ClientMemoryBudget node = new ClientMemoryBudget(1_000);
    private final ClientMemoryBudget replica = node.newView();

    @Test
    void viewSharesTheLimit() {
        assertTrue(node.account(0, UNCOUNTED + 600));
        assertFalse(replica.account(0, UNCOUNTED + 600));
        assertEquals(1_200, node.held());
    }

    @Test
    void closedReplicaHasReleasedTheMemoryOfItsUnansweredCommands() {
        Options options = Options.builder().build();
        ProcessResources home = ProcessResources.of(new NodeTestEnvironment(log -> log), options, null);
        ProcessResources stopping = home.forReplica(new NodeTestEnvironment(log -> log), options, null);
        stopping.budget().account(0, UNCOUNTED + 600);
        assertEquals(600, home.budget().held());

        stopping.stopThreads();
        stopping.close();

        assertEquals(0, home.budget().held());
        home.stopThreads();
    }

    @Test
    void closedViewHasReleasedItsMemoryExactlyOnce() {
        node.account(0, UNCOUNTED + 100);
        replica.account(0, UNCOUNTED + 600);

        replica.closeView();
        assertEquals(100, node.held());

        replica.account(UNCOUNTED + 600, 0);
        replica.closeView();
        node.closeView();
        assertEquals(100, node.held());
    }
}
