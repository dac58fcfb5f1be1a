package dev.huck.bench.baseline;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The minimum cost of a durable log: appending bytes to a file, and one sync per batch. */
public final class SyncedFileBaseline implements AutoCloseable {
    private final FileChannel channel;
    private final ByteBuffer batch;

    public SyncedFileBaseline(Path file, int bytes) throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        batch = ByteBuffer.allocateDirect(bytes);
    }

    public void append() throws IOException {
        batch.clear();
        while (batch.hasRemaining()) {
            channel.write(batch);
        }
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
