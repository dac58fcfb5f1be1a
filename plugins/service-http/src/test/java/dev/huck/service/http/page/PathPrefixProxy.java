package dev.huck.service.http.page;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Locale;

/**
 * A reverse proxy that behaves like nginx's plain {@code proxy_pass}: it removes a path prefix, replaces the Host
 * header, and sends each request over a new connection.
 */
final class PathPrefixProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final String prefix;
    private final String upstream;

    PathPrefixProxy(String prefix, String upstream) throws IOException {
        this.prefix = prefix;
        this.upstream = upstream;
        new Thread(this::serve).start();
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort() + prefix;
    }

    /** Accepts one connection, and leaves the next to another thread, because browsers keep idle connections. */
    private void serve() {
        try (Socket client = listener.accept()) {
            new Thread(this::serve).start();
            forward(client);
        } catch (IOException e) {
            // The proxy was closed, or the browser has disconnected.
        }
    }

    private void forward(Socket client) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
        String first = in.readLine();
        if (first == null || !first.contains(" " + prefix)) {
            return;
        }
        StringBuilder request = new StringBuilder(first.replace(" " + prefix, " /"));
        request.append("\r\nHost: " + upstream + "\r\nConnection: close\r\n");
        int length = 0;
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            String name = line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT);
            if (name.equals("content-length")) {
                length = Integer.parseInt(line.substring(name.length() + 1).strip());
            }
            if (!name.equals("host") && !name.equals("connection")) {
                request.append(line).append("\r\n");
            }
        }
        request.append("\r\n");
        for (int i = 0; i < length; i++) {
            request.append((char) in.read());
        }
        int port = Integer.parseInt(upstream.substring(upstream.lastIndexOf(':') + 1));
        try (Socket node = new Socket(InetAddress.getLoopbackAddress(), port)) {
            node.getOutputStream().write(request.toString().getBytes(ISO_8859_1));
            node.getInputStream().transferTo(client.getOutputStream());
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
