package dev.huck.example.clone.command.dump;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The newest bytes of a group's replication stream, at the offsets that all replicas share. The state machine's thread appends, and each
 * follower's thread reads. Thread-safe.
 */
final class ReplicationBacklog {
    private static final int CHUNK_BYTES = 64 << 10;

    /** Appended bytes never change, so a capture shares the chunks. */
    private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();

    private final Set<Reader> readers = new HashSet<>();

    /** The offset of the first chunk's first byte. */
    private long base;

    /** The offset from which every replica has the stream. This one keeps earlier bytes while a reader needs them. */
    private long first;

    private long end;
    private boolean hasWaitingReader;

    /** The bytes from {@code first} to {@code end}, in chunks of which the first begins at {@code base}. */
    record Captured(long base, long first, long end, List<byte[]> chunks) {
        void write(DataOutput out) throws IOException {
            out.writeLong(first);
            out.writeLong(end);
            for (long at = first; at < end; ) {
                int within = (int) ((at - base) % CHUNK_BYTES);
                int length = (int) Math.min(CHUNK_BYTES - within, end - at);
                out.write(chunks.get((int) ((at - base) / CHUNK_BYTES)), within, length);
                at += length;
            }
        }
    }

    /** The position of one follower. */
    final class Reader implements AutoCloseable {
        private long position;

        private Reader(long position) {
            this.position = position;
        }

        long position() {
            synchronized (ReplicationBacklog.this) {
                return position;
            }
        }

        /**
         * Returns the next bytes, which are empty if none arrive in time.
         *
         * @throws IOException if the backlog has dropped them
         */
        ByteBuffer next(long timeoutMillis) throws IOException {
            return read(this, timeoutMillis);
        }

        @Override
        public void close() {
            synchronized (ReplicationBacklog.this) {
                readers.remove(this);
            }
        }
    }

    ReplicationBacklog(long offset) {
        base = offset;
        first = offset;
        end = offset;
    }

    static ReplicationBacklog read(DataInput in) throws IOException {
        ReplicationBacklog backlog = new ReplicationBacklog(in.readLong());
        byte[] buffer = new byte[CHUNK_BYTES];
        for (long left = in.readLong() - backlog.first; left > 0; left -= CHUNK_BYTES) {
            int length = (int) Math.min(CHUNK_BYTES, left);
            in.readFully(buffer, 0, length);
            backlog.append(ByteBuffer.wrap(buffer, 0, length), Long.MAX_VALUE, Long.MAX_VALUE);
        }
        return backlog;
    }

    synchronized long first() {
        return first;
    }

    synchronized long end() {
        return end;
    }

    synchronized int readerCount() {
        return readers.size();
    }

    synchronized Captured capture() {
        return new Captured(base, first, end, List.copyOf(chunks));
    }

    /**
     * @param size how many bytes all replicas keep
     * @param maxLag how many bytes this replica keeps for a slow reader
     */
    synchronized void append(ByteBuffer bytes, long size, long maxLag) {
        first = Math.max(first, end + bytes.remaining() - size);
        while (bytes.hasRemaining()) {
            int within = (int) ((end - base) % CHUNK_BYTES);
            if (within == 0) {
                dropOldChunks(maxLag);
                chunks.add(new byte[CHUNK_BYTES]);
            }
            int length = Math.min(bytes.remaining(), CHUNK_BYTES - within);
            bytes.get(chunks.getLast(), within, length);
            end += length;
        }
        if (hasWaitingReader) {
            hasWaitingReader = false;
            notifyAll();
        }
    }

    private void dropOldChunks(long maxLag) {
        long needed = Math.min(first, end);
        for (Reader reader : readers) {
            needed = end - reader.position > maxLag ? needed : Math.min(needed, reader.position);
        }
        for (; base + CHUNK_BYTES <= needed; base += CHUNK_BYTES) {
            chunks.remove();
        }
    }

    /** Returns null if the backlog lacks the offset. */
    synchronized @Nullable Reader openReader(long offset) {
        if (offset < base || offset > end) {
            return null;
        }
        Reader reader = new Reader(offset);
        readers.add(reader);
        return reader;
    }

    @SuppressWarnings("WaitNotInLoop") // the caller asks again
    private synchronized ByteBuffer read(Reader reader, long timeoutMillis) throws IOException {
        if (reader.position == end) {
            hasWaitingReader = true;
            try {
                wait(timeoutMillis);
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        }
        if (reader.position < base) {
            throw new IOException("it is further behind than the backlog reaches");
        } else if (reader.position == end) {
            return ByteBuffer.allocate(0);
        }
        Iterator<byte[]> newestFirst = chunks.descendingIterator();
        for (long later = chunks.size() - 1 - (reader.position - base) / CHUNK_BYTES; later > 0; later--) {
            newestFirst.next();
        }
        int within = (int) ((reader.position - base) % CHUNK_BYTES);
        int length = (int) Math.min(CHUNK_BYTES - within, end - reader.position);
        reader.position += length;
        return ByteBuffer.wrap(newestFirst.next(), within, length);
    }
}
