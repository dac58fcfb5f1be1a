package dev.huck.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadContext;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a scalar, an array of primitives, a set or a map, and fails if the result differs from what was saved. */
final class LosslessDeserializer extends DelegatingDeserializer {
    private static final long serialVersionUID = 1;

    private static final Set<Class<?>> KEEP_THE_FORMAT = Set.of(JsonProperty.class, JsonAlias.class, JsonInclude.class);

    LosslessDeserializer(JsonDeserializer<?> reader) {
        super(reader);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
        return new LosslessDeserializer(reader);
    }

    /** A field whose annotations choose its format, such as a number as a string, is left to those. */
    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
            throws JsonMappingException {
        JsonDeserializer<?> reader = super.createContextual(context, property);
        AnnotatedMember member = property == null ? null : property.getMember();
        return member != null && Arrays.stream(annotations(member)).anyMatch(LosslessDeserializer::choosesFormat)
                ? JsonRoundTripCheck.unwrap(reader)
                : reader;
    }

    private static Annotation[] annotations(AnnotatedMember member) {
        if (member instanceof AnnotatedParameter parameter) {
            return ((Executable) parameter.getMember()).getParameterAnnotations()[parameter.getIndex()];
        }
        return member.getAnnotated() == null
                ? new Annotation[0]
                : member.getAnnotated().getAnnotations();
    }

    private static boolean choosesFormat(Annotation annotation) {
        Class<?> type = annotation.annotationType();
        return type.isAnnotationPresent(JacksonAnnotation.class) && !KEEP_THE_FORMAT.contains(type);
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context) throws JsonMappingException {
        Object value = super.getNullValue(context);
        // Jackson also asks for the value of a component that the snapshot lacks.
        JsonParser in = context.getParser();
        if (_delegatee.handledType().isPrimitive() && in != null && in.hasToken(JsonToken.VALUE_NULL)) {
            throw changed(context, "null", value);
        }
        return value;
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
        return _delegatee.getAbsentValue(context);
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        JsonToken token = in.currentToken();
        Class<?> type = _delegatee.handledType();
        if (token == JsonToken.START_ARRAY
                && type.isArray()
                && type.getComponentType().isPrimitive()) {
            return readPrimitives(in, context, type.getComponentType());
        }
        JsonStreamContext content = in.getParsingContext();
        // A parser that has converted a number may no longer have its text.
        String text = token.isScalarValue() && token != JsonToken.VALUE_EMBEDDED_OBJECT && !type.isArray()
                ? in.getText()
                : null;
        Object value = super.deserialize(in, context);
        if (text != null && !ScalarConversions.isUnchanged(token, text, value)) {
            throw changed(context, token == JsonToken.VALUE_STRING ? '"' + text + '"' : text, value);
        }
        if (token.isStructStart() && content instanceof JsonReadContext && ObjectTraits.isCollection(value)) {
            CollectionKind.requireSize(value, content.getEntryCount());
        }
        return value;
    }

    /** Jackson's readers of these arrays convert the elements themselves. */
    private static Object readPrimitives(JsonParser in, DeserializationContext context, Class<?> type)
            throws IOException {
        JsonDeserializer<?> reader = context.findContextualValueDeserializer(context.constructType(type), null);
        List<Object> elements = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            elements.add(
                    in.hasToken(JsonToken.VALUE_NULL) ? reader.getNullValue(context) : reader.deserialize(in, context));
        }
        Object array = Array.newInstance(type, elements.size());
        for (int i = 0; i < elements.size(); i++) {
            Array.set(array, i, elements.get(i));
        }
        return array;
    }

    static JsonMappingException changed(DeserializationContext context, String saved, @Nullable Object value) {
        return JsonMappingException.from(
                context,
                saved + " would become "
                        + (value == null ? "null" : "the " + value.getClass().getSimpleName() + " " + value));
    }
}
