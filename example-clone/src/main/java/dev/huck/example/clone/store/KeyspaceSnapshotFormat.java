package dev.huck.example.clone.store;

import dev.huck.btree.BTreeBulkLoader;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.raft.api.CommandException;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot format: version (32 bits), number of entries (64 bits), then each key and value, in ascending order of the
 * keys. Strings are preceded by their length (32 bits). Numbers are big-endian. The engine adds a checksum.
 *
 * <p>Since version 2, {@link #MARKED} may replace the length of a value. The type (8 bits), deadline (64 bits) and
 * content of the value then follow. If the value has elements in the collection store, its content has 0 as the
 * collection number, and is followed by the number of elements (64 bits) and their keys and values.
 *
 * <p>The entries above belong to database 0. Version 2 continues with: the number of other non-empty databases (8
 * bits), and for each its number (8 bits) and entries; the {@link KeyAccessStats} of each database, as entries; the key change
 * times for {@code WATCH}, as a bucket count followed by each bucket (32 bits) and its time (64 bits); the start time
 * of access tracking (64 bits); the number of {@link ReplicatedSettings} (8 bits), and the name and value of each setting in the
 * format of {@link DataOutput#writeUTF}.
 *
 * <p>Version 3 has the same layout, but hashes may have fields with a TTL ({@link HashValue}).
 *
 * <p>Version 4 ends with the {@link MovableDeadlines} and the {@link RecentKeyChanges}.
 *
 * <p>Version 3, which Huck 1.0 reads, is written until the data needs version 4.
 */
public final class KeyspaceSnapshotFormat {
    private static final int FIRST_VERSION = 1;
    private static final int TYPES_VERSION = 2;
    private static final int FIELD_DEADLINES_VERSION = 3;

    /** The newest format version. All earlier versions can be read too. */
    static final int VERSION = 4;
    /** A marker in place of a string length, which announces a value with a type and a deadline. */
    private static final int MARKED = -1;

    private KeyspaceSnapshotFormat() {}

    /** Writes captured databases as a snapshot. The live data may change concurrently. */
    public static void write(Database.CapturedDatabases image, DataOutput out) throws IOException {
        boolean isNewest =
                !image.movableDeadlines().isEmpty() || image.recentChanges().isInUse();
        out.writeInt(isNewest ? VERSION : FIELD_DEADLINES_VERSION);
        writeDatabases(image, out);
        writeChanges(image.watchVersions(), out);
        out.writeLong(image.trackedSince());
        Map<String, String> settings = image.settings().stored();
        out.writeByte(settings.size());
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            out.writeUTF(setting.getKey());
            out.writeUTF(setting.getValue());
        }
        if (isNewest) {
            image.movableDeadlines().write(out);
            image.recentChanges().write(out);
        }
    }

    /** Writes only the entries and the access statistics of all databases. */
    public static void writeDatabases(Database.CapturedDatabases image, DataOutput out) throws IOException {
        for (Map.Entry<Integer, DatabaseContents.CapturedContents> each :
                image.databases().entrySet()) {
            DatabaseContents.CapturedContents contents = each.getValue();
            if (each.getKey() != 0) {
                out.writeByte(each.getKey());
            }
            write(contents.keys(), contents.elements(), out);
            if (each.getKey() == 0) {
                out.writeByte(image.databases().size() - 1);
            }
        }
        for (DatabaseContents.CapturedContents contents : image.databases().values()) {
            write(contents.accessStats(), contents.elements(), out);
        }
    }

    private static void write(
            CopyOnWriteBTree.CapturedView entries, CopyOnWriteBTree.CapturedView elements, DataOutput out)
            throws IOException {
        out.writeLong(entries.size());
        EntryWriter writer = new EntryWriter(elements, out);
        entries.visit(new byte[0], writer);
        writer.finish(entries.size());
    }

    private static void writeChanges(long[] changes, DataOutput out) throws IOException {
        out.writeInt((int) Arrays.stream(changes).filter(time -> time != 0).count());
        for (int bucket = 0; bucket < changes.length; bucket++) {
            if (changes[bucket] != 0) {
                out.writeInt(bucket);
                out.writeLong(changes[bucket]);
            }
        }
    }

    /** Reads a snapshot into an empty database. */
    public static void read(DataInput in, Database database) throws IOException {
        int version = in.readInt();
        if (version < FIRST_VERSION || version > VERSION) {
            throw new IOException("a snapshot of format " + version + "; this version of the clone reads up to "
                    + VERSION + ": install the one that wrote it, or a newer one");
        }
        if (version == FIRST_VERSION) {
            readKeys(in, version, database.open(0));
            return;
        }
        readDatabases(in, database);
        long[] changes = readChanges(in);
        long trackedSince = in.readLong();
        database.restore(changes, readSettings(in), trackedSince);
        database.ttlCorrector().restore(version < VERSION ? new MovableDeadlines() : MovableDeadlines.read(in));
        database.watchVersions().restoreList(version < VERSION ? new RecentKeyChanges() : RecentKeyChanges.read(in));
    }

    /** Reads what {@link #writeDatabases} has written into empty databases. */
    public static void readDatabases(DataInput in, Database database) throws IOException {
        readKeys(in, VERSION, database.open(0));
        List<DatabaseContents> all = new ArrayList<>(List.of(database.open(0)));
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            int number = in.readUnsignedByte();
            if (number >= Database.COUNT || all.contains(database.open(number))) {
                throw new IOException("database " + number + " in the snapshot");
            }
            all.add(database.open(number));
            readKeys(in, VERSION, database.open(number));
        }
        for (DatabaseContents contents : all) {
            readAccessStats(in, contents.accessStats);
        }
    }

    private static void readKeys(DataInput in, int version, DatabaseContents contents) throws IOException {
        BTreeBulkLoader keys = new BTreeBulkLoader(contents.keys);
        BTreeBulkLoader elements = contents.elements.loader();
        long count = readCount(in);
        for (long i = 0; i < count; i++) {
            byte[] key = readBytes(in, in.readInt());
            int length = in.readInt();
            StoredValue value = length == MARKED && version >= TYPES_VERSION
                    ? readMarked(in, contents.elements, elements)
                    : StoredValue.plain(readBytes(in, length));
            if (value.isPlain()) {
                requireInOrder(keys.append(key, value.content(), false), "entry", i);
            } else {
                requireInOrder(keys.append(key, value.encode(), true), "entry", i);
                contents.index(key, value);
            }
        }
        keys.finish();
        elements.finish();
    }

    private static void readAccessStats(DataInput in, KeyAccessStats uses) throws IOException {
        BTreeBulkLoader records = uses.loader();
        long count = readCount(in);
        for (long i = 0; i < count; i++) {
            byte[] key = readBytes(in, in.readInt());
            byte[] accessRecord = readBytes(in, in.readInt());
            if (accessRecord.length != KeyAccessStats.RECORD_BYTES) {
                throw new IOException("an access record of " + accessRecord.length + " bytes in the snapshot");
            }
            requireInOrder(records.append(key, accessRecord, false), "access record", i);
        }
        records.finish();
    }

    private static long readCount(DataInput in) throws IOException {
        long count = in.readLong();
        if (count < 0) {
            throw new IOException("a count of " + count + " in the snapshot");
        }
        return count;
    }

    private static void requireInOrder(boolean isInOrder, String what, long position) throws IOException {
        if (!isInOrder) {
            throw new IOException(what + " " + position + " of the snapshot is out of order");
        }
    }

    private static ReplicatedSettings readSettings(DataInput in) throws IOException {
        ReplicatedSettings settings = ReplicatedSettings.DEFAULT;
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            String name = in.readUTF();
            try {
                settings = settings.with(name, in.readUTF());
            } catch (CommandException e) {
                throw new IOException("the setting '" + name + "' in the snapshot: " + e.getMessage(), e);
            }
        }
        return settings;
    }

    private static StoredValue readMarked(DataInput in, CollectionElementStore all, BTreeBulkLoader elements)
            throws IOException {
        int code = in.readUnsignedByte();
        StoredValue.DataType kind = StoredValue.DataType.of(code);
        if (kind == null) {
            throw new IOException("a value of kind " + code + " in the snapshot");
        }
        long deadline = in.readLong();
        StoredValue value = new StoredValue(kind, deadline, readBytes(in, in.readInt()));
        if (kind != StoredValue.DataType.STRING && value.content().length == 0) {
            throw new IOException("a " + kind.typeName + " without content in the snapshot");
        }
        if (!value.hasCollection()) {
            return value;
        }
        if (value.content().length < Long.BYTES) {
            throw new IOException("a " + kind.typeName + " that is cut off in the snapshot");
        }
        // Collection numbers ascend, so the elements of all collections arrive in the order of their tree.
        long collection = all.create();
        byte[] prefix = CollectionElementStore.prefix(collection);
        long count = readCount(in);
        for (long i = 0; i < count; i++) {
            byte[] key = readAfter(prefix, in, in.readInt());
            requireInOrder(elements.append(key, readBytes(in, in.readInt()), false), "collection element", i);
        }
        return value.withCollection(collection);
    }

    private static long[] readChanges(DataInput in) throws IOException {
        long[] changes = new long[WatchedKeyVersions.BUCKETS];
        for (int left = in.readInt(); left > 0; left--) {
            int bucket = in.readInt();
            if (bucket < 0 || bucket >= changes.length) {
                throw new IOException("a change time for bucket " + bucket + " in the snapshot");
            }
            changes[bucket] = in.readLong();
        }
        return changes;
    }

    private static byte[] readBytes(DataInput in, int length) throws IOException {
        byte[] bytes = new byte[checkLength(length)];
        in.readFully(bytes);
        return bytes;
    }

    /** Reads a string, and returns it with a prefix. */
    private static byte[] readAfter(byte[] prefix, DataInput in, int length) throws IOException {
        byte[] bytes = Arrays.copyOf(prefix, prefix.length + checkLength(length));
        in.readFully(bytes, prefix.length, length);
        return bytes;
    }

    private static int checkLength(int length) throws IOException {
        if (length < 0 || length > StoredValue.MAX_LENGTH) {
            throw new IOException("a string of " + length + " bytes in the snapshot");
        }
        return length;
    }

    /**
     * Writes tree entries to a snapshot. An {@code IOException} is saved for the caller, because a visitor can't throw
     * it.
     */
    private static final class EntryWriter implements CopyOnWriteBTree.EntryVisitor {
        private final CopyOnWriteBTree.CapturedView elements;
        private final DataOutput out;
        private @Nullable IOException failure;
        private long written;

        EntryWriter(CopyOnWriteBTree.CapturedView elements, DataOutput out) {
            this.elements = elements;
            this.out = out;
        }

        @Override
        public boolean entry(byte[] key, boolean marked, byte[] bytes, int offset, int length) {
            try {
                writeBytes(key, 0, key.length);
                if (marked) {
                    out.writeInt(MARKED);
                    writeMarked(bytes, offset, length);
                } else {
                    writeBytes(bytes, offset, length);
                }
                written++;
                return true;
            } catch (UncheckedIOException e) {
                failure = e.getCause();
                return false;
            } catch (IOException e) {
                failure = e;
                return false;
            }
        }

        private void writeBytes(byte[] bytes, int offset, int length) throws IOException {
            out.writeInt(length);
            out.write(bytes, offset, length);
        }

        /** Writes an encoded {@link StoredValue} in place, because the heap may not hold a copy of a long string. */
        private void writeMarked(byte[] bytes, int offset, int length) throws IOException {
            out.writeByte(StoredValue.kind(bytes[offset]).code);
            out.writeLong(StoredValue.deadline(bytes, offset));
            int start = offset + StoredValue.start(bytes[offset]);
            int contentLength = offset + length - start;
            long collection = StoredValue.collection(bytes, offset);
            if (collection == StoredValue.NO_COLLECTION) {
                writeBytes(bytes, start, contentLength);
                return;
            }
            out.writeInt(contentLength);
            out.writeLong(StoredValue.NO_COLLECTION); // The collection's number differs between nodes.
            out.write(bytes, start + Long.BYTES, contentLength - Long.BYTES);
            out.writeLong(CollectionElementStore.size(elements, collection));
            CollectionElementStore.visit(elements, collection, this::element);
        }

        private boolean element(byte[] key, boolean marked, byte[] bytes, int offset, int length) {
            try {
                writeBytes(key, 0, key.length);
                writeBytes(bytes, offset, length);
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void finish(long expected) throws IOException {
            if (failure != null) {
                throw failure;
            }
            if (written != expected) {
                throw new IOException("wrote " + written + " of " + expected + " entries");
            }
        }
    }
}
