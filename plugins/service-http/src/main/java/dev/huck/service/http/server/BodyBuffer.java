package dev.huck.service.http.server;

import dev.huck.service.http.Resource;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/** Collects a request's body. All long bodies of the process share one limit, so that many clients together can't fill the heap. */
final class BodyBuffer {
    static final long MAX_TOTAL_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private static final byte[] EMPTY = {};
    private static final AtomicLong totalBytes = new AtomicLong();

    /** The announced length, or else the resource's limit. */
    private final int maxLength;

    private byte[] bytes = EMPTY;
    private int length;
    private long reservedBytes;

    /** Changes the bytes that all long bodies take, and returns their new sum. */
    static long addToTotal(long bytes) {
        return totalBytes.addAndGet(bytes);
    }

    BodyBuffer(int maxLength) {
        this.maxLength = maxLength;
    }

    int length() {
        return length;
    }

    /** Returns false if the heap has no room for the part. Memory is taken as bytes arrive, whatever the client has announced. */
    boolean append(ByteBuf part) {
        int added = part.readableBytes();
        if (added > bytes.length - length) {
            int capacity = (int) Math.max(length + added, Math.min(maxLength, 2L * bytes.length));
            if (capacity > Resource.SHORT_BODY && !reserve(capacity)) {
                return false;
            }
            bytes = Arrays.copyOf(bytes, capacity);
        }
        part.getBytes(part.readerIndex(), bytes, length, added);
        length += added;
        return true;
    }

    private boolean reserve(int capacity) {
        long total = addToTotal(capacity - reservedBytes);
        reservedBytes = capacity;
        return total <= MAX_TOTAL_BYTES || total == capacity; // A resource's own limit decides for a single body.
    }

    /** Returns the complete body. */
    byte[] toArray() {
        bytes = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        return bytes;
    }

    /** Called when the request is answered, or its connection has ended. */
    void release() {
        if (reservedBytes > 0) {
            addToTotal(-reservedBytes);
            reservedBytes = 0;
        }
    }
}
