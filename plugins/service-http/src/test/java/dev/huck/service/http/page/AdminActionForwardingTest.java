package dev.huck.service.http.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.cluster.Ports;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.HttpTestNode;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a follower forwards the status page's administrative actions to the leader. */
@Tag("ci")
class AdminActionForwardingTest {
    private static final String ADMIN = "default:a long one";

    @TempDir
    private Path folder;

    private SocketFactory sockets = SocketFactory.getDefault();
    private boolean isEncrypted;
    private final TestCluster cluster = TestCluster.of(3, HttpTestNode::counter).options(this::configure);

    private void configure(Options.Builder options) {
        options.backend("memory").password("a long one");
        // Long timeouts prevent unplanned elections.
        options.electionTimeoutMin(Duration.ofSeconds(3)).electionTimeoutMax(Duration.ofSeconds(6));
        if (isEncrypted) {
            options.tlsCert(folder.resolve("crt")).tlsKey(folder.resolve("key")).tlsCa(folder.resolve("crt"));
        }
    }

    @AfterEach
    void stop() {
        try (cluster) {
            cluster.killLeader(); // A graceful close might wait an election timeout for a successor.
        }
    }

    private String change(Node at, String user, String form, String... headers) throws Exception {
        String request = "POST /page/change HTTP/1.1|Host: 127.0.0.1|Origin: http://127.0.0.1|Connection: close|"
                + String.join("", headers) + "Authorization: Basic "
                + Base64.getEncoder().encodeToString(user.getBytes(UTF_8))
                + "|Content-Type: application/x-www-form-urlencoded|Content-Length: " + form.length() + "||" + form;
        String address = at.address();
        try (Socket socket =
                sockets.createSocket("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1)))) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static void assertStatus(int status, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + status + " "), answer);
    }

    @Test
    void followerForwardsMembershipChangesOnlyForAuthorisedUsers() throws Exception {
        assertEquals(
                "OK",
                cluster.start()
                        .send("acl", "setuser", "watcher", "on", ">another", "+info")
                        .asString());
        Node leader = cluster.node(cluster.leader());
        Node follower = cluster.node((cluster.leader() + 1) % 3);
        String member = cluster.node((cluster.leader() + 2) % 3).address();
        String refused;
        do { // Retry until the follower has replicated the new user.
            refused = change(follower, "watcher:another", "change=remove&member=" + member);
        } while (refused.startsWith("HTTP/1.1 401 "));
        assertStatus(403, refused);
        assertStatus(421, change(follower, ADMIN, "change=remove&member=" + member, "huck-passed-on: 1|"));
        assertStatus(400, change(follower, ADMIN, "change=remove&member=nobody"));
        assertEquals(3, leader.status().members().size());
        cluster.kill((cluster.leader() + 2) % 3);
        assertStatus(200, change(follower, ADMIN, "change=remove&member=" + member));
        assertEquals(2, leader.status().members().size());

        Options.Builder options = Options.builder().directory(folder).address("127.0.0.1:" + Ports.free());
        try (Socket unconnected = new Socket()) {
            unconnected.bind(new InetSocketAddress("127.0.0.1", 0));
            // Nothing listens at the join address, so the new node waits to be added.
            configure(options.join("127.0.0.1:" + unconnected.getLocalPort()));
            try (Node empty = Node.open(options.build(), HttpTestNode::counter)) {
                assertStatus(200, change(follower, ADMIN, "change=add&member=" + empty.address()));
                assertEquals(3, leader.status().members().size());
            }
        }
    }

    @Test
    void followerForwardsLeadershipTransferOverTls() throws Exception {
        enableTls();
        cluster.start();
        int follower = (cluster.leader() + 1) % 3;
        int next = (follower + 1) % 3;
        assertStatus(
                200,
                change(
                        cluster.node(follower),
                        ADMIN,
                        "change=transfer&member=" + cluster.node(next).address()));
        assertEquals(next, cluster.leader());
    }

    /** Writes a self-signed certificate and its key into the files {@code crt} and {@code key}. */
    static KeyStore writeCertificate(Path folder) throws Exception {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String arguments =
                "-genkeypair -alias node -keyalg EC -dname CN=node -ext san=ip:127.0.0.1 -keystore store -storepass secret";
        List<String> command = new ArrayList<>(List.of(keytool));
        command.addAll(List.of(arguments.split(" ")));
        assertEquals(
                0,
                new ProcessBuilder(command).directory(folder.toFile()).start().waitFor());
        KeyStore store = KeyStore.getInstance(folder.resolve("store").toFile(), "secret".toCharArray());
        write(folder.resolve("crt"), "CERTIFICATE", store.getCertificate("node").getEncoded());
        write(
                folder.resolve("key"),
                "PRIVATE KEY",
                store.getKey("node", "secret".toCharArray()).getEncoded());
        return store;
    }

    /** Configures TLS with one certificate for all nodes. */
    private void enableTls() throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(writeCertificate(folder));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        sockets = context.getSocketFactory();
        isEncrypted = true;
    }

    private static void write(Path file, String kind, byte[] content) throws Exception {
        String text = Base64.getMimeEncoder().encodeToString(content);
        Files.writeString(file, "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }
}
