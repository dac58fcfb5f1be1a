package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.raft.api.CommandException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the codecs of keys and rows. Components, constants and subclasses are numbered in the order of their versions, so an addition
 * changes no stored row. {@link RowLayout} reads the same forms without the classes.
 */
final class BinaryCodecs {
    private final boolean isKey;
    private final Map<JavaType, RecordCodec> records = new HashMap<>();

    private BinaryCodecs(boolean isKey) {
        this.isKey = isKey;
    }

    /** Throws {@link IllegalArgumentException} if no key can have the type. */
    static BinaryCodec forKey(JavaType type) {
        BinaryCodec codec = new BinaryCodecs(true).of(type);
        ServiceTypes.check(type);
        return codec;
    }

    /** Throws {@link IllegalArgumentException} if no row can have the type. */
    static BinaryCodec forRow(JavaType type) {
        ServiceTypes.check(type);
        return new BinaryCodecs(false).of(type);
    }

    /** Returns the codec of a component or an element, which may be null unless it is primitive or an {@code Optional}. */
    BinaryCodec ofPart(JavaType type) {
        return type.isPrimitive() || type.isReferenceType() ? of(type) : of(type).nullable();
    }

    /** Like {@link #forRow}, for a field of the service. */
    static BinaryCodec forField(JavaType type) {
        ServiceTypes.check(type);
        return new BinaryCodecs(false).ofPart(type);
    }

    private BinaryCodec of(JavaType type) {
        Class<?> raw = type.getRawClass();
        BinaryCodec scalar =
                raw.isPrimitive() || ObjectTraits.isFromJdk(raw) ? ScalarCodecs.find(raw.getSimpleName(), isKey) : null;
        if (scalar != null) {
            return scalar;
        } else if (raw.isEnum()) {
            return ofEnum(raw);
        } else if (ServiceTypes.isRecord(raw)) {
            return ofRecord(type);
        } else if (isKey) {
            throw new IllegalArgumentException(type.toCanonical()
                    + " can't be a key: use numbers, String, UUID, enums, times, or a record of those");
        } else if (SealedInterfaces.isSealed(raw)) {
            return ofSealed(type);
        } else if (raw == byte[].class) {
            return BinaryCodec.of(byte[].class, (value, out) -> out.writeArray(value), ByteReader::readArray);
        }
        BinaryCodec content = ofPart(type.getContentType());
        if (type.isReferenceType()) {
            return ofOptional(content);
        } else if (type.isArrayType()) {
            return ofArray(raw.getComponentType(), content);
        }
        return raw == Map.class ? ofMap(of(type.getKeyType()), content) : ofCollection(raw == Set.class, content);
    }

    private BinaryCodec ofRecord(JavaType type) {
        RecordCodec codec = records.get(type);
        if (codec == null) {
            codec = new RecordCodec(type.getRawClass(), isKey);
            records.put(type, codec);
            codec.resolve(field -> ofPart(ServiceTypes.typeOf(field, type)));
        }
        return codec;
    }

    @SuppressWarnings("EnumOrdinal") // The ordinals only index arrays of this process.
    private BinaryCodec ofEnum(Class<?> type) {
        Map<String, Integer> versions = new HashMap<>();
        for (Field field : ServiceTypes.members(type)) {
            versions.put(field.getName(), SinceModule.since(field));
        }
        Enum<?>[] declared = (Enum<?>[]) type.getEnumConstants();
        int[] since = Arrays.stream(declared)
                .mapToInt(each -> versions.getOrDefault(each.name(), 1))
                .toArray();
        List<Enum<?>> numbered = Arrays.stream(declared)
                .sorted(Comparator.comparingInt(each -> since[each.ordinal()]))
                .toList();
        if (isKey && !numbered.equals(List.of(declared))) {
            throw new IllegalArgumentException(type.getSimpleName()
                    + " is part of a key, whose order must not change: declare its new constants last");
        }
        int[] numbers = Arrays.stream(declared).mapToInt(numbered::indexOf).toArray();
        return BinaryCodec.of(
                type,
                (value, out) -> {
                    int ordinal = ((Enum<?>) value).ordinal();
                    requireVersion(since[ordinal], out, type);
                    out.writeLong(numbers[ordinal]);
                },
                in -> numbered.get(in.readInt()));
    }

    private static void requireVersion(int since, ByteWriter out, Class<?> type) {
        if (since > out.version()) {
            throw new CommandException("ERR this " + StoredNames.of(type)
                    + " can be stored once all nodes are upgraded to version " + since);
        }
    }

    private BinaryCodec ofSealed(JavaType type) {
        Class<?> sealed = type.getRawClass();
        List<Class<?>> numbered = SealedInterfaces.implementations(sealed).stream()
                .sorted(Comparator.comparingInt(each -> SealedInterfaces.since(sealed, each)))
                .toList();
        int[] since = numbered.stream()
                .mapToInt(each -> SealedInterfaces.since(sealed, each))
                .toArray();
        List<BinaryCodec> codecs = numbered.stream()
                .map(each -> of(ServiceTypes.subtype(type, each)))
                .toList();
        return BinaryCodec.of(
                sealed,
                (value, out) -> {
                    int number = numbered.indexOf(classOf(value));
                    requireVersion(since[number], out, sealed);
                    codecs.get(number).write(value, out.writeLong(number));
                },
                in -> codecs.get(in.readInt()).read(in));
    }

    /** A constant with a body has a class of its own. */
    static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /** Null is stored as an empty {@code Optional}, as in JSON. */
    private static BinaryCodec ofOptional(BinaryCodec content) {
        return new BinaryCodec() {
            @Override
            public void write(@Nullable Object value, ByteWriter out) {
                content.write(value == null ? null : ((Optional<?>) value).orElse(null), out);
            }

            @Override
            public Object read(ByteReader in) {
                return Optional.ofNullable(content.read(in));
            }
        };
    }

    private static BinaryCodec ofArray(Class<?> component, BinaryCodec content) {
        return BinaryCodec.of(
                component.arrayType(),
                (array, out) -> {
                    out.writeLong(Array.getLength(array));
                    for (int i = 0; i < Array.getLength(array); i++) {
                        content.write(Array.get(array, i), out);
                    }
                },
                in -> {
                    Object array = Array.newInstance(component, in.readInt());
                    for (int i = 0; i < Array.getLength(array); i++) {
                        Array.set(array, i, content.read(in));
                    }
                    return array;
                });
    }

    private static BinaryCodec ofCollection(boolean isSet, BinaryCodec content) {
        return BinaryCodec.of(
                Collection.class,
                (value, out) -> writeAll(value, DeterministicIterationOrder.isOrdered(value), content, out),
                in -> {
                    Collection<@Nullable Object> elements = isSet ? new LinkedHashSet<>() : new ArrayList<>();
                    for (int left = in.readInt(); left > 0; left--) {
                        elements.add(content.read(in));
                    }
                    return elements instanceof Set<?> set
                            ? Collections.unmodifiableSet(set)
                            : Collections.unmodifiableList((List<?>) elements);
                });
    }

    private static BinaryCodec ofMap(BinaryCodec keys, BinaryCodec content) {
        BinaryCodec entries = BinaryCodec.of(
                Map.Entry.class,
                (entry, out) -> {
                    keys.write(entry.getKey(), out);
                    content.write(entry.getValue(), out);
                },
                in -> new AbstractMap.SimpleImmutableEntry<>(keys.read(in), content.read(in)));
        return BinaryCodec.of(
                Map.class,
                (value, out) -> writeAll(value.entrySet(), DeterministicIterationOrder.isOrdered(value), entries, out),
                in -> {
                    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
                    for (int left = in.readInt(); left > 0; left--) {
                        map.put(keys.read(in), content.read(in));
                    }
                    return Collections.unmodifiableMap(map);
                });
    }

    /** Sorts the elements of a hash collection, whose order differs between nodes. */
    private static void writeAll(Collection<?> elements, boolean isOrdered, BinaryCodec codec, ByteWriter out) {
        out.writeLong(elements.size());
        if (isOrdered) {
            elements.forEach(element -> codec.write(element, out));
        } else {
            elements.stream()
                    .map(element -> codec.encode(element, out.version()))
                    .sorted(Arrays::compareUnsigned)
                    .forEachOrdered(out::write);
        }
    }
}
