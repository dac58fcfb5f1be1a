package dev.huck.service.http.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads server-sent events from a socket, and nothing before it is asked. */
final class EventStreamClient implements AutoCloseable {
    private final Socket socket = new Socket();
    private final BufferedReader in;
    private final int status;
    private String lastId = "";

    EventStreamClient(String address, String target, String... headers) throws IOException {
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(60_000);
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        StringBuilder request = new StringBuilder("GET " + target + " HTTP/1.1\r\nConnection: close\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        socket.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.UTF_8));
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        status = Integer.parseInt(in.readLine().split(" ", -1)[1]);
        readBlock();
    }

    int status() {
        return status;
    }

    /** Returns the id that a browser would send when it reconnects. */
    String lastId() {
        return lastId;
    }

    /** Returns all text until the node closes the connection. */
    String rest() {
        return in.lines().collect(Collectors.joining("\n"));
    }

    String awaitId() throws IOException {
        while (lastId.isEmpty()) {
            readBlock();
        }
        return lastId;
    }

    /** Returns the next event's data, after its name and a space if it has a name. */
    String next() throws IOException {
        long deadline = System.nanoTime() + 60_000_000_000L;
        while (System.nanoTime() - deadline < 0) {
            Map<String, String> fields = readBlock();
            if (fields.containsKey("data")) {
                return (fields.containsKey("event") ? fields.get("event") + " " : "") + fields.get("data");
            }
        }
        throw new IOException("only heartbeats have arrived");
    }

    private Map<String, String> readBlock() throws IOException {
        Map<String, String> fields = new HashMap<>();
        for (String line = in.readLine(); !"".equals(line); line = in.readLine()) {
            if (line == null) {
                throw new IOException("the stream has ended");
            }
            String[] field = line.split(": ?", 2);
            fields.put(field[0], field[1]);
        }
        lastId = fields.getOrDefault("id", lastId);
        return fields;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
