package dev.huck.json;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.huck.raft.api.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** A state's JSON and its hints, which any thread may write with their length. It has many small arrays, so it is never copied whole. */
final class JsonSnapshot implements Snapshot {
    private final JsonMapper json;
    private final Class<?> stateClass;
    private final ObjectWriter laterWriter;
    private LargeCollections large = new LargeCollections(true);
    /** The JVM gives these up before it runs out of memory, which could strike any thread and end the node. */
    private final SoftReference<List<byte[]>> chunks = new SoftReference<>(new ArrayList<>());

    /**
     * Writes a state, without changing it.
     *
     * @throws IOException if a restore would yield another state; the message names the field
     */
    JsonSnapshot(JsonMapper json, ObjectWriter writer, Object state, JsonRestoreCollectionPreserver initialCollections)
            throws IOException {
        this.json = json;
        stateClass = state.getClass();
        laterWriter = writer.getAttributes().getAttribute(AddedFields.class) instanceof AddedFields added
                ? writer.withAttribute(AddedFields.class, added.copy())
                : writer;
        Map<String, RestoreHint> hints;
        try {
            ObjectWriter shortening = writer.withAttribute(LargeCollections.class, large);
            ObjectIndex written = ObjectIndex.write(shortening, state, stateClass);
            if (!large.isSeparateFrom(written)) {
                large = new LargeCollections(false);
                shortening = writer.withAttribute(LargeCollections.class, large);
                written = ObjectIndex.write(shortening, state, stateClass);
            }
            if (large.isEmpty()) {
                chunks().add(written.json());
            } else {
                writer.writeValue(new ChunkStream(), state);
            }
            try {
                hints = new JsonTrialRestore(json, shortening, state, written, initialCollections).run();
            } catch (IOException e) {
                if (large.isEmpty()) {
                    throw e;
                }
                // A constructor may insist on all elements of its collection.
                ObjectIndex whole = ObjectIndex.write(writer, state, stateClass);
                hints = new JsonTrialRestore(json, writer, state, whole, initialCollections).run();
            }
        } catch (JsonMappingException e) {
            throw StateErrors.unwritable(state, e);
        }
        if (!hints.isEmpty()) {
            append((byte) '\n');
            chunks().add(JsonStateCodec.ANNOTATED.writeValueAsBytes(hints));
        }
    }

    private List<byte[]> chunks() {
        List<byte[]> kept = chunks.get();
        if (kept == null) {
            throw new OutOfMemoryError(
                    "the heap has no room for the state's JSON: delete data, start the node with a larger heap, or"
                            + " make the largest field a Table");
        }
        return kept;
    }

    void append(byte last) {
        chunks().add(new byte[] {last});
    }

    @Override
    public void writeTo(DataOutput out) throws IOException {
        checkLargeCollections();
        long length = chunks().stream().mapToLong(chunk -> chunk.length).sum();
        if (length > Integer.MAX_VALUE - Long.BYTES) {
            throw new IOException("the state has more than 2 GiB of JSON: make its largest field a Table");
        }
        out.writeInt((int) length);
        for (int i = 0; i < chunks().size(); i++) {
            out.write(chunks().get(i));
        }
    }

    /** Returns what {@link #writeTo} writes after the length. */
    byte[] toByteArray() throws IOException {
        checkLargeCollections();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        chunks().forEach(all::writeBytes);
        return all.toByteArray();
    }

    private void checkLargeCollections() throws IOException {
        if (!large.isEmpty()) {
            List<ByteArrayInputStream> parts =
                    chunks().stream().map(ByteArrayInputStream::new).toList();
            large.check(json, laterWriter, new SequenceInputStream(Collections.enumeration(parts)), stateClass);
        }
    }

    private final class ChunkStream extends OutputStream {
        @Override
        public void write(int value) {
            append((byte) value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            chunks().add(Arrays.copyOfRange(bytes, offset, offset + length));
        }
    }
}
