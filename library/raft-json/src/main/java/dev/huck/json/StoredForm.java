package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;

/**
 * Replaces the names in an argument's JSON by the {@linkplain StoredNames stored names}. It changes nothing else, and
 * runs no constructor, so the argument keeps its meaning. Parts that do not fit their type are left to the decoder.
 *
 * <p>The exception is a Kotlin data class whose JSON lacks a property with a default. The default is added here, once,
 * because it may be the time or a random id, and a later program may change it.
 */
final class StoredForm {
    private StoredForm() {}

    /**
     * Returns a value with stored names, without changing the given tree.
     *
     * @throws IllegalArgumentException if an object has a field under both of its names
     */
    static JsonNode of(JavaType type, JsonNode value) {
        Class<?> raw = type.getRawClass();
        if (type.isReferenceType()) {
            return of(type.getContentType(), value);
        }
        if (SealedInterfaces.isSealed(raw)) {
            return ofSealed(type, value);
        }
        if (raw.isEnum()) {
            Field constant = ServiceTypes.constant(raw, value);
            return constant == null || !StoredNames.isRenamed(constant)
                    ? value
                    : TextNode.valueOf(StoredNames.of(constant));
        }
        if (value.isArray() && type.isContainerType()) {
            ArrayNode array = JsonNodeFactory.instance.arrayNode();
            value.forEach(element -> array.add(of(type.getContentType(), element)));
            return array;
        }
        return value.isObject() && (ServiceTypes.isRecord(raw) || type.isMapLikeType()) ? ofObject(type, value) : value;
    }

    private static JsonNode ofSealed(JavaType type, JsonNode value) {
        Class<?> implementation = SealedInterfaces.implementation(type.getRawClass(), value);
        if (implementation == null || (value.isArray() && value.size() != 2)) {
            return value;
        }
        JsonNode content = of(ServiceTypes.subtype(type, implementation), SealedInterfaces.content(value));
        String name = StoredNames.of(implementation);
        if (value.isArray()) {
            return JsonNodeFactory.instance.arrayNode().add(name).add(content);
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) content);
        return object.put(SealedInterfaces.TYPE, name);
    }

    private static JsonNode ofObject(JavaType type, JsonNode value) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String name = entry.getKey();
            JsonNode content = entry.getValue();
            if (type.isMapLikeType()) {
                name = of(type.getKeyType(), TextNode.valueOf(name)).asText();
                content = of(type.getContentType(), content);
            } else {
                Field component = ServiceTypes.member(type.getRawClass(), name);
                if (component != null) {
                    name = StoredNames.of(component);
                    content = of(ServiceTypes.typeOf(component, type), content);
                }
            }
            if (object.replace(name, content) != null) {
                throw underBothNames(name);
            }
        }
        addDefaults(type, object);
        return object;
    }

    /** Returns the properties whose defaults are logged. One with {@code @Since} is not, because older nodes lack it. */
    static List<Field> loggedDefaults(Class<?> type) {
        return !KotlinClass.of(type).isData()
                ? List.of()
                : ServiceTypes.members(type).stream()
                        .filter(field ->
                                KotlinClass.defaultSource(type, field) != null && SinceModule.since(field) == 1)
                        .toList();
    }

    private static void addDefaults(JavaType type, ObjectNode object) {
        JsonNode complete = null;
        for (Field field : loggedDefaults(type.getRawClass())) {
            String name = StoredNames.of(field);
            if (!object.has(name)) {
                complete = complete == null ? withDefaults(type, object) : complete;
                if (complete.has(name)) {
                    object.set(name, complete.get(name));
                }
            }
        }
    }

    private static JsonNode withDefaults(JavaType type, ObjectNode object) {
        try {
            byte[] given = ValueCodec.JSON.writeValueAsBytes(object.deepCopy().without(SealedInterfaces.TYPE));
            Object value = new DeclaredValue(type, ValueCodec.JSON.readValue(given, type));
            return ExactJsonTree.read(ValueCodec.JSON.writeValueAsBytes(value), ArgumentLimits.MAX_DEPTH);
        } catch (IOException e) {
            return object; // The decoder reports what is wrong with the value.
        }
    }

    static IllegalArgumentException underBothNames(String storedName) {
        return new IllegalArgumentException("it has '" + storedName + "' under both its former and its new name");
    }
}
