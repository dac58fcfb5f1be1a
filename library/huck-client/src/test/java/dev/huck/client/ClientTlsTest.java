package dev.huck.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.KeyStoreFile;
import dev.huck.common.SslContexts;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.testkit.cluster.TestCluster;
import io.lettuce.core.SslOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects with stores and contexts to nodes that have an {@code SSLContext}. */
@Tag("ci")
class ClientTlsTest {
    private static final String PASSWORD = "sesame";

    @TempDir
    static Path folder;

    private static Path store;
    private static SSLContext context;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        store = selfSigned("node.p12");
        KeyStoreFile read = KeyStoreFile.read(store, PASSWORD);
        context = SslContexts.of(read.key(), read.authorities());
        cluster = TestCluster.of(3, NumberListMachine::machine)
                .kind("lists", NumberListMachine::machine)
                .options(options -> options.tlsContext(context)
                        .peerSecret("a secret of nodes")
                        .password("open"))
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Path selfSigned(String name) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("-genkeypair -keyalg EC -dname CN=node -ext san=ip:127.0.0.1".split(" ")));
        command.add(
                0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-keystore", name, "-storepass", PASSWORD));
        assertEquals(
                0,
                new ProcessBuilder(command).directory(folder.toFile()).start().waitFor());
        return folder.resolve(name);
    }

    private static HuckClient.Builder seed(int node) {
        return HuckClient.builder().seed("redis://open@" + cluster.node(node).address());
    }

    private static void assertWrites(HuckClient.Builder builder) {
        try (HuckClient client = builder.build()) {
            assertEquals(
                    client.call("count").asLong() + 1, client.call("add", 1).asLong());
        }
    }

    private static void assertFails(String why, HuckClient.Builder builder) {
        try (HuckClient client = builder.build()) {
            String message = assertThrows(
                            HuckException.Busy.class, () -> client.call(Duration.ofSeconds(2), Command.of("count")))
                    .getMessage();
            assertTrue(message.contains(why), message);
        }
    }

    @Test
    void aContextOrAStoreTurnsOnTlsForEveryNode() {
        for (int node = 0; node < 3; node++) {
            assertWrites(seed(node).sslContext(context));
        }
        assertWrites(seed(0).truststore(store, PASSWORD));
        assertWrites(seed(0).truststore(store, PASSWORD).keystore(store, PASSWORD));
    }

    @Test
    void otherGroupsUseTheContextToo() {
        cluster.node(0)
                .groups()
                .create(
                        "other",
                        "lists",
                        List.of(cluster.node(0).address(), cluster.node(2).address()))
                .toCompletableFuture()
                .join();
        assertWrites(seed(1).sslContext(context).group("other"));
    }

    @Test
    void theHostNameIsCheckedUnlessTheUriSaysOtherwise() {
        String uri = "rediss://open@" + cluster.node(0).address().replace("127.0.0.1", "localhost");
        assertWrites(HuckClient.builder().seed(uri + "?verifyPeer=CA").sslContext(context));
        assertFails("No name matching localhost", HuckClient.builder().seed(uri).sslContext(context));
    }

    @Test
    void untrustedCertificatesAreRefusedByBothSides() throws Exception {
        assertFails("certification path", seed(0).sslContext(SSLContext.getDefault()));
        assertFails(
                "can't connect", seed(0).truststore(store, PASSWORD).keystore(selfSigned("stranger.p12"), PASSWORD));
    }

    @Test
    void aWrongPasswordAndMixedWaysAreRefusedAtOnce() {
        assertEquals(
                "the password of " + store + " is wrong, or the file is damaged",
                assertThrows(IllegalArgumentException.class, () -> seed(0).truststore(store, "wrong"))
                        .getMessage());
        assertThrows(IllegalArgumentException.class, seed(0).sslContext(context).ssl(SslOptions.create())::build);
        assertThrows(IllegalArgumentException.class, seed(0).sslContext(context).keystore(store, PASSWORD)::build);
    }
}
