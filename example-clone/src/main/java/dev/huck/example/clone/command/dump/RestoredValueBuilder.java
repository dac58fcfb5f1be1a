package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.command.stream.RdbStreamConverter;
import dev.huck.example.clone.command.stream.StreamValue;
import dev.huck.example.clone.command.zset.SortedSetValue;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.example.clone.rdb.RdbStream;
import dev.huck.example.clone.rdb.RdbValueSink;
import dev.huck.example.clone.store.CollectionElementStore;
import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.HashValue;
import dev.huck.example.clone.store.ListValue;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.WriteContext;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds a value from the elements of a {@code RESTORE} payload. The elements belong to no key yet, so the caller must
 * store or discard the value.
 */
final class RestoredValueBuilder implements RdbValueSink {
    private static final byte[] NOTHING = {};

    /** Redis 7.0 and later servers pack elements of these lengths differently, and misread each other's. */
    private static final Set<Integer> DISPUTED_LENGTHS = Set.of((1 << 14) - 6, (1 << 21) - 6, (1 << 28) - 6);

    private final CollectionElementStore elements;
    private final boolean isBeforeRedis74;
    private final boolean isBeforeRedis8;
    private final CollectionFieldMap fields;
    private final SortedSetValue members;
    private final HashValue hash;
    private @Nullable ListValue list;
    private @Nullable StreamValue stream;
    private StoredValue.@Nullable DataType kind;
    /** The content of the value, if it is a string or a stream. */
    private byte[] content = NOTHING;

    private boolean hasDisputedLength;

    RestoredValueBuilder(WriteContext context, CollectionElementStore elements) {
        hash = new HashValue(context, elements, null);
        isBeforeRedis74 = CommandVersionGate.isBeforeRedis74(context);
        isBeforeRedis8 = CommandVersionGate.isBeforeRedis8(context);
        this.elements = elements;
        fields = CollectionFieldMap.create(elements);
        members = new SortedSetValue(elements, fields);
    }

    @Override
    public void string(byte[] string) {
        kind = StoredValue.DataType.STRING;
        content = string;
    }

    @Override
    public void element(byte[] element) {
        kind = StoredValue.DataType.LIST;
        if (list == null) {
            list = ListValue.create(elements);
        }
        list.push(element, false);
        hasDisputedLength |= DISPUTED_LENGTHS.contains(element.length);
    }

    /** Whether a follower might misread the payload, which is a list. */
    boolean hasDisputedLength() {
        return hasDisputedLength;
    }

    @Override
    public void member(byte[] member) throws RdbException {
        kind = StoredValue.DataType.SET;
        checkNew(fields.put(member, NOTHING));
    }

    @Override
    public void field(byte[] field, byte[] value) throws RdbException {
        kind = StoredValue.DataType.HASH;
        if (hash.isExpired(field) || !hash.put(field, value)) {
            throw duplicate();
        }
    }

    @Override
    public void expiringField(byte[] field, byte[] value, long deadline) throws RdbException {
        field(field, value);
        hash.setDeadline(field, Math.min(deadline, HashValue.MAX_DEADLINE));
    }

    @Override
    public boolean acceptsExpiringFields() {
        return !isBeforeRedis74;
    }

    @Override
    public void scored(byte[] member, double score) throws RdbException {
        kind = StoredValue.DataType.ZSET;
        checkNew(members.score(member));
        members.put(member, score);
    }

    private static void checkNew(@Nullable Object old) throws RdbException {
        if (old != null) {
            throw duplicate();
        }
    }

    private static RdbException duplicate() {
        return RdbException.damaged("a duplicate element");
    }

    @Override
    public void stream(RdbStream piece) {
        kind = StoredValue.DataType.STREAM;
        if (stream == null) {
            stream = StreamValue.create(elements);
        }
        RdbStreamConverter.add(piece, stream, !isBeforeRedis74);
        content = stream.content();
    }

    @Override
    public boolean acceptsStreamsOfRedis8() {
        return !isBeforeRedis8;
    }

    StoredValue value() throws RdbException {
        if (kind == null) {
            throw RdbException.damaged("a collection without elements");
        }
        return value(kind);
    }

    private StoredValue value(StoredValue.DataType of) {
        if (of == StoredValue.DataType.HASH) {
            return new StoredValue(of, ExpiryIndex.NONE, hash.content());
        }
        return new StoredValue(
                of, ExpiryIndex.NONE, list != null ? list.content() : fields.size() > 0 ? fields.content() : content);
    }

    void discard() {
        long collection = kind == null ? StoredValue.NO_COLLECTION : value(kind).collection();
        if (collection != StoredValue.NO_COLLECTION) {
            elements.collection(collection).clear();
        }
    }
}
