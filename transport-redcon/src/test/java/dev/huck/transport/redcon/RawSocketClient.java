package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.common.HostPort;
import dev.huck.transport.redcon.peer.HostResolver;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/** A test client that sends and receives raw bytes, both as ISO 8859-1 text. */
public final class RawSocketClient implements Closeable {
    private static final int TIMEOUT = (int) TimeUnit.SECONDS.toMillis(30);

    final Socket socket;
    private final InputStream in;

    RawSocketClient(String address) throws IOException {
        HostPort to = HostResolver.parse(address);
        socket = new Socket(to.host(), to.port());
        socket.setSoTimeout(TIMEOUT);
        socket.setTcpNoDelay(true);
        in = socket.getInputStream();
    }

    public RawSocketClient send(String text) throws IOException {
        return send(text.getBytes(ISO_8859_1));
    }

    public RawSocketClient send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** Reads the given number of bytes, or fewer at the end of the stream. */
    public String read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        return new String(bytes, ISO_8859_1);
    }

    /** Sends text and reads the given number of bytes. */
    String ask(String text, int length) throws IOException {
        return send(text).read(length);
    }

    /** Reads a line and strips its line end. */
    public String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = in.read(); b >= 0 && b != '\n'; b = in.read()) {
            line.append((char) b);
        }
        return line.toString().stripTrailing();
    }

    /** Reads up to the end of the stream; a connection reset counts as the end. */
    public String readToEnd() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            byte[] part = new byte[8192];
            for (int n = in.read(part); n >= 0; n = in.read(part)) {
                all.write(part, 0, n);
            }
        } catch (java.net.SocketException e) {
            // the server closed the connection with unread input, which resets it
        }
        return all.toString(ISO_8859_1);
    }

    /** Sends text, closes the sending side, and reads up to the end of the stream. */
    String exchange(String text) throws IOException {
        try {
            send(text);
            socket.shutdownOutput();
        } catch (java.net.SocketException e) {
            // the server refused the input while it was being sent; its error can still be read
        }
        return readToEnd();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
