package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.transport.ProtocolClient;
import dev.huck.raft.testkit.transport.TransportContract;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class SocketTransportTest extends TransportContract {
    @Override
    protected TransportProvider provider() {
        return new SocketTransportProvider();
    }

    @Override
    protected Optional<ProtocolClient> client(String address) throws IOException {
        return Optional.of(new RespClient(address));
    }

    @Test
    void clusterServesAClientThatHasLoggedIn() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, Stock::machine)
                .options(options -> options.transport("socket").password("open").peerSecret("the secret of the nodes"))
                .start()) {
            cluster.send("add", "chair", 2);
            cluster.killLeader();
            try (RespClient client =
                    new RespClient(cluster.node(cluster.leader()).address())) {
                assertEquals(new Result.Error("NOAUTH Authentication required."), client.call("take", "chair", 1));
                assertEquals("OK", client.call("auth", "open").asString());
                assertEquals(1, client.call("take", "chair", 1).asLong());
            }
        }
    }
}
