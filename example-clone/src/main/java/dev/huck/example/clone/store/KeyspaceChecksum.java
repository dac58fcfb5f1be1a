package dev.huck.example.clone.store;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.example.clone.store.StoredValue.DataType;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.StateChecksum;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Adds the keys of one captured database to a checksum, with a part for each data type and one for the deadlines of keys.
 * Values are hashed in place and as they are stored, because a snapshot keeps their encoding and clients can see it.
 *
 * <p>Access statistics and the change times for {@code WATCH} are left out. A difference in them is harmless until it evicts
 * another key or aborts another transaction, which the keys then show.
 */
public final class KeyspaceChecksum {
    /** A longer value is added in pieces, between which the checksum can be cancelled. */
    private static final int MAX_PIECE_BYTES = 1 << 20;

    private final Hasher64 hasher;
    private final CopyOnWriteBTree.CapturedView elements;
    private final Map<DataType, StateChecksum.Part> values = new EnumMap<>(DataType.class);
    private final StateChecksum.Part deadlines;

    private KeyspaceChecksum(
            int database, CopyOnWriteBTree.CapturedView elements, StateChecksum checksum, UnaryOperator<String> names) {
        this.hasher = Hashing.xxh3_64(database);
        this.elements = elements;
        for (DataType type : DataType.values()) {
            values.put(type, checksum.part(names.apply(partName(type))));
        }
        this.deadlines = checksum.part(names.apply("deadlines"));
    }

    /**
     * Returns the comparable state of captured databases, and releases them when that state is discarded.
     *
     * @param names turns the usual name of a part into the name to use
     */
    public static ComparableState of(Database.CapturedDatabases image, UnaryOperator<String> names) {
        return new ComparableState() {
            @Override
            public void addTo(StateChecksum checksum) {
                image.databases()
                        .forEach((number, contents) -> contents.keys()
                                .visit(
                                        new byte[0],
                                        new KeyspaceChecksum(number, contents.elements(), checksum, names)::addKey));
            }

            @Override
            public void discard() {
                image.release();
            }
        };
    }

    private static String partName(DataType type) {
        return switch (type) {
            case STRING -> "strings";
            case LIST -> "lists";
            case HASH -> "hashes";
            case SET -> "sets";
            case ZSET -> "sorted sets";
            case STREAM -> "streams";
        };
    }

    private StateChecksum.Part part(DataType type) {
        return Objects.requireNonNull(values.get(type));
    }

    private boolean addKey(byte[] key, boolean marked, byte[] bytes, int offset, int length) {
        long keyHash = hasher.hashBytesToLong(key);
        if (!marked) {
            add(part(DataType.STRING), keyHash, bytes, offset, length);
            return true;
        }
        long deadline = StoredValue.deadline(bytes, offset);
        if (deadline != ExpiryIndex.NONE) {
            deadlines.add(hasher.hashLongLongToLong(keyHash, deadline));
        }
        DataType type = StoredValue.kind(bytes[offset]);
        StateChecksum.Part part = part(type);
        int start = offset + StoredValue.start(bytes[offset]);
        long collection = StoredValue.collection(bytes, offset);
        if (collection != StoredValue.NO_COLLECTION) {
            start += Long.BYTES; // The collection's number differs between nodes.
            CollectionElementStore.visit(elements, collection, (place, unused, element, from, size) -> {
                add(part, hasher.hashLongLongToLong(keyHash, hasher.hashBytesToLong(place)), element, from, size);
                return true;
            });
        }
        add(part, keyHash, bytes, start, offset + length - start);
        return true;
    }

    /** Each piece is hashed with the hash before it, so that it counts only at its own place. */
    private void add(StateChecksum.Part part, long ownerHash, byte[] bytes, int offset, int length) {
        long hash = ownerHash;
        int done = 0;
        do {
            int size = Math.min(length - done, MAX_PIECE_BYTES);
            hash = hasher.hashLongLongToLong(hash, hasher.hashBytesToLong(bytes, offset + done, size));
            part.add(hash);
            done += size;
        } while (done < length);
    }
}
