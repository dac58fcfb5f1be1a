package dev.huck.json;

import dev.huck.btree.WritableTree;
import java.io.DataInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link TableSnapshot} has written behind its marker, without the classes of the service. */
final class TableSnapshotReader {
    /** Receives the entries of a table or an index, in order. */
    interface EntryConsumer {
        void accept(byte[] key, byte[] value) throws IOException;
    }

    /** @param isReference whether a reference follows in place of the entries */
    record Tree(ServiceSchema.Stored description, boolean isReference) {}

    final int version;
    final int droppedVersion;
    final long fieldSignalDue;
    final boolean isFull;
    final ServiceSchema schema;
    final Map<String, byte[]> values = new LinkedHashMap<>();

    /** The first row that each index lacks, by the name of the index; null for a complete index. */
    final Map<String, byte @Nullable []> firstMissingRows = new LinkedHashMap<>();

    private final DataInput in;
    private int treesLeft;

    /** The length of the current tree's first block. */
    private int firstLength;

    TableSnapshotReader(DataInput in) throws IOException {
        this.in = in;
        ByteReader header = readBlock();
        version = header.readInt();
        droppedVersion = header.readInt();
        fieldSignalDue = header.readLong();
        isFull = header.readByte() != 0;
        schema = ServiceSchema.parse(new String(readBlock().readRest(), StandardCharsets.UTF_8));
        for (ByteReader fields = readBlock(); fields.hasRemaining(); ) {
            values.put(fields.readString(), fields.readArray());
        }
        for (ByteReader indexes = readBlock(); indexes.hasRemaining(); ) {
            firstMissingRows.put(indexes.readString(), indexes.readByte() == 0 ? null : indexes.readArray());
        }
        treesLeft = in.readInt();
    }

    private ByteReader readBlock() throws IOException {
        return readBlock(in.readInt());
    }

    private ByteReader readBlock(int length) throws IOException {
        return new ByteReader(JsonMachine.readGrowing(in, new byte[0], length));
    }

    ServiceSchema.Stored describe(String name) throws IOException {
        ServiceSchema.Stored stored = schema.findStored(name);
        if (stored == null) {
            throw new IOException("the snapshot is damaged: its schema lacks " + name);
        }
        return stored;
    }

    RowLayout layout(boolean isKey) {
        return new RowLayout(schema, version, isKey);
    }

    /** Returns the next table, or after all tables the next index; null at the end. The caller must then read its entries or its reference. */
    @Nullable
    Tree nextTree() throws IOException {
        if (treesLeft == 0) {
            return null;
        }
        treesLeft--;
        ByteReader title = readBlock();
        firstLength = in.readInt();
        return new Tree(describe(title.readString()), firstLength == TableSnapshot.STORED);
    }

    void readReference(WritableTree empty) throws IOException {
        empty.readReference(in);
    }

    void readEntries(EntryConsumer consumer) throws IOException {
        for (ByteReader block = readBlock(firstLength); block.hasRemaining(); block = readBlock()) {
            while (block.hasRemaining()) {
                consumer.accept(block.readArray(), block.readArray());
            }
        }
    }
}
