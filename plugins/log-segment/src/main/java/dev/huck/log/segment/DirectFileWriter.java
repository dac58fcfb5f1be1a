package dev.huck.log.segment;

import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes whole blocks of a file past the page cache ({@code O_DIRECT}), on Linux. Data that is synced at once gains nothing
 * from that cache, and writing the cache back takes up to a third of a synced write's processor time.
 */
final class DirectFileWriter implements Closeable {
    /** The offset and the length of each write are multiples of this size. */
    static final int BLOCK_BYTES = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(DirectFileWriter.class);
    private static final @Nullable OpenOption DIRECT = findDirectOption();

    /** The kernel needs aligned memory. The logs of a node share a few threads, so a buffer belongs to a thread. */
    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(() -> allocate(BLOCK_BYTES));

    private final Path path;
    private final Set<OpenOption> options;
    private FileChannel channel;

    private DirectFileWriter(Path path, Set<OpenOption> options) throws IOException {
        this.path = path;
        this.options = options;
        this.channel = FileChannel.open(path, options);
    }

    /**
     * Opens an existing file. Returns null if the platform or the file system has no direct writes.
     *
     * @param syncsEachWrite whether each write is on disk when it returns
     */
    static @Nullable DirectFileWriter tryOpen(Path path, boolean syncsEachWrite) {
        try {
            // File systems with larger blocks, such as ZFS and NFS, would write far more than an entry.
            if (DIRECT == null || BLOCK_BYTES % Files.getFileStore(path).getBlockSize() != 0) {
                return null;
            }
            return new DirectFileWriter(path, syncsEachWrite ? Set.of(WRITE, DIRECT, DSYNC) : Set.of(WRITE, DIRECT));
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("{} is written through the page cache: {}", path, e.toString());
            return null;
        }
    }

    /** The option is in the module {@code jdk.unsupported}, which a runtime image may lack. */
    private static @Nullable OpenOption findDirectOption() {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return null;
        }
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
    }

    /**
     * Writes whole blocks. An interrupt closes the channel and hides the write's result, so the write is then repeated.
     * Unlike a repeated sync, that can't succeed falsely, because it passes the data to the disk again.
     */
    void write(long offset, byte[] bytes, int length) throws IOException {
        ByteBuffer buffer = BUFFER.get();
        if (buffer.capacity() < length) {
            buffer = allocate(Integer.highestOneBit(2 * length - 1));
            BUFFER.set(buffer);
        }
        buffer.clear().put(bytes, 0, length).flip();
        boolean wasInterrupted = Thread.interrupted();
        try {
            while (buffer.hasRemaining()) {
                try {
                    channel.write(buffer, offset + buffer.position());
                } catch (ClosedByInterruptException e) {
                    wasInterrupted = true;
                    Thread.interrupted();
                    channel = FileChannel.open(path, options);
                    buffer.rewind();
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
