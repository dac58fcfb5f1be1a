package dev.huck.service.http.api;

import static dev.huck.service.http.api.JsonTree.object;

import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.ListOf;
import dev.huck.service.http.api.ValueType.MapOf;
import dev.huck.service.http.api.ValueType.Member;
import dev.huck.service.http.api.ValueType.OrNull;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Writes types as JSON Schema, and collects the named schemas of one OpenAPI document. */
final class JsonSchemas {
    private static final String PREFIX = "#/components/schemas/";

    /** Generators make files and classes of these names, so they must differ in more than their case. */
    private final Map<String, Object> components = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private final Map<Object, String> names = new HashMap<>();

    /** A record or enum as a member of a sealed interface, where its JSON also has its name. */
    private record Variant(String name, ValueType type) {}

    Map<String, Object> components() {
        return components;
    }

    /**
     * Returns a reference to a named schema.
     *
     * @param key identifies the schema, which is created only once
     * @param wanted the name, unless another schema has it
     */
    Map<String, Object> named(Object key, String wanted, Supplier<Map<String, Object>> schema) {
        String name = names.get(key);
        if (name == null) {
            String base =
                    wanted.replace("[]", "Array").replaceAll("[<,] ?", "_").replaceAll("\\W", "");
            base = base.isEmpty() ? "Type" : base;
            name = base;
            for (int i = 2; components.containsKey(name); i++) {
                name = base + i;
            }
            // The name is taken first, because the schema may refer to itself.
            names.put(key, name);
            components.put(name, Map.of());
            components.put(name, schema.get());
        }
        return object("$ref", PREFIX + name);
    }

    Map<String, Object> of(ValueType type) {
        if (type instanceof ScalarType scalar) {
            return ofScalar(scalar);
        } else if (type instanceof OrNull nullable) {
            return object("anyOf", List.of(of(nullable.content()), object("type", "null")));
        } else if (type instanceof ListOf list) {
            return object("type", "array", "items", of(list.element()));
        } else if (type instanceof MapOf map) {
            Map<String, Object> schema = object("type", "object", "additionalProperties", of(map.value()));
            if (map.key() != ScalarType.STRING) {
                boolean isNumber = map.key() instanceof ScalarType key && key.json == ScalarType.Json.INTEGER;
                schema.put("propertyNames", isNumber ? text(ScalarType.INTEGER_SYNTAX) : of(map.key()));
            }
            return schema;
        }
        Declared declared = (Declared) type;
        return named(declared, declared.name(), () -> switch (declared.kind()) {
            case RECORD -> ofMembers(declared, object());
            case ENUM ->
                object(
                        "type",
                        "string",
                        "enum",
                        declared.members().stream().map(Member::name).toList());
            case SEALED -> ofSealed(declared);
        });
    }

    private static Map<String, Object> text(String syntax) {
        return object("type", "string", "pattern", "^" + syntax + "$");
    }

    private static Map<String, Object> ofScalar(ScalarType type) {
        Map<String, Object> schema = switch (type.json) {
            case BOOLEAN -> object("type", "boolean");
            case INTEGER -> object("type", "integer");
            case NUMBER -> object("type", "number");
            case EXACT_NUMBER ->
                text(type == ScalarType.BIG_DECIMAL ? ScalarType.NUMBER_SYNTAX : ScalarType.INTEGER_SYNTAX);
            case STRING -> object("type", "string");
        };
        if (!type.format.isEmpty()) {
            schema.put("format", type.format);
        }
        if (!type.example.isEmpty()) {
            schema.put("examples", List.of(type.example));
        }
        schema.putAll(
                switch (type) {
                    case BYTE -> object("minimum", (int) Byte.MIN_VALUE, "maximum", (int) Byte.MAX_VALUE);
                    case SHORT -> object("minimum", (int) Short.MIN_VALUE, "maximum", (int) Short.MAX_VALUE);
                    case INT -> object("minimum", Integer.MIN_VALUE, "maximum", Integer.MAX_VALUE);
                    case CHAR -> object("minLength", 1, "maxLength", 1);
                    case BYTES -> object("contentEncoding", "base64");
                    default -> object();
                });
        return schema;
    }

    /**
     * Returns the schema of an object.
     *
     * @param properties the required properties that precede the members
     */
    Map<String, Object> ofMembers(Declared type, Map<String, Object> properties) {
        List<String> required = new ArrayList<>(properties.keySet());
        for (Member member : type.members()) {
            properties.put(member.name(), of(member.type()));
            if (member.isRequired()) {
                required.add(member.name());
            }
        }
        Map<String, Object> schema = object("type", "object", "properties", properties);
        if (!required.isEmpty()) {
            schema.put("required", required);
        }
        return schema;
    }

    private Map<String, Object> ofSealed(Declared type) {
        Map<String, Map<String, Object>> variants = new TreeMap<>();
        boolean hasEnum = false;
        for (Member member : type.members()) {
            Declared subclass = (Declared) member.type();
            boolean isEnum = subclass.kind() == Declared.Kind.ENUM;
            hasEnum |= isEnum;
            String name = isEnum ? type.name() + subclass.name() : subclass.name();
            variants.put(member.name(), named(new Variant(member.name(), subclass), name, () -> {
                Map<String, Object> schema = object("title", member.name());
                Map<String, Object> tag = constant(member.name());
                schema.putAll(
                        isEnum
                                ? object(
                                        "type",
                                        "array",
                                        "prefixItems",
                                        List.of(tag, of(subclass)),
                                        "minItems",
                                        2,
                                        "maxItems",
                                        2)
                                : ofMembers(subclass, object(Declared.TYPE_PROPERTY, tag)));
                return schema;
            }));
        }
        return hasEnum ? object("oneOf", List.copyOf(variants.values())) : oneOf(Declared.TYPE_PROPERTY, variants);
    }

    static Map<String, Object> constant(String text) {
        return object("type", "string", "const", text);
    }

    /** Returns the schema for one of several objects, whose references are given by their values of a property. */
    static Map<String, Object> oneOf(String property, Map<String, Map<String, Object>> references) {
        Map<String, Object> mapping = object();
        references.forEach((value, reference) -> reference.values().forEach(target -> mapping.put(value, target)));
        return object(
                "oneOf", List.copyOf(references.values()),
                "discriminator", object("propertyName", property, "mapping", mapping));
    }
}
