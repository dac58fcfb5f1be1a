package dev.huck.runtime.disk;

import dev.huck.raft.api.spi.BackupStore;
import dev.huck.runtime.env.Disk;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;

/** A read-only file whose bytes come from a function. It holds no resource. */
public record ContentFile(long length, BackupStore.Content content) implements Disk.File {
    /** Reads from a channel, which stays open. For one thread. */
    public static ContentFile of(SeekableByteChannel channel) throws IOException {
        return new ContentFile(channel.size(), (offset, count) -> {
            ByteBuffer bytes = ByteBuffer.allocate(count);
            channel.position(offset);
            while (bytes.hasRemaining()) {
                if (channel.read(bytes) < 0) {
                    throw new EOFException("the file has become shorter");
                }
            }
            return bytes.array();
        });
    }

    @Override
    public int read(long position, byte[] bytes, int offset, int wanted) throws IOException {
        if (position >= length) {
            return -1;
        }
        int count = (int) Math.min(wanted, length - position);
        System.arraycopy(content.read(position, count), 0, bytes, offset, count);
        return count;
    }

    @Override
    public void write(long position, byte[] bytes, int offset, int count) {
        throw new UnsupportedOperationException("the file is read-only");
    }

    @Override
    public void truncate(long newLength) {
        throw new UnsupportedOperationException("the file is read-only");
    }

    @Override
    public void force() {
        throw new UnsupportedOperationException("the file is read-only");
    }

    @Override
    public void close() {}
}
