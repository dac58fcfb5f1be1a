package dev.huck.coordination.http;

import dev.huck.raft.api.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends one HTTP request exactly as the test writes it, and reads the response line by line. */
final class RawHttpRequest implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader lines;

    RawHttpRequest(Node node, String methodAndPath, String body, String... headers) throws IOException {
        socket = new Socket("127.0.0.1", port(node));
        socket.setSoTimeout(30_000);
        StringBuilder request = new StringBuilder(methodAndPath + " HTTP/1.1\r\nHost: 127.0.0.1\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        request.append("Content-Length: " + body.length() + "\r\n\r\n" + body);
        socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.ISO_8859_1));
        lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    static int port(Node node) {
        return Integer.parseInt(node.address().substring(node.address().lastIndexOf(':') + 1));
    }

    int status() throws IOException {
        return Integer.parseInt(next("HTTP/1.1 ").substring(0, 3));
    }

    /** Returns the rest of the next line that has the given prefix; null if the response ends first. */
    String next(String prefix) throws IOException {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith(prefix)) {
                return line.substring(prefix.length());
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
