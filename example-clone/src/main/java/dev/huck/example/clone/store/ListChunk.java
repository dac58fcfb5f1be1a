package dev.huck.example.clone.store;

import dev.huck.btree.CopyOnWriteBTree;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Consecutive elements of a list, packed into one array: the element count (8 bits), then the length and bytes of each
 * element. Immutable.
 */
public final class ListChunk {
    /** A chunk is small because a push copies it, but not smaller because each chunk has about 40 bytes of overhead. */
    private static final int MAX_BYTES = 1_024;

    private static final int MAX_ELEMENTS = 128;
    /** A length byte with this value means that the real length of the element follows in 32 bits. */
    private static final int LONG_LENGTH_MARKER = 0xff;

    static final ListChunk EMPTY = new ListChunk(new byte[1]);

    private final byte[] bytes;

    ListChunk(byte[] bytes) {
        this.bytes = bytes;
    }

    static ListChunk of(List<byte[]> elements) {
        int length = 1;
        for (byte[] element : elements) {
            length += encodedLength(element);
        }
        ByteBuffer all = ByteBuffer.allocate(length).put((byte) elements.size());
        elements.forEach(element -> write(element, all));
        return new ListChunk(all.array());
    }

    byte[] bytes() {
        return bytes;
    }

    int size() {
        return size(bytes[0]);
    }

    /** Returns the number of elements in a chunk, given the first byte of the chunk. */
    static int size(byte first) {
        return first & 0xff;
    }

    boolean canFit(byte[] element) {
        return size() == 0 || (size() < MAX_ELEMENTS && bytes.length + encodedLength(element) <= MAX_BYTES);
    }

    /** Whether the chunk should be split. A chunk with a single element is never split. */
    boolean isTooLarge() {
        return size() > 1 && (size() > MAX_ELEMENTS || bytes.length > MAX_BYTES);
    }

    ListChunk with(byte[] element, boolean atLeft) {
        ByteBuffer all = ByteBuffer.allocate(bytes.length + encodedLength(element));
        all.put((byte) (size() + 1));
        if (atLeft) {
            write(element, all);
        }
        all.put(bytes, 1, bytes.length - 1);
        if (!atLeft) {
            write(element, all);
        }
        return new ListChunk(all.array());
    }

    private static int encodedLength(byte[] element) {
        return element.length + (element.length < LONG_LENGTH_MARKER ? 1 : 1 + Integer.BYTES);
    }

    private static void write(byte[] element, ByteBuffer out) {
        if (element.length < LONG_LENGTH_MARKER) {
            out.put((byte) element.length);
        } else {
            out.put((byte) LONG_LENGTH_MARKER).putInt(element.length);
        }
        out.put(element);
    }

    /** Returns the elements from index {@code from} (inclusive) to index {@code to} (exclusive). */
    List<byte[]> elements(int from, int to) {
        List<byte[]> elements = new ArrayList<>(to - from);
        ByteBuffer in = ByteBuffer.wrap(bytes).position(start(from));
        for (int i = from; i < to; i++) {
            byte[] element = new byte[length(in)];
            in.get(element);
            elements.add(element);
        }
        return elements;
    }

    /** Returns a new chunk with only the elements in the given index range. */
    ListChunk slice(int from, int to) {
        int start = start(from);
        byte[] part = Arrays.copyOfRange(bytes, start - 1, start(to));
        part[0] = (byte) (to - from);
        return new ListChunk(part);
    }

    /** Returns the byte offset at which an element starts, or the end offset if the index equals the element count. */
    private int start(int index) {
        ByteBuffer in = ByteBuffer.wrap(bytes).position(1);
        for (int i = 0; i < index; i++) {
            int length = length(in);
            in.position(in.position() + length);
        }
        return in.position();
    }

    /**
     * Returns a tree visitor that extracts a range of elements from the chunks of a list, which it must visit in order.
     *
     * @param skipped the number of leading elements to skip
     * @param count the number of elements to extract
     * @param consumer receives the extracted elements
     */
    public static CopyOnWriteBTree.EntryVisitor elementVisitor(long skipped, long count, Consumer<byte[]> consumer) {
        long[] skip = {skipped};
        long[] left = {count};
        return (chunkKey, marked, bytes, offset, length) -> {
            int here = size(bytes[offset]);
            int from = (int) Math.min(here, skip[0]);
            int to = (int) Math.min(here, from + left[0]);
            if (from < to) {
                new ListChunk(Arrays.copyOfRange(bytes, offset, offset + length))
                        .elements(from, to)
                        .forEach(consumer);
            }
            skip[0] -= from;
            left[0] -= to - from;
            return left[0] > 0;
        };
    }

    private static int length(ByteBuffer in) {
        int length = in.get() & 0xff;
        return length == LONG_LENGTH_MARKER ? in.getInt() : length;
    }
}
