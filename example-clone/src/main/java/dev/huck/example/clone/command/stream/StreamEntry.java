package dev.huck.example.clone.command.stream;

import dev.huck.raft.api.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a stream.
 *
 * @param id the ID of the entry
 * @param words alternating field names and values; a field name may repeat
 */
public record StreamEntry(StreamId id, List<byte[]> words) {
    /** A length byte with this value means that the real length follows in four bytes. */
    private static final int LONG_LENGTH_MARKER = 0xff;
    /** The heap overhead of one Java byte array. */
    private static final long ARRAY_OVERHEAD_BYTES = 24;

    /** Encodes the field names and values, each preceded by its length. */
    byte[] encode() {
        int size = 0;
        for (byte[] word : words) {
            size += word.length + (word.length < LONG_LENGTH_MARKER ? 1 : 1 + Integer.BYTES);
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        for (byte[] word : words) {
            out.put((byte) Math.min(word.length, LONG_LENGTH_MARKER));
            if (word.length >= LONG_LENGTH_MARKER) {
                out.putInt(word.length);
            }
            out.put(word);
        }
        return out.array();
    }

    /** Estimates the heap memory of this decoded entry, in bytes. */
    long size() {
        long size = 0;
        for (byte[] word : words) {
            size += word.length + ARRAY_OVERHEAD_BYTES;
        }
        return size;
    }

    static StreamEntry decode(StreamId id, ByteBuffer in) {
        List<byte[]> words = new ArrayList<>();
        while (in.hasRemaining()) {
            int length = Byte.toUnsignedInt(in.get());
            byte[] word = new byte[length == LONG_LENGTH_MARKER ? in.getInt() : length];
            in.get(word);
            words.add(word);
        }
        return new StreamEntry(id, words);
    }

    /** Returns a placeholder for a pending entry that has been deleted from the stream. */
    static StreamEntry deleted(StreamId id) {
        return new StreamEntry(id, List.of());
    }

    void write(Reply reply) {
        reply.array(2);
        writeParts(reply);
    }

    /** Writes the ID and the words as two elements. */
    void writeParts(Reply reply) {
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
