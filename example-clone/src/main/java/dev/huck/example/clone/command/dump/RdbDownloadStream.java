package dev.huck.example.clone.command.dump;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An output stream that sends an RDB file over a client connection, and blocks while the client is not reading. */
final class RdbDownloadStream extends OutputStream implements ByteHandler {
    static final int CHUNK_BYTES = 32 << 10;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Pattern ACK = Pattern.compile("(?i)\r\nACK\r\n\\$\\d+\r\n(\\d{1,18})\r\n");
    private static final int MAX_ACK_BYTES = 128;

    /** The offset that a follower has applied, and when it said so. */
    record Acknowledgement(long offset, long nanoTime) {}

    private final ByteConnection connection;
    private boolean isClosed;
    private volatile @Nullable String abortReason;

    /** Since when a write waits for the client; 0 while none does. */
    private long blockedSince;

    /** The last bytes from the client. Used by the connection's thread. */
    private final StringBuilder input = new StringBuilder();

    private volatile @Nullable Acknowledgement acknowledgement;

    /** When the next line break is due; 0 unless the client is a follower. Used by the sending thread. */
    private long keepAliveAt;

    RdbDownloadStream(ByteConnection connection) {
        this.connection = connection;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += CHUNK_BYTES) {
            if (!await(connection::isWritable)) {
                throw new IOException(Objects.requireNonNullElse(abortReason, "it has left, or does not read"));
            }
            connection.write(ByteBuffer.wrap(bytes, offset + done, Math.min(CHUNK_BYTES, length - done)));
        }
    }

    void write(ByteBuffer bytes) throws IOException {
        write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }

    void enableKeepAlive() {
        keepAliveAt = System.nanoTime() + KEEP_ALIVE_NANOS;
    }

    /**
     * Sends a follower a line break each second, with which Redis shows that a dump is still being prepared.
     *
     * @throws IOException if the dump was aborted
     */
    void keepAlive() throws IOException {
        String reason = abortReason;
        if (reason != null) {
            throw new IOException(reason);
        } else if (keepAliveAt != 0 && System.nanoTime() - keepAliveAt > 0) {
            enableKeepAlive();
            write('\n');
        }
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Makes the sending thread fail. Thread-safe. */
    synchronized void abort(String reason) {
        abortReason = reason;
        isClosed = true;
        notifyAll();
    }

    /** Whether the sending thread has waited that long for the client. Thread-safe. */
    synchronized boolean isStalledFor(Duration time) {
        return !isClosed && blockedSince != 0 && System.nanoTime() - blockedSince > time.toNanos();
    }

    /** Returns null until the client has sent {@code REPLCONF ACK}. Thread-safe. */
    @Nullable
    Acknowledgement acknowledgement() {
        return acknowledgement;
    }

    /** Sends an error in place of the dump. */
    void refuse(String error) {
        connection.write(ByteBuffer.wrap(("-" + error + "\r\n").getBytes(StandardCharsets.UTF_8)));
        connection.close();
    }

    /**
     * Waits for the client to disconnect, because closing the connection would drop bytes that a slow client has not
     * read yet.
     */
    void awaitDisconnect() throws InterruptedIOException {
        await(() -> false);
    }

    /** Waits until the condition holds. Returns false if the client disconnects or the timeout expires. */
    private synchronized boolean await(BooleanSupplier condition) throws InterruptedIOException {
        blockedSince = System.nanoTime();
        long end = blockedSince + TIMEOUT_NANOS;
        try {
            while (!isClosed && !condition.getAsBoolean()) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        } finally {
            blockedSince = 0;
        }
        return !isClosed;
    }

    @Override
    public void received(ByteBuffer bytes) {
        input.append(StandardCharsets.ISO_8859_1.decode(bytes));
        int end = 0;
        for (Matcher ack = ACK.matcher(input); ack.find(); end = ack.end()) {
            acknowledgement = new Acknowledgement(Long.parseLong(ack.group(1)), System.nanoTime());
        }
        input.delete(0, Math.max(end, input.length() - MAX_ACK_BYTES));
    }

    @Override
    public synchronized void writable() {
        notifyAll();
    }

    @Override
    public synchronized void closed() {
        isClosed = true;
        notifyAll();
    }
}
