package dev.huck.example.clone.store;

import java.nio.ByteBuffer;

/**
 * The content stored at the key of a list: the location of its {@link ListChunk}s and its length.
 *
 * @param id the collection number of the list in the {@link CollectionElementStore}
 * @param first the number of the first chunk
 * @param last the number of the last chunk; chunk numbers may have gaps
 * @param size the number of elements in the list
 */
public record ListHeader(long id, long first, long last, long size) {

    public static ListHeader of(byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        return new ListHeader(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    byte[] content() {
        return ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(id)
                .putLong(first)
                .putLong(last)
                .putLong(size)
                .array();
    }
}
