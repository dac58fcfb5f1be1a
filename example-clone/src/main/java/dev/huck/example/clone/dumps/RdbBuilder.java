package dev.huck.example.clone.dumps;

import dev.huck.example.clone.data.Deadlines;
import dev.huck.example.clone.data.Elements;
import dev.huck.example.clone.data.Fields;
import dev.huck.example.clone.data.ListValue;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.example.clone.rdb.StreamData;
import dev.huck.example.clone.rdb.ValueSink;
import dev.huck.example.clone.sorted.SortedMembers;
import org.jspecify.annotations.Nullable;

/**
 * Builds a value from the elements of a {@code RESTORE} payload. The elements belong to no key yet, so the caller must
 * store or discard the value.
 */
final class RdbBuilder implements ValueSink {
    private static final byte[] NOTHING = {};

    private final Elements elements;
    private final Fields fields;
    private final SortedMembers members;
    private @Nullable ListValue list;
    private Value.@Nullable Kind kind;
    /** The content of the value, if it is a string or a stream. */
    private byte[] content = NOTHING;

    RdbBuilder(Elements elements) {
        this.elements = elements;
        fields = Fields.create(elements);
        members = new SortedMembers(elements, fields);
    }

    @Override
    public void string(byte[] string) {
        kind = Value.Kind.STRING;
        content = string;
    }

    @Override
    public void element(byte[] element) {
        kind = Value.Kind.LIST;
        if (list == null) {
            list = ListValue.create(elements);
        }
        list.push(element, false);
    }

    @Override
    public void member(byte[] member) throws RdbException {
        kind = Value.Kind.SET;
        checkNew(fields.put(member, NOTHING));
    }

    @Override
    public void field(byte[] field, byte[] value) throws RdbException {
        kind = Value.Kind.HASH;
        checkNew(fields.put(field, value));
    }

    @Override
    public void scored(byte[] member, double score) throws RdbException {
        kind = Value.Kind.ZSET;
        checkNew(members.score(member));
        members.put(member, score);
    }

    private static void checkNew(@Nullable Object old) throws RdbException {
        if (old != null) {
            throw RdbException.damaged("a duplicate element");
        }
    }

    @Override
    public void stream(StreamData stream) {
        kind = Value.Kind.STREAM;
        content = RdbStreams.store(stream, elements);
    }

    Value value() throws RdbException {
        if (kind == null) {
            throw RdbException.damaged("a collection without elements");
        }
        return value(kind);
    }

    private Value value(Value.Kind of) {
        return new Value(
                of, Deadlines.NONE, list != null ? list.content() : fields.size() > 0 ? fields.content() : content);
    }

    void discard() {
        long collection = kind == null ? Value.NO_COLLECTION : value(kind).collection();
        if (collection != Value.NO_COLLECTION) {
            elements.collection(collection).clear();
        }
    }
}
