package dev.huck.example.clone;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A TCP proxy that delays both directions, and can silently drop all traffic. */
final class DelayingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Duration delay;
    private volatile boolean isCut;

    DelayingProxy(int port, Duration delay) throws IOException {
        this.delay = delay;
        threads.execute(() -> {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    sockets.add(client);
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                    sockets.add(server);
                    threads.execute(() -> forward(client, server));
                    threads.execute(() -> forward(server, client));
                } catch (IOException e) {
                    // The server is down, or the proxy is closed.
                }
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    void cut() {
        isCut = true;
    }

    /** Closes the connections, because they have lost bytes. */
    void heal() throws IOException {
        closeConnections();
        isCut = false;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write ends the connection anyway
    private void forward(Socket from, Socket to) {
        ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
        byte[] buffer = new byte[1 << 16];
        boolean hasLostBytes = false;
        try {
            for (int length = from.getInputStream().read(buffer);
                    length > 0;
                    length = from.getInputStream().read(buffer)) {
                byte[] bytes = Arrays.copyOf(buffer, length);
                hasLostBytes |= isCut;
                if (!hasLostBytes) {
                    later.schedule(
                            () -> {
                                to.getOutputStream().write(bytes);
                                return true;
                            },
                            delay.toNanos(),
                            TimeUnit.NANOSECONDS);
                }
            }
        } catch (IOException e) {
            // The connection has ended.
        }
        if (!isCut) {
            later.schedule(
                    () -> {
                        to.close();
                        return true;
                    },
                    delay.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
        later.shutdown();
    }

    private void closeConnections() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        closeConnections();
        threads.shutdown();
    }
}
