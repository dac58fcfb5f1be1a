package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.BackupStore;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;

/** Reads an object range by range. The first range is small, because many readers want only a header. For one thread. */
final class StoreChannel implements SeekableByteChannel {
    private static final int FIRST_RANGE_BYTES = 128 << 10;
    private static final int RANGE_BYTES = 4 << 20;

    private final BackupPath path;
    private final long size;
    private byte[] range;
    private long rangeStart;
    private long position;
    private boolean isOpen = true;

    StoreChannel(BackupPath path) throws IOException {
        BackupStore.Range first = path.store().read(path.key(), 0, FIRST_RANGE_BYTES);
        this.path = path;
        this.size = first.objectSize();
        this.range = first.bytes();
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (position >= size) {
            return -1;
        }
        if (position < rangeStart || position >= rangeStart + range.length) {
            range = path.store()
                    .read(path.key(), position, (int) Math.min(RANGE_BYTES, size - position))
                    .bytes();
            rangeStart = position;
            if (range.length == 0) {
                throw new EOFException(path + " has become shorter");
            }
        }
        int offset = (int) (position - rangeStart);
        int count = Math.min(target.remaining(), range.length - offset);
        target.put(range, offset, count);
        position += count;
        return count;
    }

    @Override
    public SeekableByteChannel position(long newPosition) {
        position = newPosition;
        return this;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public int write(ByteBuffer source) {
        throw new NonWritableChannelException();
    }

    @Override
    public SeekableByteChannel truncate(long newSize) {
        throw new NonWritableChannelException();
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public void close() {
        isOpen = false;
    }
}
