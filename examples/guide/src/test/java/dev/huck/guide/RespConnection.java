package dev.huck.guide;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Session;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A client of the {@link SocketTransport}. One thread reads its commands in RESP, and another writes the replies. */
final class RespConnection implements ClientConnection {
    private static final int MAX_BYTES_BEFORE_LOGIN = 4096;

    private final Socket socket;
    private final OutputStream out;
    private final Options options;
    private final RespReplies replies = new RespReplies();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final ExecutorService writer = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new ThreadPoolExecutor.DiscardPolicy());
    private boolean isReading = true;

    RespConnection(Socket socket, OutputStream out, Options options) {
        this.socket = socket;
        this.out = out;
        this.options = options;
    }

    /** Passes the client's commands to the engine, which also answers {@code AUTH}, until the connection ends. */
    void serve(DataInputStream in, Gateway gateway, BooleanSupplier servesClients)
            throws IOException, InterruptedException {
        Session session = gateway.connected(this);
        try {
            while (true) {
                Command command = read(in, session.isLoggedIn() ? options.maxCommandBytes() : MAX_BYTES_BEFORE_LOGIN);
                awaitReading();
                if (servesClients.getAsBoolean()) {
                    session.submit(command);
                    session.flush();
                }
            }
        } finally {
            session.closed();
            writer.shutdown();
        }
    }

    private static Command read(DataInputStream in, int maxBytes) throws IOException {
        List<byte[]> words = new ArrayList<>();
        int left = maxBytes;
        for (int count = readLength(in, '*', left); count > 0 || words.isEmpty(); count--) {
            int length = readLength(in, '$', left);
            words.add(in.readNBytes(length));
            in.skipNBytes(2);
            left -= length + 16; // An empty word takes memory too.
        }
        return Command.of(new String(words.remove(0), UTF_8), words.toArray());
    }

    private static int readLength(DataInputStream in, char type, int max) throws IOException {
        long length = 0;
        boolean isValid = in.readByte() == type;
        for (byte digit; isValid && (digit = in.readByte()) != '\r'; ) {
            length = 10 * length + digit - '0';
            isValid = digit >= '0' && digit <= '9' && length <= max;
        }
        if (!isValid || in.readByte() != '\n') {
            throw new IOException("a command is malformed or too long");
        }
        return (int) length;
    }

    private synchronized void awaitReading() throws IOException, InterruptedException {
        while (!isReading && !socket.isClosed()) {
            wait();
        }
        if (socket.isClosed()) {
            throw new IOException("the connection is closed");
        }
    }

    @Override
    public synchronized void setReading(boolean reading) {
        isReading = reading;
        notifyAll();
    }

    @Override
    public String remote() {
        return socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
    }

    @Override
    public ReplySink replies() {
        return replies;
    }

    /** Never blocks the engine. A client that does not read its replies is disconnected. */
    @Override
    public void flush() {
        byte[] bytes = replies.toByteArray();
        replies.reset();
        if (unsentBytes.getAndAdd(bytes.length) > options.maxOutputBytes()) {
            closeNow();
        }
        whenSent(() -> {
            try {
                out.write(bytes);
                unsentBytes.addAndGet(-bytes.length);
            } catch (IOException e) {
                closeNow();
            }
        });
    }

    @Override
    public void whenSent(Runnable task) {
        writer.execute(task);
    }

    @Override
    public void close() {
        whenSent(this::closeNow);
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::closeNow);
    }

    private synchronized void closeNow() {
        writer.shutdownNow();
        SocketTransport.closeQuietly(socket);
        notifyAll();
    }
}
