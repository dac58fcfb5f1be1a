package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly replaces the TLS keys and certificates of three nodes while a client writes to each node. Each rotation
 * takes a second, so the default is three rotations; {@code -Dhuck.certificates=100} runs more.
 */
@Tag("long")
class CertificateRotationIT {
    private static final int WRITES_PER_NEW_CONNECTION = 20;

    private final AtomicBoolean stopped = new AtomicBoolean();

    @Test
    @Timeout(900)
    void noCommandFailsWhileCertificatesAreRotated(@TempDir Path folder) throws Exception {
        int changes = Integer.getInteger("huck.certificates", 3);
        SecureClusterFixture secure = new SecureClusterFixture(folder);
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ClusterProcesses cluster = secure.cluster(ClusterProcesses.LONG_TIMEOUTS)) {
            secure.addUser(cluster.grow(3));
            List<Future<Long>> clients = new ArrayList<>();
            for (NodeProcess node : cluster.nodes()) {
                clients.add(threads.submit(() -> write(secure, node)));
            }
            for (int i = 1; i <= changes && clients.stream().noneMatch(Future::isDone); i++) {
                String name = "change" + i;
                secure.issueCertificate(name);
                for (NodeProcess node : cluster.nodes()) {
                    ClusterProcesses.await(
                            name + " at " + node.address(),
                            () -> presentedSubject(secure, node).equals("CN=" + name) ? node : null);
                }
            }
            stopped.set(true);
            for (Future<Long> client : clients) {
                assertTrue(client.get() > 0);
                System.out.println(client.get() + " writes of one client during " + changes + " changes");
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Writes on one long-lived connection, and periodically on a new connection. */
    private long write(SecureClusterFixture secure, NodeProcess node) throws Exception {
        String key = "shop:" + node.port();
        long count = 0;
        try (RespTestClient longLived = secure.dial(node)) {
            while (!stopped.get()) {
                for (int i = 0; i < WRITES_PER_NEW_CONNECTION; i++) {
                    assertEquals(++count, longLived.call("INCR", key));
                    Thread.sleep(10); // Leaves CPU time for the TLS handshakes.
                }
                try (RespTestClient newConnection = secure.dial(node)) {
                    assertEquals(++count, newConnection.call("INCR", key));
                }
            }
        }
        return count;
    }

    private static String presentedSubject(SecureClusterFixture secure, NodeProcess node) throws IOException {
        try (SSLSocket socket = (SSLSocket) secure.sockets().createSocket(node.host(), node.port())) {
            socket.startHandshake();
            socket.getSession().invalidate(); // A resumed TLS session would report its original certificate.
            return socket.getSession().getPeerPrincipal().getName();
        }
    }
}
