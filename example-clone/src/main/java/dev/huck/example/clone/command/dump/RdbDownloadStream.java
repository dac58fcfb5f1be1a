package dev.huck.example.clone.command.dump;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** An output stream that sends an RDB file over a client connection, and blocks while the client is not reading. */
final class RdbDownloadStream extends OutputStream implements ByteHandler {
    static final int CHUNK_BYTES = 32 << 10;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ByteConnection connection;
    private boolean isClosed;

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
                throw new IOException("the client does not read");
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

    /** Sends a follower a line break each second, with which Redis shows that a dump is still being prepared. */
    void keepAlive() throws IOException {
        if (keepAliveAt != 0 && System.nanoTime() - keepAliveAt > 0) {
            enableKeepAlive();
            write('\n');
        }
    }

    synchronized boolean isClosed() {
        return isClosed;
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
        long end = System.nanoTime() + TIMEOUT_NANOS;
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
        }
        return !isClosed;
    }

    @Override
    public void received(ByteBuffer bytes) {}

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
