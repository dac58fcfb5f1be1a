package dev.huck.json;

import com.fasterxml.jackson.core.Base64Variant;
import com.fasterxml.jackson.core.JsonGenerationException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.ObjectCodec;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.base.GeneratorBase;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A JSON generator that writes nothing. It hashes each value with its location, which consists of the fields, keys and list
 * positions that lead to the value, and adds that hash to the value's {@link StatePath}.
 *
 * <p>The elements of a set all have the same location. An element's own hash can't serve as its key, because that hash
 * changes if a program removes a field. The entries of a map whose keys are records are treated likewise.
 */
final class HashingGenerator extends GeneratorBase {
    /** These tell apart values of different kinds that have the same bits. They are part of stored checksums. */
    private static final int NULL = 1, BOOLEAN = 2, INTEGER = 3, FLOATING = 4, TEXT = 5, OBJECT = 6, SIZE = 7, KEY = 8;

    /** Stands for a number, or for the punctuation around any other value. */
    private static final int BYTES_PER_VALUE = 8;

    private static final long NO_ELEMENT = 0x5BD1E9955BD1E995L;

    private enum Kind {
        LIST,
        SET,
        MAP,
        OBJECT
    }

    /** An array or object that is being written. */
    private static final class Container {
        final @Nullable Container outer;
        final Kind kind;
        final StatePath path;
        final long location;
        final int depth;
        int size;

        /** The total before the current element, if that is hashed as a whole too. */
        long totalBefore = NO_ELEMENT;

        Container(@Nullable Container outer, Kind kind, StatePath path, long location) {
            this.outer = outer;
            this.kind = kind;
            this.path = path;
            this.location = location;
            depth = outer == null ? 0 : outer.depth + 1;
        }
    }

    private Container container;

    /** The path and location of the next value, unless that is in an array. */
    private StatePath path;

    private long location;
    private long total;

    @SuppressWarnings("deprecation") // the newer constructor needs the buffers of a generator that writes
    HashingGenerator(ObjectCodec json, StatePath root) {
        super(0, json);
        container = new Container(null, Kind.OBJECT, root, 0);
        path = root;
    }

    /** Jackson asks this only when it writes an object id. Those ids depend on the order of hash collections. */
    @Override
    public boolean canWriteObjectId() {
        throw new UnsupportedOperationException("a state with @JsonIdentityInfo can't be compared");
    }

    /** Returns the hash of everything that was written. */
    long total() {
        return total;
    }

    private void add(StatePath to, long at, int kind, long bits) {
        long hash = Hashes.of(Hashes.of(at, kind), bits);
        to.isPresent = true;
        to.values += hash;
        to.bytes += BYTES_PER_VALUE;
        total += hash;
    }

    private void startValue() {
        if (container.kind == Kind.LIST) {
            path = container.path.elements();
            location = Hashes.of(container.location, container.size++);
        } else if (container.kind == Kind.SET) {
            startWholeElement();
        }
    }

    private void startWholeElement() {
        endWholeElement();
        container.size++;
        container.totalBefore = total;
        path = container.path.elements();
        location = Hashes.of(container.location, -1);
    }

    private void endWholeElement() {
        if (container.totalBefore != NO_ELEMENT) {
            long hash = Hashes.of(total - container.totalBefore, container.location);
            container.path.wholeElements += hash;
            total += hash;
            container.totalBefore = NO_ELEMENT;
        }
    }

    private void scalar(int kind, long bits) {
        startValue();
        add(path, location, kind, bits);
    }

    private void enter(Kind kind, StatePath inside) throws IOException {
        // A snapshot has the same limit. Here it ends a cycle.
        if (container.depth == StreamWriteConstraints.DEFAULT_MAX_DEPTH) {
            throw new JsonGenerationException("it has a cycle, or is nested too deeply", this);
        }
        inside.isPresent = true;
        inside.indexedObjects += kind == Kind.OBJECT && inside.type.isRecordType() ? 0 : 1;
        container = new Container(container, kind, inside, location);
    }

    private void leave() {
        endWholeElement();
        if (container.kind != Kind.OBJECT) {
            add(container.path, container.location, SIZE, container.size);
        }
        container = container.outer == null ? container : container.outer;
    }

    @Override
    public void writeStartArray() throws IOException {
        writeStartArray(null);
    }

    @Override
    public void writeStartArray(@Nullable Object value, int size) throws IOException {
        writeStartArray(value);
    }

    /** The order of a linked set is ignored, because a restore turns a hash set into a linked one. */
    @Override
    public void writeStartArray(@Nullable Object value) throws IOException {
        startValue();
        boolean isSet =
                value instanceof Set || value instanceof PriorityQueue || value instanceof PriorityBlockingQueue;
        enter(isSet ? Kind.SET : Kind.LIST, path);
    }

    @Override
    public void writeEndArray() {
        leave();
    }

    @Override
    public void writeStartObject() throws IOException {
        writeStartObject(null);
    }

    @Override
    public void writeStartObject(@Nullable Object value) throws IOException {
        startObject(value, null);
    }

    private void startObject(@Nullable Object value, @Nullable Object typeId) throws IOException {
        startValue();
        if (value == null || value instanceof Map) {
            enter(Kind.MAP, path);
        } else {
            StatePath fields = path.fieldsOf(value.getClass(), typeId);
            add(path, location, OBJECT, fields.classHash());
            enter(Kind.OBJECT, fields);
        }
    }

    @Override
    public void writeEndObject() {
        leave();
    }

    /** Jackson writes the names of fields in this form. Any other name may be data, so it counts as a key. */
    @Override
    public void writeFieldName(SerializableString name) {
        if (container.kind == Kind.OBJECT) {
            path = container.path.field(name.getValue());
            path.bytes += name.charLength();
            location = Hashes.of(container.location, path.step);
        } else {
            writeFieldName(name.getValue());
        }
    }

    @Override
    public void writeFieldName(String key) {
        long hash = hash(key, container.path.type.getKeyType());
        endWholeElement();
        container.size++;
        add(container.path, container.location, KEY, hash);
        container.path.bytes += key.length();
        path = container.path.elements();
        location = Hashes.of(container.location, hash);
    }

    /** Writes a key that is a record field by field, because its text depends on the order and names of its components. */
    void writeRecordKey(Object key, SerializerProvider provider) throws IOException {
        startWholeElement();
        StatePath valuePath = path;
        long valueLocation = location;
        path = container.path.keys();
        location = Hashes.of(container.location, -2);
        provider.defaultSerializeValue(key, this);
        path = valuePath;
        location = valueLocation;
    }

    @Override
    public WritableTypeId writeTypePrefix(WritableTypeId typeId) throws IOException {
        if (typeId.valueShape == JsonToken.START_OBJECT) {
            startObject(typeId.forValue, typeId.id);
        } else if (typeId.valueShape == JsonToken.START_ARRAY) {
            writeStartArray(typeId.forValue);
        } else {
            writeStartObject();
            writeFieldName(String.valueOf(typeId.id));
        }
        return typeId;
    }

    @Override
    public WritableTypeId writeTypeSuffix(WritableTypeId typeId) {
        leave();
        return typeId;
    }

    /** JDK 19 has changed the text of some floating-point numbers, so their bits are hashed. */
    private static long hash(String text, @Nullable JavaType declared) {
        Class<?> type = declared == null ? String.class : declared.getRawClass();
        try {
            if (type == Double.class || type == double.class) {
                return Double.doubleToLongBits(Double.parseDouble(text));
            }
            if (type == Float.class || type == float.class) {
                return Double.doubleToLongBits(Float.parseFloat(text));
            }
            return Hashes.of(text);
        } catch (NumberFormatException e) {
            return Hashes.of(text); // The application writes the number with its own serializer.
        }
    }

    @Override
    public void writeString(@Nullable String text) {
        startValue();
        add(path, location, text == null ? NULL : TEXT, text == null ? 0 : hash(text, path.type));
        path.bytes += text == null ? 0 : text.length();
    }

    @Override
    public void writeString(char[] text, int offset, int length) {
        writeString(new String(text, offset, length));
    }

    @Override
    public void writeRawUTF8String(byte[] text, int offset, int length) {
        writeUTF8String(text, offset, length);
    }

    @Override
    public void writeUTF8String(byte[] text, int offset, int length) {
        writeString(new String(text, offset, length, StandardCharsets.UTF_8));
    }

    @Override
    public void writeRaw(String text) {
        writeString(text);
    }

    @Override
    public void writeRaw(String text, int offset, int length) {
        writeString(text.substring(offset, offset + length));
    }

    @Override
    public void writeRaw(char[] text, int offset, int length) {
        writeString(text, offset, length);
    }

    @Override
    public void writeRaw(char character) {
        writeString(String.valueOf(character));
    }

    @Override
    public void writeBinary(Base64Variant variant, byte[] bytes, int offset, int length) {
        scalar(TEXT, Hashes.of(bytes, offset, length));
        path.bytes += length / 3 * 4L;
    }

    @Override
    public void writeNumber(int number) {
        scalar(INTEGER, number);
    }

    @Override
    public void writeNumber(long number) {
        scalar(INTEGER, number);
    }

    @Override
    public void writeNumber(BigInteger number) {
        byte[] bytes = number.toByteArray();
        scalar(INTEGER, bytes.length <= Long.BYTES ? number.longValue() : Hashes.of(bytes, 0, bytes.length));
    }

    @Override
    public void writeNumber(double number) {
        scalar(FLOATING, Double.doubleToLongBits(number));
    }

    @Override
    public void writeNumber(float number) {
        writeNumber((double) number);
    }

    @Override
    public void writeNumber(BigDecimal number) {
        writeString(number.toString());
    }

    @Override
    public void writeNumber(String number) {
        writeString(number);
    }

    @Override
    public void writeBoolean(boolean value) {
        scalar(BOOLEAN, value ? 1 : 0);
    }

    @Override
    public void writeNull() {
        scalar(NULL, 0);
    }

    @Override
    public void flush() {}

    @Override
    protected void _releaseBuffers() {}

    @Override
    protected void _verifyValueWrite(String action) {}
}
