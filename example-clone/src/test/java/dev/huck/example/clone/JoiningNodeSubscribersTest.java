package dev.huck.example.clone;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a joining node is not treated as removed while it receives configurations that do not list it yet. */
@Tag("ci")
class JoiningNodeSubscribersTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(1, CloneMachine::new).options(options -> options.password("secret"));

    @Test
    void subscriberStaysConnectedWhileItsNodeJoins(@TempDir Path directory) throws IOException {
        // These entries keep the first configuration and the node's own apart, in different messages.
        for (int entry = 0; entry < 16; entry++) {
            cluster.send("SET", "key", new byte[1 << 20]).orThrow();
        }
        Options options = Options.builder()
                .address("127.0.0.1:0")
                .directory(directory)
                .password("secret")
                .join(cluster.node(0).address())
                .build();
        cluster.kill(0);
        try (Node joining = Node.open(options, CloneMachine::new);
                RespTestClient subscriber =
                        new RespTestClient(Integer.parseInt(joining.address().split(":")[1]))) {
            // Only the startup password lets a client in before the node knows the users.
            assertEquals("OK", subscriber.call("AUTH", "secret"));
            assertEquals(List.of("subscribe", "news", 1L), subscriber.call("SUBSCRIBE", "news"));
            cluster.restart(0);
            await().until(() -> cluster.send("PUBLISH", "news", "joined").asLong() == 1);
            assertEquals(List.of("message", "news", "joined"), subscriber.receive());
        }
    }
}
