package dev.huck.example.clone.data;

import java.nio.ByteBuffer;

/**
 * The content stored at the key of a list: the location of its {@link Chunk}s and its length.
 *
 * @param id the collection number of the list in the {@link Elements}
 * @param first the number of the first chunk
 * @param last the number of the last chunk; chunk numbers may have gaps
 * @param size the number of elements in the list
 */
public record ListHead(long id, long first, long last, long size) {

    public static ListHead of(byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        return new ListHead(in.getLong(), in.getLong(), in.getLong(), in.getLong());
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
