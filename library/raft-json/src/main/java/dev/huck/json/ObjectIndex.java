package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.ResolvableSerializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value's JSON, and the objects from which it was written.
 *
 * @param objects by JSON pointer: the collections, arrays, {@linkplain ObjectTraits#isTracked tracked} objects,
 *     constant records, and numbers whose class is not declared
 */
record ObjectIndex(byte[] json, Map<String, Object> objects) {
    /** Distinguishes an {@code AtomicReference} from its content, which has the same pointer. No pointer ends so. */
    private static final String REFERENCE_SUFFIX = "~";

    private record IndexBuilder(Map<String, Object> objects, Class<?> stateClass) {
        void add(Object value, JsonGenerator out) {
            if (value instanceof AtomicReference) {
                objects.putIfAbsent(pointer(out) + REFERENCE_SUFFIX, value);
            } else if (!(value instanceof Record) || ObjectTraits.isConstant(value, stateClass)) {
                objects.putIfAbsent(pointer(out), value);
            }
        }
    }

    static ObjectIndex write(ObjectWriter writer, Object value, Class<?> stateClass) throws IOException {
        IndexBuilder index = new IndexBuilder(new LinkedHashMap<>(), stateClass);
        return new ObjectIndex(
                writer.withAttribute(ObjectIndex.class, index).writeValueAsBytes(value), index.objects());
    }

    /**
     * Whether the object at a pointer is a constant or a part of one. Sharing those is ignored, because a restored node
     * holds copies where other nodes hold the constant, and all nodes must write the same snapshot.
     */
    boolean isInConstant(String pointer, Class<?> stateClass) {
        for (int end = pointer.length(); end > 0; end = pointer.lastIndexOf('/', end - 1)) {
            Object enclosing = objects.get(pointer.substring(0, end));
            if (enclosing != null && ObjectTraits.isConstant(enclosing, stateClass)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the pointer of the value that starts at the parser's token. */
    static String pointer(JsonParser in) {
        return path(enclosing(in)).toString();
    }

    /** Returns the object or array that contains the value at the parser's token. */
    static JsonStreamContext enclosing(JsonParser in) {
        JsonStreamContext context = in.getParsingContext();
        return in.currentToken().isStructStart() ? context.getParent() : context;
    }

    /** Returns the pointer of the value that is written next. */
    private static String pointer(JsonGenerator out) {
        JsonStreamContext context = out.getOutputContext();
        StringBuilder pointer = path(context.inArray() ? context.getParent() : context);
        return (context.inArray() ? pointer.append('/').append(context.getEntryCount()) : pointer).toString();
    }

    /** Builds only the text, which is faster than Jackson's {@code pathAsPointer}. */
    private static StringBuilder path(JsonStreamContext context) {
        // A loop, because the stack is already deep when the state is.
        Deque<JsonStreamContext> steps = new ArrayDeque<>();
        for (JsonStreamContext step = context; step != null && !step.inRoot(); step = step.getParent()) {
            steps.push(step);
        }
        StringBuilder pointer = new StringBuilder();
        for (JsonStreamContext step : steps) {
            pointer.append('/');
            if (step.inArray()) {
                pointer.append(step.getCurrentIndex());
            } else {
                String name = String.valueOf(step.getCurrentName());
                pointer.append(name.replace("~", "~0").replace("/", "~1"));
            }
        }
        return pointer;
    }

    /** Adds the objects that it writes to the index, if one is being made. */
    static final class IndexingSerializer extends JsonSerializer<Object>
            implements ContextualSerializer, ResolvableSerializer {
        private final JsonSerializer<Object> serializer;
        private final boolean writesNumbers;
        /** The type of a collection that a trial may get shortened; otherwise null. */
        private final @Nullable JavaType container;

        private final boolean hasImmutableElements;

        IndexingSerializer(JsonSerializer<?> serializer, boolean writesNumbers) {
            this(serializer, writesNumbers, null);
        }

        static IndexingSerializer ofContainer(JsonSerializer<?> serializer, JavaType type) {
            return new IndexingSerializer(serializer, false, LargeCollections.isContainer(type) ? type : null);
        }

        @SuppressWarnings("unchecked") // the serializer only receives values of the type that Jackson selected it for
        private IndexingSerializer(JsonSerializer<?> serializer, boolean writesNumbers, @Nullable JavaType container) {
            this.container = container;
            hasImmutableElements = container != null && LargeCollections.hasImmutableElements(container);
            this.writesNumbers = writesNumbers;
            this.serializer = (JsonSerializer<Object>) serializer;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            add(value, out, provider);
            serializer.serialize(
                    provider.getAttribute(LargeCollections.class) instanceof LargeCollections large
                            ? large.shorten(value, container, hasImmutableElements, () -> pointer(out))
                            : value,
                    out,
                    provider);
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer type)
                throws IOException {
            add(value, out, provider);
            serializer.serializeWithType(value, out, provider, type);
        }

        private static void add(Object value, JsonGenerator out, SerializerProvider provider) {
            if (provider.getAttribute(ObjectIndex.class) instanceof IndexBuilder index) {
                index.add(value, out);
            }
        }

        @Override
        public void resolve(SerializerProvider provider) throws JsonMappingException {
            if (serializer instanceof ResolvableSerializer resolvable) {
                resolvable.resolve(provider);
            }
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
                throws JsonMappingException {
            JsonSerializer<?> contextual = provider.handleSecondaryContextualization(serializer, property);
            return writesNumbers && (property == null || !holdsAnyNumber(property.getType()))
                    ? contextual
                    : new IndexingSerializer(contextual, writesNumbers, hasOwnFormat(property) ? null : container);
        }

        private static boolean hasOwnFormat(@Nullable BeanProperty property) {
            return property != null
                    && Stream.of(
                                    JsonSerialize.class,
                                    JsonDeserialize.class,
                                    JsonFormat.class,
                                    JsonTypeInfo.class,
                                    JsonIdentityInfo.class,
                                    JsonInclude.class,
                                    JsonIgnoreProperties.class,
                                    JsonManagedReference.class)
                            .anyMatch(annotation -> property.getAnnotation(annotation) != null);
        }

        private static boolean holdsAnyNumber(JavaType declared) {
            return declared.isTypeOrSuperTypeOf(Number.class)
                    || (declared.getContentType() != null && holdsAnyNumber(declared.getContentType()));
        }

        @Override
        public JsonSerializer<Object> unwrappingSerializer(NameTransformer names) {
            return serializer.unwrappingSerializer(names);
        }

        @Override
        public boolean usesObjectId() {
            return serializer.usesObjectId();
        }

        @Override
        public boolean isEmpty(SerializerProvider provider, Object value) {
            return serializer.isEmpty(provider, value);
        }
    }
}
