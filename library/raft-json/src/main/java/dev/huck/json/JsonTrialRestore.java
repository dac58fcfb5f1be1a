package dev.huck.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a copy of each field from a state's JSON, which yields the {@link RestoreHint}s, and compares the copies with
 * the state. The outcome depends only on the state, so it is the same on every node.
 */
final class JsonTrialRestore {
    /** A field's copy, and the byte range of the state's JSON from which it was read; empty if it has no name there. */
    private record FieldCopy(@Nullable Object value, int start, int end) {}

    private record SortedCopy(String field, String pointer, Object original, Object copy) {}

    private final JsonMapper json;
    private final ObjectWriter writer;
    private final Object state;
    private final ObjectIndex written;
    private final RestoreContext trial;
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();
    private final List<SortedCopy> sortedCopies = new ArrayList<>();

    JsonTrialRestore(
            JsonMapper json,
            ObjectWriter writer,
            Object state,
            ObjectIndex written,
            JsonRestoreCollectionPreserver initialCollections) {
        this.json = json;
        this.writer = writer;
        this.state = state;
        this.written = written;
        this.trial = RestoreContext.trial(
                written, initialCollections, writer.getAttributes().getAttribute(HashOrder.class) != null);
    }

    /**
     * Returns the hints, by JSON pointer.
     *
     * @throws IOException if a field would differ after a restore
     */
    Map<String, RestoreHint> run() throws IOException {
        checkViews();
        checkRanges();
        JavaType type = json.constructType(state.getClass());
        Map<String, AnnotatedMember> fields = JsonRoundTripCheck.fields(json, type);
        for (Map.Entry<String, FieldCopy> copy : readFields(type).entrySet()) {
            AnnotatedMember field = fields.get(copy.getKey());
            if (field != null) {
                compare(copy.getKey(), field.getValue(state), copy.getValue());
            }
        }
        checkComparators();
        return trial.hints;
    }

    private void checkViews() throws IOException {
        if (written.objects().values().stream().noneMatch(CollectionViewDetector::hasViewClass)) {
            return;
        }
        CollectionViewDetector views =
                new CollectionViewDetector(written.objects().values(), trial.isWhole);
        for (Map.Entry<String, Object> object : written.objects().entrySet()) {
            String pointer = object.getKey();
            if (views.isViewOfState(object.getValue()) && !written.isInConstant(pointer, state.getClass())) {
                throw refusal(
                        pointer.split("/", 3)[1],
                        pointer,
                        "a view of another collection would become a copy: create the view where it is used");
            }
        }
    }

    private void checkRanges() throws IOException {
        RangeViewDetector ranges = new RangeViewDetector(written.objects().values());
        for (Map.Entry<String, Object> object : written.objects().entrySet()) {
            String pointer = object.getKey();
            String why = null;
            if (trial.isWhole && CollectionKind.isLifoView(object.getValue())) {
                why = CollectionKind.NO_LIFO_VIEW;
            } else if (ranges.isSharedSubList(object.getValue())) {
                why = "a subList that may be a view of another list would become a copy: keep"
                        + " new ArrayList<>(list.subList(from, to)), or create the view where it is used";
            } else if (ranges.isSortedView(object.getValue())
                    && !trial.initialCollections.keepsView(object.getValue())) {
                why = "a view of a sorted collection would become a copy without bounds: keep a copy, such as"
                        + " new TreeMap<>(map.headMap(key)), or create the view where it is used";
            }
            if (why != null && !written.isInConstant(pointer, state.getClass())) {
                throw refusal(pointer.split("/", 3)[1], pointer, why);
            }
        }
    }

    /** Runs when all copies are known, because a comparator may refer to any object of the state. */
    private void checkComparators() throws IOException {
        for (SortedCopy sorted : sortedCopies) {
            if (!ComparatorEquality.areEqual(
                    CollectionKind.comparatorOf(sorted.original()),
                    CollectionKind.comparatorOf(sorted.copy()),
                    copies)) {
                throw refusal(
                        sorted.field(),
                        sorted.pointer(),
                        "a comparator can't be saved, and a restore would create a different one: make the elements"
                                + " Comparable, or give each order its own field with an initializer");
            }
        }
    }

    /** Reads field by field, because the state's class need not have a constructor that Jackson can call. */
    private Map<String, FieldCopy> readFields(JavaType type) throws IOException {
        Map<String, FieldCopy> values = new LinkedHashMap<>();
        try (JsonParser in = json.createParser(written.json())) {
            DeserializationContext context = ((DefaultDeserializationContext) json.getDeserializationContext())
                    .createInstance(
                            json.getDeserializationConfig().withAttribute(RestoreContext.class, trial), in, null);
            if (!(JsonRoundTripCheck.unwrap(context.findContextualValueDeserializer(type, null))
                    instanceof BeanDeserializerBase bean)) {
                return values; // The application reads the state with its own deserializer.
            }
            boolean isArray = in.nextToken() == JsonToken.START_ARRAY;
            Iterator<SettableBeanProperty> inOrder = bean.properties();
            while (in.nextToken() != null && !in.currentToken().isStructEnd()) {
                SettableBeanProperty field;
                if (isArray) {
                    field = inOrder.hasNext() ? inOrder.next() : null;
                } else {
                    field = bean.findProperty(in.currentName());
                    in.nextToken();
                }
                if (field == null) {
                    in.skipChildren();
                    continue;
                }
                try {
                    int start = (int) in.currentTokenLocation().getByteOffset();
                    Object copy = field.deserialize(in, context);
                    int end = isArray ? start : (int) in.currentLocation().getByteOffset();
                    // A restore fails if the field can't hold the copy.
                    Object value = field.getType().isPrimitive()
                            ? copy
                            : field.getType().getRawClass().cast(copy);
                    values.put(field.getName(), new FieldCopy(value, start, end));
                } catch (JsonMappingException e) {
                    throw refusal(field.getName(), ObjectIndex.pointer(in), e.getOriginalMessage());
                } catch (RuntimeException e) {
                    throw refusal(field.getName(), ObjectIndex.pointer(in), e.toString());
                }
            }
        }
        return values;
    }

    private void compare(String field, @Nullable Object value, FieldCopy copy) throws IOException {
        ObjectIndex after = writeField(field, copy.value());
        // A value that is written without its field's declared type and annotations may have another text.
        boolean sameText = hasSourceText(after.json(), copy);
        ObjectIndex before = sameText ? written : writeField(field, value);
        for (Map.Entry<String, Object> restored : after.objects().entrySet()) {
            // The empty pointer is the map around the field.
            Object original =
                    restored.getKey().isEmpty() ? null : before.objects().get(restored.getKey());
            String difference = original == null || original instanceof Record
                    ? null
                    : difference(field, restored.getKey(), original, restored.getValue());
            if (difference != null) {
                throw refusal(field, restored.getKey(), difference);
            }
        }
        if (!sameText && !Arrays.equals(before.json(), after.json())) {
            throw refusal(field, "/" + field, "its content or order would change");
        }
    }

    private ObjectIndex writeField(String field, @Nullable Object value) throws IOException {
        return ObjectIndex.write(writer, Collections.singletonMap(field, value), state.getClass());
    }

    /** Whether the value in a JSON object with one field is the very array or object that the copy was read from. */
    private boolean hasSourceText(byte[] object, FieldCopy copy) throws IOException {
        try (JsonParser in = json.createParser(object)) {
            in.nextToken();
            in.nextToken();
            if (!in.nextToken().isStructStart() || copy.start() < 0 || copy.end() < copy.start()) {
                return false;
            }
            int start = (int) in.currentTokenLocation().getByteOffset();
            return Arrays.equals(object, start, object.length - 1, written.json(), copy.start(), copy.end());
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable String difference(String field, String pointer, Object original, Object copy) {
        if (ObjectTraits.hasIdentity(original)) {
            Object first = copies.putIfAbsent(original, copy);
            if (first != null && first != copy && !written.isInConstant(pointer, state.getClass())) {
                return "one object that is held in two places would become two: hold its key in one of them";
            }
        }
        Class<?> type = ObjectTraits.classOf(original.getClass());
        if (ObjectTraits.isCollection(original)) {
            CollectionKind kind = CollectionKind.of(original);
            Object restored =
                    kind.equals(CollectionKind.of(copy)) ? copy : trial.initialCollections.preserved(pointer, kind);
            // A read-only collection gets no new elements, so it only needs to keep its order.
            if (restored == null && ObjectTraits.isReadOnly(type)) {
                return null;
            }
            if (restored != null) {
                if (kind.comparator() != null) {
                    sortedCopies.add(new SortedCopy(field, pointer, original, restored));
                }
                return null;
            }
            if (kind.comparator() != null) {
                return "a comparator can't be saved: make the elements Comparable, or create the collection in the"
                        + " initializer of a field";
            }
        } else if (type == ObjectTraits.classOf(copy.getClass())) {
            return null;
        }
        return "a " + type.getName() + " would become a " + copy.getClass().getName() + ": declare its class";
    }

    private IOException refusal(String field, String pointer, String why) {
        return JsonRoundTripCheck.notReadable(
                state.getClass().getSimpleName() + "." + field, why + " (at " + pointer + ")");
    }
}
