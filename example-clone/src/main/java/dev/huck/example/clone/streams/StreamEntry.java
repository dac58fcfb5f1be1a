package dev.huck.example.clone.streams;

import dev.huck.raft.api.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a stream.
 *
 * @param id its ID
 * @param words a field, its value, the next field, and so on; fields may repeat
 */
public record StreamEntry(StreamId id, List<byte[]> words) {
    /** Instead of a length of one byte: one of four bytes follows. */
    private static final int LONG = 0xff;
    /** What Java needs for one, beside its bytes. */
    private static final long ARRAY = 24;

    /** The words, each after its length. */
    byte[] encode() {
        int size = 0;
        for (byte[] word : words) {
            size += word.length + (word.length < LONG ? 1 : 1 + Integer.BYTES);
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        for (byte[] word : words) {
            out.put((byte) Math.min(word.length, LONG));
            if (word.length >= LONG) {
                out.putInt(word.length);
            }
            out.put(word);
        }
        return out.array();
    }

    /** Roughly the memory that it takes like this. */
    long size() {
        long size = 0;
        for (byte[] word : words) {
            size += word.length + ARRAY;
        }
        return size;
    }

    static StreamEntry decode(StreamId id, ByteBuffer in) {
        List<byte[]> words = new ArrayList<>();
        while (in.hasRemaining()) {
            int length = Byte.toUnsignedInt(in.get());
            byte[] word = new byte[length == LONG ? in.getInt() : length];
            in.get(word);
            words.add(word);
        }
        return new StreamEntry(id, words);
    }

    /** Stands for a pending entry that the stream no longer has. */
    static StreamEntry deleted(StreamId id) {
        return new StreamEntry(id, List.of());
    }

    void write(Reply reply) {
        reply.array(2);
        reply.text(id.toString());
        if (words.isEmpty()) {
            reply.nilArray();
        } else {
            reply.array(words.size());
            words.forEach(reply::bulk);
        }
    }

    static void write(Reply reply, List<StreamEntry> entries) {
        reply.array(entries.size());
        entries.forEach(entry -> entry.write(reply));
    }
}
