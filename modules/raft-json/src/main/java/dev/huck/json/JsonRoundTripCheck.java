package dev.huck.json;

import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Checks that a state written as JSON can be read back. The declared types are checked before the first command; the
 * content is checked before a snapshot replaces the log.
 */
final class JsonRoundTripCheck {
    private final JsonMapper json;
    private final DefaultDeserializationContext context;
    private final Set<JavaType> seen = new HashSet<>();

    private JsonRoundTripCheck(JsonMapper json) {
        this.json = json;
        DeserializationConfig config = json.getDeserializationConfig();
        this.context = ((DefaultDeserializationContext) json.getDeserializationContext()).createDummyInstance(config);
    }

    /** Returns the serialized fields of a class, by name. */
    static Map<String, AnnotatedMember> fields(JsonMapper json, JavaType type) {
        Map<String, AnnotatedMember> fields = new LinkedHashMap<>();
        for (BeanPropertyDefinition property :
                json.getSerializationConfig().introspect(type).findProperties()) {
            AnnotatedMember field = property.getField();
            if (field != null) {
                field.fixAccess(true);
                fields.put(property.getName(), field);
            }
        }
        return fields;
    }

    /**
     * Checks the declared types of a state's fields, recursively.
     *
     * @throws JsonMappingException if objects of one of these types could be written but not read back
     */
    static void checkTypes(JsonMapper json, Object state) throws JsonMappingException {
        JsonRoundTripCheck check = new JsonRoundTripCheck(json);
        JavaType owner = json.constructType(state.getClass());
        for (Map.Entry<String, AnnotatedMember> field : fields(json, owner).entrySet()) {
            String name = name(owner, field.getKey());
            JavaType type = field.getValue().getType();
            Object value = field.getValue().getValue(state);
            // Concurrent collections are rejected rather than replaced, because other threads may rely on them.
            if (value instanceof ConcurrentMap || value instanceof ConcurrentHashMap.KeySetView) {
                checkOrder(value.getClass(), name);
            }
            // In the state's own fields, HashMap and HashSet are replaced by their linked subclasses.
            if (type.getRawClass() == HashMap.class || type.getRawClass() == HashSet.class) {
                check.check(type.getContentType(), name);
            } else {
                check.check(type, name);
            }
        }
    }

    private static String name(JavaType owner, String field) {
        return owner.getRawClass().getSimpleName() + "." + field;
    }

    private static void checkOrder(Class<?> type, String field) throws JsonMappingException {
        if (DeterministicIterationOrder.isHashed(type)) {
            String kind = Map.class.isAssignableFrom(type) ? "Map" : "Set";
            throw new JsonMappingException(
                    null,
                    "the field " + field + " could have another order on each node: declare LinkedHash" + kind
                            + " or Tree" + kind + " instead of " + type.getSimpleName());
        }
    }

    private void checkFields(JavaType owner) throws JsonMappingException {
        for (Map.Entry<String, AnnotatedMember> field : fields(json, owner).entrySet()) {
            check(field.getValue().getType(), name(owner, field.getKey()));
        }
    }

    private void check(JavaType type, String field) throws JsonMappingException {
        checkOrder(type.getRawClass(), field);
        if (!seen.add(type)) {
            return;
        }
        if (type.isJavaLangObject()) {
            throw notReadable(field, "declare the class of what it contains, not Object");
        }
        JsonDeserializer<?> reader = context.findRootValueDeserializer(type);
        if (reader instanceof AbstractDeserializer) {
            throw notReadable(field, type.getRawClass().getSimpleName() + " is abstract: declare a class");
        }
        if (type.getContentType() != null) {
            check(type.getContentType(), field);
        } else if (reader instanceof BeanDeserializerBase bean) {
            if (!bean.getValueInstantiator().canInstantiate()) {
                throw notReadable(
                        field,
                        type.getRawClass().getSimpleName()
                                + " needs a constructor without parameters, which may be private, or make it a record");
            }
            checkFields(type);
        }
    }

    /**
     * Checks the content of a state's fields.
     *
     * @throws IOException if a field's value would differ after being written and read back
     */
    static void checkContent(JsonMapper json, Object state) throws IOException {
        for (Map.Entry<String, AnnotatedMember> field :
                fields(json, json.constructType(state.getClass())).entrySet()) {
            JavaType type = field.getValue().getType();
            Object value = field.getValue().getValue(state);
            byte[] written = json.writeValueAsBytes(value);
            Object read = DeterministicIterationOrder.withComparatorOf(
                    value, json.readerFor(type).readValue(written));
            if (!Arrays.equals(written, json.writeValueAsBytes(read))) {
                throw notReadable(field.getKey(), "it contains objects of other classes than declared");
            }
        }
    }

    private static JsonMappingException notReadable(String field, String why) {
        return new JsonMappingException(null, "the field " + field + " could be saved, but not read again: " + why);
    }
}
