package dev.huck.server;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * Passes lines to a stream that may block, without blocking the callers. The lines wait in a ring buffer for a thread
 * that writes them. If the buffer is full, the oldest lines are dropped, because the newest say why a node stopped.
 *
 * <p>Nothing is allocated for a line, so a node with a full heap can still report that. Thread-safe.
 */
final class NonBlockingOutputStream extends OutputStream {
    /** A write of this size to a pipe is atomic, so the lines of processes that share a pipe do not mix. */
    private static final int CHUNK_BYTES = 4096;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final PrintStream target;
    private final AtomicLong droppedTotal;
    private final LongFunction<byte[]> gapNotice;
    private final byte[] ring;
    private final byte[] chunk = new byte[CHUNK_BYTES];

    /** The positions of the first waiting byte and after the last one, counted since the start. */
    private long head;

    private long tail;
    private long unreportedDrops;
    private boolean isWriting;
    /** Whether the rest of a line that is longer than the buffer is being dropped. */
    private boolean isSkippingLine;

    /** Whether the target has received only a part of its last line. Only the writing thread uses this. */
    private boolean isInsideLine;

    private NonBlockingOutputStream(
            PrintStream target, int capacity, AtomicLong droppedTotal, LongFunction<byte[]> gapNotice) {
        this.target = target;
        this.ring = new byte[capacity];
        this.droppedTotal = droppedTotal;
        this.gapNotice = gapNotice;
    }

    /**
     * Creates a stream and starts its daemon thread.
     *
     * @param droppedTotal is incremented for each dropped line
     * @param gapNotice returns the line that replaces a number of dropped lines
     */
    static NonBlockingOutputStream start(
            String name, PrintStream target, int capacity, AtomicLong droppedTotal, LongFunction<byte[]> gapNotice) {
        NonBlockingOutputStream stream = new NonBlockingOutputStream(target, capacity, droppedTotal, gapNotice);
        Thread writer = new Thread(stream::writeForever, name);
        writer.setDaemon(true);
        writer.start();
        return stream;
    }

    @Override
    public synchronized void write(int value) {
        add((byte) value);
        notifyAll();
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        for (int i = 0; i < length; i++) {
            add(bytes[offset + i]);
        }
        notifyAll();
    }

    private void add(byte value) {
        if (tail - head == ring.length) {
            dropOldestLine();
        }
        if (isSkippingLine) {
            isSkippingLine = value != '\n';
        } else {
            ring[(int) (tail++ % ring.length)] = value;
        }
    }

    private void dropOldestLine() {
        boolean hasEnded = false;
        while (head < tail && !hasEnded) {
            hasEnded = ring[(int) (head++ % ring.length)] == '\n';
        }
        isSkippingLine = !hasEnded;
        unreportedDrops++;
        droppedTotal.incrementAndGet();
    }

    /** Waits until the target has received everything, but at most for the given time. */
    synchronized void awaitWritten(long millis) {
        long end = System.nanoTime() + millis * NANOS_PER_MILLI;
        try {
            for (long left = millis; left > 0 && (isWriting || hasWork()); ) {
                wait(left);
                left = (end - System.nanoTime()) / NANOS_PER_MILLI;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean hasWork() {
        return head < tail || unreportedDrops > 0;
    }

    private void writeForever() {
        while (true) {
            try {
                writeNext();
            } catch (InterruptedException | OutOfMemoryError e) {
                // The process has no other way to write, so this thread must go on.
            }
        }
    }

    private void writeNext() throws InterruptedException {
        long drops;
        int length;
        synchronized (this) {
            isWriting = false;
            notifyAll();
            while (!hasWork()) {
                wait();
            }
            isWriting = true;
            drops = unreportedDrops;
            unreportedDrops = 0;
            length = drops > 0 ? 0 : takeChunk();
        }
        if (drops > 0) {
            if (isInsideLine) {
                target.write('\n');
                isInsideLine = false;
            }
            target.writeBytes(gapNotice.apply(drops));
        } else {
            target.write(chunk, 0, length);
            isInsideLine = chunk[length - 1] != '\n';
        }
        target.flush();
    }

    /** Moves as many whole lines as fit into the chunk, or else a part of one line. Returns their length. */
    private int takeChunk() {
        int available = (int) Math.min(CHUNK_BYTES, tail - head);
        int wholeLines = 0;
        for (int i = 0; i < available; i++) {
            chunk[i] = ring[(int) ((head + i) % ring.length)];
            if (chunk[i] == '\n') {
                wholeLines = i + 1;
            }
        }
        int length = wholeLines > 0 ? wholeLines : available;
        head += length;
        return length;
    }
}
