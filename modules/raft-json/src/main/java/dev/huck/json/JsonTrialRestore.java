package dev.huck.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a copy of each field from a state's JSON, which yields the {@link RestoreHint}s, and compares the copies with
 * the state. The outcome depends only on the state, so it is the same on every node.
 */
final class JsonTrialRestore {
    private final JsonMapper json;
    private final Object state;
    private final ObjectIndex written;
    private final RestoreContext trial;
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

    JsonTrialRestore(
            JsonMapper json, Object state, ObjectIndex written, JsonRestoreCollectionPreserver initialCollections) {
        this.json = json;
        this.state = state;
        this.written = written;
        this.trial = RestoreContext.trial(written, initialCollections);
    }

    /**
     * Returns the hints, by JSON pointer.
     *
     * @throws IOException if a field would differ after a restore
     */
    Map<String, RestoreHint> run() throws IOException {
        JavaType type = json.constructType(state.getClass());
        Map<String, AnnotatedMember> fields = JsonRoundTripCheck.fields(json, type);
        for (Map.Entry<String, @Nullable Object> copy : readFields(type).entrySet()) {
            AnnotatedMember field = fields.get(copy.getKey());
            if (field != null) {
                compare(copy.getKey(), field.getValue(state), copy.getValue());
            }
        }
        return trial.hints;
    }

    /** Reads field by field, because the state's class need not have a constructor that Jackson can call. */
    private Map<String, @Nullable Object> readFields(JavaType type) throws IOException {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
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
                    Object copy = field.deserialize(in, context);
                    // A restore fails if the field can't hold the copy.
                    values.put(
                            field.getName(),
                            field.getType().isPrimitive()
                                    ? copy
                                    : field.getType().getRawClass().cast(copy));
                } catch (JsonMappingException e) {
                    throw refusal(field.getName(), ObjectIndex.pointer(in), e.getOriginalMessage());
                } catch (RuntimeException e) {
                    throw refusal(field.getName(), ObjectIndex.pointer(in), e.toString());
                }
            }
        }
        return values;
    }

    private void compare(String field, @Nullable Object value, @Nullable Object copy) throws IOException {
        ObjectIndex before = ObjectIndex.write(json, Collections.singletonMap(field, value));
        ObjectIndex after = ObjectIndex.write(json, Collections.singletonMap(field, copy));
        for (Map.Entry<String, Object> original : before.objects().entrySet()) {
            Object restored = after.objects().get(original.getKey());
            String difference = restored == null ? null : difference(original.getKey(), original.getValue(), restored);
            if (difference != null) {
                throw refusal(field, original.getKey(), difference);
            }
        }
        if (!Arrays.equals(before.json(), after.json())) {
            throw refusal(field, "/" + field, "its content or order would change");
        }
    }

    private @Nullable String difference(String pointer, Object original, Object copy) {
        if (ObjectTraits.hasIdentity(original)) {
            Object first = copies.putIfAbsent(original, copy);
            if (first != null && first != copy && !written.isInConstant(pointer, state.getClass())) {
                return "one object that is held in two places would become two: hold its key in one of them";
            }
        }
        Class<?> type = ObjectTraits.classOf(original.getClass());
        if (ObjectTraits.isCollection(original)) {
            CollectionKind kind = CollectionKind.of(original);
            // A read-only collection gets no new elements, so it only needs to keep its order.
            if (kind.equals(CollectionKind.of(copy))
                    || trial.initialCollections.preserves(pointer, kind)
                    || ObjectTraits.isReadOnly(type)) {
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

    /** Adds the field's name to a failure to write a state. */
    static IOException unwritable(Object state, JsonMappingException failure) {
        if (failure.getPath().isEmpty()) {
            return failure;
        }
        boolean endless = failure.getCause() instanceof StreamConstraintsException
                || failure.getCause() instanceof StackOverflowError;
        return new IOException(
                "the field " + state.getClass().getSimpleName() + "."
                        + failure.getPath().get(0).getFieldName() + " can't be saved: "
                        + (endless
                                ? "its objects form a cycle or are nested too deeply: refer to an object by its key"
                                : failure.getOriginalMessage()),
                failure.getCause());
    }
}
