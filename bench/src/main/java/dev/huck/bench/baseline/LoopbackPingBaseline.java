package dev.huck.bench.baseline;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** The minimum cost of a request: PING and PONG over loopback, between two threads that do nothing else. */
public final class LoopbackPingBaseline implements AutoCloseable {
    private static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PONG = "+PONG\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Socket clientSocket;
    private final Socket serverSocket;

    /** Connects two loopback sockets and starts the thread that answers pings. */
    public LoopbackPingBaseline() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            clientSocket = new Socket(server.getInetAddress(), server.getLocalPort());
            serverSocket = server.accept();
        }
        clientSocket.setTcpNoDelay(true);
        serverSocket.setTcpNoDelay(true);
        Thread thread = new Thread(this::answer, "pong");
        thread.setDaemon(true);
        thread.start();
    }

    /** Sends a request and waits for the reply. */
    public void ping() throws IOException {
        clientSocket.getOutputStream().write(PING);
        receive(clientSocket, PONG.length);
    }

    private void answer() {
        try {
            while (true) {
                receive(serverSocket, PING.length);
                serverSocket.getOutputStream().write(PONG);
            }
        } catch (IOException e) {
            // The socket was closed.
        }
    }

    private static void receive(Socket socket, int bytes) throws IOException {
        InputStream in = socket.getInputStream();
        if (in.readNBytes(bytes).length < bytes) {
            throw new IOException("closed");
        }
    }

    @Override
    public void close() throws IOException {
        clientSocket.close();
        serverSocket.close();
    }
}
