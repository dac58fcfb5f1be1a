package dev.huck.service.http.api;

import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.ListOf;
import dev.huck.service.http.api.ValueType.MapOf;
import dev.huck.service.http.api.ValueType.OrNull;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds a {@link ServiceModel} from the reply to {@code HUCK.INTERFACE}, which raft-json's {@code InterfaceDescription} defines. */
final class DescriptionParser {
    private static final String NO_TYPE = "void";

    private final Part schema;
    private final Part details;
    private final Map<String, Declared> declared = new HashMap<>();

    private DescriptionParser(Part description) {
        schema = description.get("schema");
        details = description.get("details");
    }

    /** Throws {@link IllegalArgumentException} if the text is no description that this build understands. */
    static ServiceModel parse(String json) {
        Part description;
        try {
            description = new Part(JsonTree.read(json, 0));
        } catch (InvalidArgumentException e) {
            throw new IllegalArgumentException("the description " + e.getMessage(), e);
        }
        return new DescriptionParser(description).service(description.get("reads"));
    }

    private ServiceModel service(Part reads) {
        Map<String, Part> detailsByCommand = new HashMap<>();
        details.get("methods").list().forEach(each -> detailsByCommand.put(each.text("command"), each));
        List<MethodModel> methods = new ArrayList<>();
        for (boolean isWrite : List.of(true, false)) {
            for (Part method : (isWrite ? schema.get("writes") : reads).list()) {
                Part more = detailsByCommand.getOrDefault(method.text("command"), new Part(null));
                if (!more.is("isInternal") && method.number("retired") == 0) {
                    methods.add(method(method, more, isWrite));
                }
            }
        }
        methods.sort(Comparator.comparing(MethodModel::command));
        Part events = schema.get("events");
        return new ServiceModel(
                details.text("name"),
                schema.number("newestVersion"),
                List.copyOf(methods),
                events.value instanceof Map ? type(events.text("type")) : null);
    }

    private MethodModel method(Part method, Part more, boolean isWrite) {
        String name = method.text("javaName");
        Declared parameters = new Declared(Declared.Kind.RECORD, name);
        Set<String> nullableInKotlin = new HashSet<>();
        for (Part each : method.get("parameters").list()) {
            String parameter =
                    more.get("parameters").at(parameters.members().size()).as(String.class);
            String key = each.text("type");
            // The key of a Kotlin parameter ends with a mark of its nullability.
            ValueType type = type(key.endsWith("?") || key.endsWith("!") ? key.substring(0, key.length() - 1) : key);
            if (key.endsWith("?")) {
                nullableInKotlin.add(parameter);
                type = OrNull.of(type);
            }
            parameters.add(parameter, parameter, type, !(type instanceof OrNull));
        }
        Map<String, Declared> exceptions = new LinkedHashMap<>();
        for (Part each : method.get("exceptions").list()) {
            String storedName = more.get("exceptions").at(exceptions.size()).as(String.class);
            exceptions.put(each.text("name"), declared(each.text("type"), Declared.Kind.RECORD, storedName));
        }
        ValueType result = method.text("result").equals(NO_TYPE) ? null : type(method.text("result"));
        return new MethodModel(
                name,
                method.text("command"),
                more.text("summary"),
                isWrite,
                more.is("waits"),
                parameters,
                nullableInKotlin,
                result != null && more.is("isResultNullable") ? OrNull.of(result) : result,
                exceptions,
                more.is("isKotlin"));
    }

    private ValueType type(String key) {
        ScalarType scalar = ScalarType.ofClass(key);
        if (scalar != null) {
            return scalar;
        }
        Part type = schema.get("types").get(key);
        Part parts = type.get("parts");
        return switch (type.text("kind")) {
            case "ARRAY", "COLLECTION", "LIST", "SET" ->
                new ListOf(type(parts.at(0).text("type")));
            case "OPTIONAL" -> OrNull.of(type(parts.at(0).text("type")));
            case "MAP" ->
                new MapOf(type(parts.at(0).text("type")), type(parts.at(1).text("type")));
            case "RECORD" -> declared(key, Declared.Kind.RECORD, type.text("name"));
            case "ENUM" -> declared(key, Declared.Kind.ENUM, type.text("name"));
            case "SEALED" -> declared(key, Declared.Kind.SEALED, type.text("name"));
            default -> throw new IllegalArgumentException("the type " + key + " is unknown");
        };
    }

    private Declared declared(String key, Declared.Kind kind, String name) {
        Declared known = declared.get(key);
        if (known != null) {
            return known;
        }
        Declared type = new Declared(kind, name);
        declared.put(key, type);
        Part members = details.get("members").get(key.contains("<") ? key.substring(0, key.indexOf('<')) : key);
        for (Part part : schema.get("types").get(key).get("parts").list()) {
            Part member = members.at(type.members().size());
            ValueType content = kind == Declared.Kind.ENUM ? ScalarType.STRING : type(part.text("type"));
            type.add(
                    part.text("name"),
                    member.text("javaName"),
                    member.is("isNullable") ? OrNull.of(content) : content,
                    member.is("isRequired"));
        }
        return type;
    }

    /** A part of the description, which may be absent. */
    private record Part(@Nullable Object value) {
        <T> T as(Class<T> type) {
            if (value == null || !type.isInstance(value)) {
                throw new IllegalArgumentException("the description lacks a part");
            }
            return type.cast(value);
        }

        Part get(String name) {
            return new Part(as(Map.class).get(name));
        }

        Part at(int index) {
            List<?> list = as(List.class);
            return new Part(index < list.size() ? list.get(index) : null);
        }

        List<Part> list() {
            List<?> list = as(List.class);
            return list.stream().map(Part::new).toList();
        }

        String text(String name) {
            return get(name).as(String.class);
        }

        boolean is(String name) {
            return get(name).as(Boolean.class);
        }

        int number(String name) {
            return Integer.parseInt(get(name).as(JsonTree.Numeral.class).text());
        }
    }
}
