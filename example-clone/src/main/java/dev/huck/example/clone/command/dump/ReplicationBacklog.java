package dev.huck.example.clone.command.dump;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest bytes of a group's replication stream, at the offsets that all replicas share. The state machine's thread appends, and each
 * follower's thread reads. Only the offsets are replicated state: a replica may drop any bytes. Thread-safe.
 */
final class ReplicationBacklog {
    private static final int CHUNK_BYTES = 64 << 10;

    /** How far a reader may be behind the backlog's first byte. */
    private static final long MAX_OVERFLOW_BYTES = Runtime.getRuntime().maxMemory() / 4;

    /** A reader that is no further behind keeps its bytes when memory is short. */
    private static final int SPARED_CHUNKS = 16;

    /**
     * Appended bytes never change, so a capture shares the chunks. The reference is soft, because one write may need the memory
     * sooner than the node can {@link #reclaim} it. The JVM clears the reference only then, since the node uses it many times a second.
     */
    private SoftReference<ArrayDeque<byte[]>> softChunks = new SoftReference<>(new ArrayDeque<>());

    /** Keeps the chunks of a backlog that is so short that the node does not watch it. */
    private @Nullable ArrayDeque<byte[]> fewChunks;

    /**
     * The chunks before {@link #base} that a reader still needs, as after a write that is larger than the backlog. The references are
     * soft, because the readers of all shards together could exhaust the heap within one log entry.
     */
    private final ArrayDeque<SoftReference<byte[]>> overflow = new ArrayDeque<>();

    private final Set<Reader> readers = new HashSet<>();

    /** The captures that a snapshot may still write. The keys are weak, so that a finished snapshot needs no call. */
    private final Set<Captured> captures = Collections.newSetFromMap(new WeakHashMap<>());

    /** The offset of the first chunk's first byte. */
    private long base;

    /** The offset from which snapshots have the stream. */
    private long first;

    /** The end of the last whole write. Readers get no byte of a write that may still fail. */
    private long published;

    private long end;
    private boolean hasWaitingReader;

    /** The bytes from {@code first} to {@code end}, in chunks of which the first begins at {@code base}. */
    private record Bytes(long base, long first, long end, List<byte[]> chunks) {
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

    /** The backlog's part of a snapshot. It is written after all data, and loses its bytes if memory is reclaimed until then. */
    static final class Captured {
        private volatile Bytes bytes;

        private Captured(Bytes bytes) {
            this.bytes = bytes;
        }

        void write(DataOutput out) throws IOException {
            bytes.write(out);
        }

        private void dropBytes() {
            long end = bytes.end();
            bytes = new Bytes(end, end, end, List.of());
        }
    }

    /** The position of one follower. */
    final class Reader implements AutoCloseable {
        private long position;
        private long seenEnd;

        private Reader(long position) {
            this.position = position;
        }

        long position() {
            synchronized (ReplicationBacklog.this) {
                return position;
            }
        }

        /** @throws IOException if the backlog has dropped the next bytes */
        void requireNextBytes() throws IOException {
            synchronized (ReplicationBacklog.this) {
                if (position < oldest()) {
                    throw new IOException("it is further behind than the backlog reaches");
                }
            }
        }

        /**
         * Returns the next bytes, which are empty if none arrive in time.
         *
         * @param timeoutMillis 0 not to wait
         * @throws IOException if the backlog has dropped them
         */
        ByteBuffer next(long timeoutMillis) throws IOException {
            return read(this, timeoutMillis);
        }

        /** Whether bytes were appended since the last call, even if their write is still running. */
        boolean pollAppended() {
            synchronized (ReplicationBacklog.this) {
                boolean hasGrown = end != seenEnd;
                seenEnd = end;
                return hasGrown;
            }
        }

        /** Returns another reader at the same position. */
        Reader duplicate() {
            synchronized (ReplicationBacklog.this) {
                Reader other = new Reader(position);
                readers.add(other);
                return other;
            }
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
        published = offset;
        end = offset;
    }

    static ReplicationBacklog read(DataInput in) throws IOException {
        ReplicationBacklog backlog = new ReplicationBacklog(in.readLong());
        byte[] buffer = new byte[CHUNK_BYTES];
        for (long left = in.readLong() - backlog.first; left > 0; left -= CHUNK_BYTES) {
            int length = (int) Math.min(CHUNK_BYTES, left);
            in.readFully(buffer, 0, length);
            backlog.append(ByteBuffer.wrap(buffer, 0, length), Long.MAX_VALUE);
        }
        backlog.publish();
        return backlog;
    }

    synchronized long first() {
        return first;
    }

    /** Returns the offset after the last whole write. */
    synchronized long end() {
        return published;
    }

    synchronized int readerCount() {
        return readers.size();
    }

    synchronized Captured capture() {
        List<byte[]> chunks = List.copyOf(chunks());
        Captured captured = new Captured(new Bytes(base, first, end, chunks));
        captures.add(captured);
        return captured;
    }

    /** @param size how many bytes the backlog keeps without a reader */
    synchronized void append(ByteBuffer bytes, long size) {
        while (bytes.hasRemaining()) {
            // The JVM can't drop the chunks for an allocation while this method refers to them.
            byte[] allocated = (end - base) % CHUNK_BYTES == 0 ? new byte[CHUNK_BYTES] : null;
            ArrayDeque<byte[]> chunks = chunks();
            int within = (int) ((end - base) % CHUNK_BYTES);
            if (within == 0) {
                dropChunksBeforeFirst();
                chunks.add(allocated == null ? new byte[CHUNK_BYTES] : allocated);
                fewChunks = chunks.size() <= SPARED_CHUNKS + 1 ? chunks : null;
            }
            int length = Math.min(bytes.remaining(), CHUNK_BYTES - within);
            bytes.get(chunks.getLast(), within, length);
            end += length;
            first = Math.max(first, end - size);
        }
    }

    /** Leaves bytes out. No reader can pass the gap, so all earlier bytes are dropped too. */
    synchronized void skip(long bytes) {
        softChunks = new SoftReference<>(new ArrayDeque<>());
        fewChunks = null;
        overflow.clear();
        end += bytes;
        base = end;
        first = end;
    }

    /** Returns a task that takes back what is appended or skipped from now on. It can be run until {@link #publish}. */
    synchronized Runnable savepoint() {
        long offset = end;
        return () -> truncate(offset);
    }

    private synchronized void truncate(long offset) {
        ArrayDeque<byte[]> chunks = chunks();
        end = offset;
        if (offset < first) {
            skip(0);
            return;
        }
        while (!chunks.isEmpty() && base + (chunks.size() - 1L) * CHUNK_BYTES >= end) {
            chunks.removeLast();
        }
    }

    /** Lets the readers see the appended bytes, at the end of a write. */
    synchronized void publish() {
        published = end;
        if (!overflow.isEmpty() && !readers.isEmpty()) {
            dropUnreadOverflow();
        }
        if (hasWaitingReader) {
            hasWaitingReader = false;
            notifyAll();
        }
    }

    /** Call this method before reading an offset, which it changes if the JVM has dropped the chunks. */
    private ArrayDeque<byte[]> chunks() {
        ArrayDeque<byte[]> chunks = softChunks.get();
        while (chunks == null) {
            skip(0);
            chunks = softChunks.get();
        }
        return chunks;
    }

    private long oldest() {
        return base - (long) overflow.size() * CHUNK_BYTES;
    }

    private void dropChunksBeforeFirst() {
        ArrayDeque<byte[]> chunks = chunks();
        for (; base + CHUNK_BYTES <= first; base += CHUNK_BYTES) {
            overflow.add(new SoftReference<>(chunks.remove()));
        }
        dropUnreadOverflow();
    }

    private void dropUnreadOverflow() {
        long needed = base;
        for (Reader reader : readers) {
            if (reader.position >= Math.max(oldest(), base - MAX_OVERFLOW_BYTES)) {
                needed = Math.min(needed, reader.position);
            }
        }
        while (oldest() + CHUNK_BYTES <= needed) {
            overflow.remove();
        }
    }

    /** Returns the bytes that {@link #reclaim} frees at least. */
    synchronized long reclaimableBytes() {
        return (long) Math.max(0, chunks().size() + overflow.size() - 1 - SPARED_CHUNKS) * CHUNK_BYTES;
    }

    /** Drops all bytes but those of the readers that keep up. */
    synchronized void reclaim() {
        captures.forEach(Captured::dropBytes);
        fewChunks = chunks();
        first = Math.max(first, base + Math.max(0, fewChunks.size() - 1L) * CHUNK_BYTES);
        dropChunksBeforeFirst();
        while (overflow.size() > SPARED_CHUNKS) {
            overflow.remove();
        }
    }

    /** Returns null if the backlog lacks the offset. */
    synchronized @Nullable Reader openReader(long offset) {
        chunks();
        if (offset < oldest() || offset > published) {
            return null;
        }
        Reader reader = new Reader(offset);
        readers.add(reader);
        return reader;
    }

    @SuppressWarnings("WaitNotInLoop") // the caller asks again
    private synchronized ByteBuffer read(Reader reader, long timeoutMillis) throws IOException {
        if (reader.position == published && timeoutMillis > 0) {
            hasWaitingReader = true;
            try {
                wait(timeoutMillis);
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        }
        ArrayDeque<byte[]> chunks = chunks();
        reader.requireNextBytes();
        if (reader.position == published) {
            return ByteBuffer.allocate(0);
        }
        long number = Math.floorDiv(reader.position - base, CHUNK_BYTES);
        byte[] chunk = number >= 0
                ? nth(chunks, number)
                : nth(overflow, overflow.size() + number).get();
        if (chunk == null) {
            overflow.clear();
            throw new IOException("this node needed the memory of the bytes that it lacks");
        }
        int within = Math.floorMod(reader.position - base, CHUNK_BYTES);
        int length = (int) Math.min(CHUNK_BYTES - within, published - reader.position);
        reader.position += length;
        return ByteBuffer.wrap(chunk, within, length);
    }

    /** Searches from the nearer end, where a reader usually is. */
    private static <T> T nth(ArrayDeque<T> deque, long index) {
        boolean isEarly = index < deque.size() / 2;
        Iterator<T> elements = isEarly ? deque.iterator() : deque.descendingIterator();
        for (long skipped = isEarly ? index : deque.size() - 1 - index; skipped > 0; skipped--) {
            elements.next();
        }
        return elements.next();
    }
}
