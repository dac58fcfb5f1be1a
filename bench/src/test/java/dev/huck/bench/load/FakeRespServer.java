package dev.huck.bench.load;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A fake server that implements SET and GET over RESP, with one thread per connection. */
class FakeRespServer implements AutoCloseable {
    final AtomicLong sets = new AtomicLong();
    final AtomicLong misses = new AtomicLong();
    private final Map<String, String> values = new ConcurrentHashMap<>();
    private final ServerSocket server = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());

    FakeRespServer() throws IOException {
        start(this::accept);
    }

    String address() {
        return server.getInetAddress().getHostAddress() + ":" + server.getLocalPort();
    }

    /** Returns the RESP-encoded reply to a command. */
    String reply(List<String> command) {
        if (command.get(0).equals("SET")) {
            sets.incrementAndGet();
            values.put(command.get(1), command.get(2));
            return "+OK\r\n";
        }
        String value = values.get(command.get(1));
        if (value == null) {
            misses.incrementAndGet();
            return "$-1\r\n";
        }
        return "$" + value.length() + "\r\n" + value + "\r\n";
    }

    private void accept() throws IOException {
        while (true) {
            Socket socket = server.accept();
            start(() -> serve(socket));
        }
    }

    private void serve(Socket socket) throws IOException {
        try (socket;
                DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                OutputStream out = new BufferedOutputStream(socket.getOutputStream())) {
            while (true) {
                List<String> command = new ArrayList<>();
                int words = number(in);
                for (int i = 0; i < words; i++) {
                    byte[] word = new byte[number(in)];
                    in.readFully(word);
                    in.skipNBytes(2);
                    command.add(new String(word, StandardCharsets.US_ASCII));
                }
                out.write(reply(command).getBytes(StandardCharsets.US_ASCII));
                if (in.available() == 0) {
                    out.flush();
                }
            }
        }
    }

    /** Reads the number from a line such as {@code $12}. */
    private static int number(DataInputStream in) throws IOException {
        in.readByte();
        int number = 0;
        for (byte next = in.readByte(); next != '\r'; next = in.readByte()) {
            number = 10 * number + next - '0';
        }
        in.readByte();
        return number;
    }

    private interface IoTask {
        void run() throws IOException;
    }

    private static void start(IoTask work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // The load generator or the test has closed the socket.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
