package dev.huck.example.tickets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TicketsTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, Tickets::machine);

    @Test
    void noTicketIsHandedOutTwice() {
        long last = 0;
        for (int i = 0; i < 3; i++) {
            long ticket = cluster.send("ticket").asLong();
            assertTrue(ticket > last, ticket + " after " + last);
            last = ticket;
            int killed = cluster.killLeader();
            Result next = cluster.send("ticket");
            assertEquals(last + 1, next.asLong());
            last++;
            cluster.restart(killed);
        }
        assertEquals(last + 1, cluster.send("ticket").asLong());
    }

    @Test
    void testClusterReportsEachNodesLogDirectory() {
        cluster.send("ticket");
        for (int number = 0; number < 3; number++) {
            assertTrue(Files.isDirectory(cluster.directory(number).resolve("log")));
        }
    }

    @Test
    void unstartedTestClusterHasNoDirectory() {
        TestCluster never = TestCluster.of(1, Tickets::machine);
        assertThrows(IllegalStateException.class, () -> never.directory(0));
        never.close();
    }
}
