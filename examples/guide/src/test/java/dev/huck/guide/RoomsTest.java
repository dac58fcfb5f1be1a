package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
class RoomsTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, Rooms::new);

    @Test
    void blockedClientEntersWhenRoomBecomesFree() {
        try (Client client = cluster.node(cluster.leader()).client();
                Client other = cluster.node(cluster.leader()).client()) {
            long began = System.nanoTime();
            assertEquals(
                    "OK",
                    client.send("enter", "blue", 300)
                            .toCompletableFuture()
                            .join()
                            .asString());
            CompletableFuture<Result> waiting =
                    other.send("enter", "blue", 60_000).toCompletableFuture();
            assertEquals("OK", waiting.join().asString());
            // Allow slightly less than 300 ms, because the cluster's clock differs from the test's clock.
            assertTrue(Duration.ofNanos(System.nanoTime() - began).toMillis() >= 290, "it has not waited");
            assertEquals(
                    new Result.Bool(false),
                    client.send("free", "blue").toCompletableFuture().join());
        }
    }

    @Test
    void allNodesAdmitTheSameClients() {
        Storm.of(Rooms::new)
                .commands(random -> random.nextInt(4) == 0
                        ? Command.of("free", "room " + random.nextInt(3))
                        : Command.of("enter", "room " + random.nextInt(3), random.nextInt(500)))
                .seeds(Integer.getInteger("huck.storm.seeds", 5))
                .run();
    }
}
