package dev.huck.example.clone.store;

import dev.huck.btree.BTreePrefixView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * A list that is opened for one command. The key stores the length of the list and the range of its {@link ListChunk}
 * numbers, so the caller must store the content again after a change.
 */
public final class ListValue {
    private final CollectionElementStore store;
    private final BTreePrefixView chunks;
    private final long id;
    /** The lowest and highest chunk numbers. Removing elements may leave gaps between these two numbers. */
    private long first;

    private long last;
    private long size;

    ListValue(CollectionElementStore elements, ListHeader head) {
        store = elements;
        id = head.id();
        chunks = elements.region(id, 0);
        first = head.first();
        last = head.last();
        size = head.size();
    }

    public static ListValue create(CollectionElementStore elements) {
        return new ListValue(elements, new ListHeader(elements.create(), 0, 0, 0));
    }

    private ListChunk chunk(long number) {
        byte[] bytes = chunks.get(chunkKey(number));
        return bytes == null ? ListChunk.EMPTY : new ListChunk(bytes);
    }

    /** Stores a chunk, or removes the chunk if it is empty. */
    private void set(long number, ListChunk chunk) {
        if (chunk.size() == 0) {
            chunks.remove(chunkKey(number));
        } else {
            chunks.put(chunkKey(number), chunk.bytes());
        }
    }

    /** Encodes a chunk number as a tree key, so that negative numbers sort before positive numbers. */
    private static byte[] chunkKey(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array();
    }

    /** Returns the content to store at the key of the list. */
    public byte[] content() {
        return new ListHeader(id, first, last, size).content();
    }

    public long size() {
        return size;
    }

    public void push(byte[] element, boolean atLeft) {
        long number = end(atLeft);
        ListChunk chunk = chunk(number);
        if (!chunk.canFit(element)) {
            number += atLeft ? -1 : 1;
            moveEnd(atLeft, number);
            chunk = ListChunk.EMPTY;
        }
        set(number, chunk.with(element, atLeft));
        size++;
    }

    /** Passes the elements of a range to the visitor, in list order. */
    public void visit(IndexRange range, Consumer<byte[]> visitor) {
        long number = first;
        long before = 0;
        // The range starts in the second half of the list, so search for its first chunk from the end.
        if (range.from() > size / 2) {
            number = last;
            before = size - chunk(number).size();
            while (before > range.from()) {
                number--;
                before -= chunk(number).size();
            }
        }
        // The count is capped because the chunks of another list follow in the tree.
        long count = Math.min(range.count(), size - range.from());
        chunks.visit(chunkKey(number), ListChunk.elementVisitor(range.from() - before, count, visitor));
    }

    public List<byte[]> elements(IndexRange range) {
        List<byte[]> found = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = store.newCounter();
        visit(range, element -> found.add(allocations.add(element)));
        return found;
    }

    /** Replaces the element at an index. */
    public void set(long index, byte[] element) {
        change(index, (elements, at) -> elements.set(at, element));
    }

    /** Inserts an element before the existing element at an index. */
    public void insert(long index, byte[] element) {
        change(index, (elements, at) -> elements.add(at, element));
        size++;
    }

    private void change(long index, ObjIntConsumer<List<byte[]>> change) {
        long[] before = {0};
        long[] number = {first};
        chunks.visit(chunkKey(first), (chunkKey, marked, bytes, offset, length) -> {
            int here = ListChunk.size(bytes[offset]);
            number[0] = ByteBuffer.wrap(chunkKey).getLong() ^ Long.MIN_VALUE;
            before[0] += here;
            return before[0] <= index;
        });
        ListChunk chunk = chunk(number[0]);
        List<byte[]> elements = chunk.elements(0, chunk.size());
        change.accept(elements, (int) (index - (before[0] - chunk.size())));
        store(number[0], elements);
    }

    /** Stores elements as one chunk, or splits them into several chunks and renumbers all later chunks. */
    private void store(long number, List<byte[]> elements) {
        ListChunk chunk = ListChunk.of(elements);
        if (!chunk.isTooLarge()) {
            set(number, chunk);
            return;
        }
        for (long after = last; after > number; after--) {
            set(after + 1, chunk(after));
        }
        last++;
        int half = elements.size() / 2;
        store(number + 1, elements.subList(half, elements.size()));
        store(number, elements.subList(0, half));
    }

    /** Removes the given number of elements from one end of the list. */
    public void removeFromEnd(long count, boolean atLeft) {
        long left = Math.min(count, size);
        size -= left;
        while (left > 0) {
            long number = end(atLeft);
            ListChunk chunk = chunk(number);
            int here = chunk.size();
            int gone = (int) Math.min(left, here);
            set(number, atLeft ? chunk.slice(gone, here) : chunk.slice(0, here - gone));
            left -= gone;
            skipEmptyChunks(atLeft);
        }
    }

    /**
     * Removes occurrences of an element from the list.
     *
     * @param limit the maximum number of occurrences to remove; 0 for all
     * @param fromLeft whether the search starts at the head of the list
     * @return the number of removed elements
     */
    public long remove(byte[] element, long limit, boolean fromLeft) {
        long before = size;
        long wanted = limit == 0 ? size : limit;
        long from = end(fromLeft);
        long count = last - first + 1;
        for (long i = 0; i < count && before - size < wanted; i++) {
            removeFrom(fromLeft ? from + i : from - i, element, wanted - (before - size), fromLeft);
        }
        skipEmptyChunks(true);
        skipEmptyChunks(false);
        return before - size;
    }

    private void removeFrom(long number, byte[] element, long limit, boolean fromLeft) {
        ListChunk chunk = chunk(number);
        List<byte[]> all = chunk.elements(0, chunk.size());
        long found = 0;
        for (int i = 0; i < chunk.size() && found < limit; i++) {
            int at = fromLeft ? i - (int) found : chunk.size() - 1 - i;
            if (Arrays.equals(all.get(at), element)) {
                all.remove(at);
                found++;
            }
        }
        if (found > 0) {
            set(number, ListChunk.of(all));
            size -= found;
        }
    }

    private long end(boolean atLeft) {
        return atLeft ? first : last;
    }

    private void moveEnd(boolean atLeft, long number) {
        if (atLeft) {
            first = number;
        } else {
            last = number;
        }
    }

    /** Moves the first or last chunk number inward until it refers to a non-empty chunk. */
    private void skipEmptyChunks(boolean atLeft) {
        while (first < last && chunk(end(atLeft)).size() == 0) {
            moveEnd(atLeft, end(atLeft) + (atLeft ? 1 : -1));
        }
    }
}
