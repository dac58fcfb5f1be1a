package dev.huck.raft.testkit.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.common.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy in front of a transport, which records the bytes. It can add TLS, so that a test needs only a plain client
 * of the transport's protocol.
 */
final class RecordingProxy implements Closeable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    /** The bytes of each connection to the transport, each followed by the bytes of the other direction. */
    private final List<ByteArrayOutputStream> recorded = new CopyOnWriteArrayList<>();

    /** @param tls the context for the connections to the transport; null for plain text */
    RecordingProxy(String target, @Nullable SSLContext tls) throws IOException {
        HostPort to = HostPort.parse(target).orElseThrow();
        inBackground(() -> {
            while (true) {
                Socket accepted = server.accept();
                sockets.add(accepted);
                inBackground(() -> forward(accepted, to, tls));
            }
        });
    }

    private void forward(Socket accepted, HostPort to, @Nullable SSLContext tls) throws IOException {
        try (accepted;
                Socket plain = new Socket(to.host(), to.port())) {
            sockets.add(plain);
            Socket target =
                    tls == null ? plain : tls.getSocketFactory().createSocket(plain, to.host(), to.port(), true);
            ByteArrayOutputStream sent = new ByteArrayOutputStream();
            ByteArrayOutputStream received = new ByteArrayOutputStream();
            recorded.addAll(List.of(sent, received));
            inBackground(() -> {
                try (plain) {
                    copy(accepted, target, sent);
                }
            });
            copy(target, accepted, received);
        }
    }

    private static void copy(Socket from, Socket to, ByteArrayOutputStream record) throws IOException {
        byte[] buffer = new byte[8192];
        InputStream in = from.getInputStream();
        for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
            record.write(buffer, 0, length);
            to.getOutputStream().write(buffer, 0, length);
        }
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    private static void inBackground(SocketTask task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // One side has refused or closed the connection, which many tests expect.
                    }
                },
                "recording-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Whether a text has passed in either direction. */
    boolean hasSeen(String text) {
        return recorded.stream().anyMatch(bytes -> bytes.toString(ISO_8859_1).contains(text));
    }

    /** Returns what the first connection has sent to the transport. */
    byte[] firstSent() {
        return recorded.get(0).toByteArray();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
