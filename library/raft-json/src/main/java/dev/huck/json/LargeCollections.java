package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The large collections of one snapshot whose elements need no {@link RestoreHint}, because they are immutable or
 * {@linkplain PlainElements plain}. The trial restore gets at most a few of those elements. They are all read back later, on another
 * thread, from the snapshot's JSON.
 */
final class LargeCollections {
    private static final int MIN_SIZE = 256;
    private static final int TRIED_AT_ONCE = 2;
    /** The JSON that is read back at once. A collection with more text is large, however few elements it has. */
    private static final int CHUNK_BYTES = 256 << 10;

    private final IdentityHashMap<Object, Integer> triedElements = new IdentityHashMap<>();
    private final Map<String, JavaType> byPointer = new HashMap<>();

    /** Null if only immutable elements are left out, and once the state has been written. */
    private @Nullable PlainElements plain;

    LargeCollections(boolean includesMutableElements) {
        plain = includesMutableElements ? new PlainElements() : null;
    }

    static boolean isContainer(JavaType type) {
        return (type.isTypeOrSubTypeOf(Collection.class) || type.isTypeOrSubTypeOf(Map.class))
                && !type.isTypeOrSubTypeOf(EnumMap.class)
                && !type.isTypeOrSubTypeOf(EnumSet.class)
                && type.getContentType() != null;
    }

    /** Whether a type is a collection or a map of immutable values. */
    static boolean hasImmutableElements(JavaType type) {
        return isContainer(type)
                && isImmutable(type.getContentType())
                && (type.getKeyType() == null || isImmutable(type.getKeyType()));
    }

    static boolean isImmutable(JavaType type) {
        return isImmutable(type, new HashSet<>());
    }

    private static boolean isImmutable(JavaType type, Set<Class<?>> seen) {
        Class<?> raw = type.getRawClass();
        if (raw.isRecord()) {
            return !seen.add(raw)
                    || StoredNames.fields(raw).stream()
                            .allMatch(field -> isImmutable(ServiceTypes.typeOf(field, type), seen));
        }
        return raw == Optional.class ? isImmutable(type.containedTypeOrUnknown(0), seen) : ObjectGraph.isValue(raw);
    }

    /**
     * Returns what the trial gets in a collection's place.
     *
     * @param type null unless the collection is written as its type says
     * @param isImmutable whether that type {@linkplain #hasImmutableElements has immutable elements}
     */
    Object shorten(Object collection, @Nullable JavaType type, boolean isImmutable, Supplier<String> pointer) {
        Integer tried = triedElements.get(collection);
        if (tried == null
                && type != null
                && ObjectTraits.isFromJdk(collection.getClass())
                && (isImmutable ? isLarge(collection) : isLargeAndPlain(collection, type))) {
            // A mutable element in the trial would count as held in a second place.
            tried = isImmutable ? TRIED_AT_ONCE : 0;
            triedElements.put(collection, tried);
            byPointer.put(pointer.get(), type);
        }
        if (tried == null) {
            return collection;
        } else if (collection instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> first = new LinkedHashMap<>();
            map.entrySet().stream().limit(tried).forEach(entry -> first.put(entry.getKey(), entry.getValue()));
            return first;
        }
        return new ArrayList<>(
                ((Collection<?>) collection).stream().limit(tried).toList());
    }

    private boolean isLargeAndPlain(Object collection, JavaType type) {
        return plain != null && PlainElements.valuesOf(collection).size() >= MIN_SIZE && plain.accept(collection, type);
    }

    /** Ends the search, and returns false if an object that was left out needs a hint after all, because the rest of the state has it too. */
    boolean isSeparateFrom(ObjectIndex rest) {
        boolean isSeparate =
                plain == null || !plain.areSharedWith(rest.objects().values());
        plain = null;
        return isSeparate;
    }

    private static boolean isLarge(Object collection) {
        Collection<?> values = PlainElements.valuesOf(collection);
        return values.size() >= MIN_SIZE
                || (values.size() > TRIED_AT_ONCE
                        && values.stream()
                                        .mapToLong(LargeCollections::textLength)
                                        .sum()
                                > CHUNK_BYTES);
    }

    private static long textLength(@Nullable Object value) {
        return value instanceof String || value instanceof Record
                ? value.toString().length()
                : 0;
    }

    boolean isEmpty() {
        return byPointer.isEmpty();
    }

    /**
     * Reads all elements back from the state's JSON. Any thread may call this, while the state changes.
     *
     * @param writer writes as the snapshot's writer did
     * @throws IOException if an element would differ after a restore; the message names the field
     */
    void check(JsonMapper json, ObjectWriter writer, InputStream snapshot, Class<?> stateClass) throws IOException {
        try (JsonParser in = json.createParser(snapshot)) {
            for (int left = byPointer.size();
                    left > 0
                            && in.nextToken() != null
                            && !in.getParsingContext().inRoot(); ) {
                String pointer = in.currentToken().isStructStart() ? ObjectIndex.pointer(in) : "";
                JavaType type = byPointer.get(pointer);
                if (type != null) {
                    left--;
                    String why = findDifference(json, writer, in, type);
                    if (why != null) {
                        throw JsonRoundTripCheck.notReadable(
                                stateClass.getSimpleName() + "." + pointer.split("/", 3)[1],
                                why + " (in " + pointer + ")");
                    }
                }
            }
        }
    }

    private static @Nullable String findDifference(
            JsonMapper json, ObjectWriter writer, JsonParser in, JavaType declared) throws IOException {
        JsonToken start = in.currentToken();
        JavaType type = start == JsonToken.START_ARRAY
                ? json.getTypeFactory().constructCollectionType(ArrayList.class, declared.getContentType())
                : json.getTypeFactory()
                        .constructMapType(LinkedHashMap.class, declared.getKeyType(), declared.getContentType());
        ObjectWriter typed = writer.forType(type);
        in.nextToken();
        while (!in.currentToken().isStructEnd()) {
            byte[] written = nextChunk(json, in, start);
            try {
                if (!Arrays.equals(written, typed.writeValueAsBytes(json.readValue(written, type)))) {
                    return "its content would change";
                }
            } catch (JsonProcessingException e) {
                return e.getOriginalMessage();
            }
        }
        return null;
    }

    /** Copies the next elements or entries into a collection of their own. The parser is then at the token after them. */
    private static byte[] nextChunk(JsonMapper json, JsonParser in, JsonToken start) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        // Closing the generator ends the collection.
        try (JsonGenerator out = json.createGenerator(bytes)) {
            if (start == JsonToken.START_ARRAY) {
                out.writeStartArray();
            } else {
                out.writeStartObject();
            }
            int depth = 0;
            boolean isInEntry = false;
            for (JsonToken token = in.currentToken();
                    depth > 0 || isInEntry || (!token.isStructEnd() && bytes.size() < CHUNK_BYTES);
                    token = in.nextToken()) {
                if (token.isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                isInEntry = token == JsonToken.FIELD_NAME;
            }
        }
        return bytes.toByteArray();
    }
}
