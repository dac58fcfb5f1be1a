package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.harness.Await;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a peer secret closes Ratis's port to everyone who lacks that secret. */
@Tag("ci")
class PeerSecretTlsTest {
    private static final String SECRET = "the secret of the nodes";
    private static final String NEW_SECRET = "the next secret of the nodes";

    @Test
    void portAnswersOnlyNodesThatShareASecret(@TempDir Path folder) throws Exception {
        Options options =
                RatisTestNodes.options(folder.resolve("a")).peerSecret(SECRET).build();
        try (Node first = Node.open(options, RatisNodeTest.CounterState::machine)) {
            assertEquals(1, sendCommand(first, "add"));
            assertEquals(1, listGroups(first, Options.builder().peerSecret(SECRET)));
            assertThrows(Exception.class, () -> listGroups(first, Options.builder()));
            assertThrows(
                    Exception.class, () -> listGroups(first, Options.builder().peerSecret(NEW_SECRET)));

            // This client accepts the node's certificate, so only the node can refuse.
            Parameters withoutCertificate = new Parameters();
            GrpcConfigKeys.TLS.setConf(
                    withoutCertificate,
                    GrpcTlsConfig.newBuilder()
                            .setTrustManager(GrpcConfigKeys.TLS
                                    .conf(PeerSecretTls.parameters(options))
                                    .getTrustManager()
                                    .getTrustManager())
                            .build());
            assertThrows(Exception.class, () -> listGroups(first, withoutCertificate));

            Options rotated = RatisTestNodes.options(folder.resolve("b"))
                    .peerSecret(NEW_SECRET)
                    .peerSecretBefore(SECRET)
                    .join(first.address())
                    .build();
            try (Node second = Node.open(rotated, RatisNodeTest.CounterState::machine)) {
                assertEquals(2, sendCommand(second, "add"));
                Await.until("two voters", () -> RatisTestNodes.voters(second) == 2);
            }
        }
    }

    private static int listGroups(Node node, Options.Builder caller) throws IOException {
        return listGroups(node, PeerSecretTls.parameters(caller.build()));
    }

    private static int listGroups(Node node, Parameters parameters) throws IOException {
        RaftPeer peer = RaftPeer.newBuilder()
                .setId("any")
                .setAddress(RatisMemberId.ratisAddress(node.address()))
                .build();
        try (RaftClient client = RaftClient.newBuilder()
                .setRaftGroup(RaftGroup.valueOf(RaftGroupId.randomId(), peer))
                .setProperties(new RaftProperties())
                .setParameters(parameters)
                .setRetryPolicy(RetryPolicies.noRetry())
                .build()) {
            return client.getGroupManagementApi(peer.getId())
                    .list()
                    .getGroupIds()
                    .size();
        }
    }
}
