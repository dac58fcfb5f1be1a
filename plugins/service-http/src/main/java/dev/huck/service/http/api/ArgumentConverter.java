package dev.huck.service.http.api;

import dev.huck.service.http.api.JsonTree.Null;
import dev.huck.service.http.api.JsonTree.Numeral;
import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.ListOf;
import dev.huck.service.http.api.ValueType.MapOf;
import dev.huck.service.http.api.ValueType.Member;
import dev.huck.service.http.api.ValueType.OrNull;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks a client's JSON against a type, and converts it to what the service reads from a command. The service's own reader would
 * guess, for instance 0 for "" and null for a missing component, and it can't change, because logged writes must replay.
 */
final class ArgumentConverter {
    private ArgumentConverter() {}

    /** Returns a {@link JsonTree} with the stored names, and with numbers in place of their strings. */
    static Object convert(ValueType type, Object value) throws InvalidArgumentException {
        if (type instanceof OrNull nullable) {
            return value == Null.INSTANCE ? value : convert(nullable.content(), value);
        } else if (type instanceof ScalarType scalar) {
            return convertScalar(scalar, value);
        } else if (type instanceof ListOf list) {
            return convertList(list, value);
        } else if (type instanceof MapOf map) {
            return convertMap(map, value);
        }
        Declared declared = (Declared) type;
        return switch (declared.kind()) {
            case RECORD -> convertRecord(declared, asObject(value), new LinkedHashMap<>());
            case ENUM -> choose(declared, value).name();
            case SEALED -> convertSealed(declared, value);
        };
    }

    /** Returns the tree for the text in a query, where only a value with parts is written as JSON. */
    static Object fromQuery(ValueType type, String text) throws InvalidArgumentException {
        if (type instanceof OrNull nullable) {
            return fromQuery(nullable.content(), text);
        } else if (!isPlainInQuery(type)) {
            return JsonTree.read(text, 0);
        } else if (!(type instanceof ScalarType scalar) || scalar.parse(text) == null) {
            return text;
        } else {
            return switch (scalar.json) {
                case BOOLEAN -> Boolean.valueOf(text);
                case INTEGER -> new Numeral(text);
                case NUMBER -> ScalarType.isNotFinite(text) ? text : new Numeral(text);
                case EXACT_NUMBER, STRING -> text;
            };
        }
    }

    static boolean isPlainInQuery(ValueType type) {
        return type instanceof ScalarType
                || (type instanceof Declared declared && declared.kind() == Declared.Kind.ENUM);
    }

    private static Object convertScalar(ScalarType type, Object value) throws InvalidArgumentException {
        String string = value instanceof String given ? given : null;
        String number = value instanceof Numeral given ? given.text() : null;
        String text = switch (type.json) {
            case BOOLEAN -> value instanceof Boolean ? value.toString() : null;
            case INTEGER -> number;
            case NUMBER -> string != null && ScalarType.isNotFinite(string) ? string : number;
            case EXACT_NUMBER -> string != null ? string : number;
            case STRING -> string;
        };
        Object parsed = text == null ? null : type.parse(text);
        if (text == null || parsed == null) {
            throw mustBe(type.expected, value);
        } else if (parsed instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes); // Jackson needs the padding.
        }
        requireWholeCharacters(text);
        return switch (type.json) {
            case INTEGER, EXACT_NUMBER -> new Numeral(text.equals("-0") ? "0" : text);
            case BOOLEAN, NUMBER, STRING -> value;
        };
    }

    private static void requireWholeCharacters(String text) throws InvalidArgumentException {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (Character.isBmpCodePoint(text.codePointAt(i))) {
                    throw new InvalidArgumentException("has half a character (an unpaired surrogate) at index " + i);
                }
                i++;
            }
        }
    }

    private static List<Object> convertList(ListOf type, Object value) throws InvalidArgumentException {
        if (!(value instanceof List<?> elements)) {
            throw mustBe("an array", value);
        }
        List<Object> converted = new ArrayList<>(elements.size());
        for (Object element : elements) {
            try {
                converted.add(convert(type.element(), element));
            } catch (InvalidArgumentException e) {
                throw e.in(converted.size());
            }
        }
        return converted;
    }

    private static Map<String, Object> convertMap(MapOf type, Object value) throws InvalidArgumentException {
        Map<String, Object> converted = new LinkedHashMap<>();
        Set<Object> keys = new HashSet<>();
        for (Map.Entry<String, Object> entry : asObject(value).entrySet()) {
            String name = entry.getKey();
            try {
                requireWholeCharacters(name);
                if (type.key() != ScalarType.STRING && !keys.add(key(type.key(), name))) {
                    throw new InvalidArgumentException("is another spelling of an earlier key");
                }
                converted.put(name, convert(type.value(), entry.getValue()));
            } catch (InvalidArgumentException e) {
                throw e.in(name);
            }
        }
        return converted;
    }

    /** Returns a text that is the same for all spellings of a key. Texts with equal hash codes do not slow a set down. */
    private static String key(ValueType type, String name) throws InvalidArgumentException {
        if (type instanceof ScalarType scalar) {
            Object key = scalar.parse(name);
            if (key == null) {
                throw new InvalidArgumentException("has a key that must be " + scalar.expected);
            }
            return key.toString();
        }
        return choose((Declared) type, name).name();
    }

    /**
     * Converts the components of a record, or the parameters of a method.
     *
     * @param converted gets the members in the order of their declaration; a {@code "@type"} in it may also be among the given ones
     */
    static Map<String, Object> convertRecord(Declared type, Map<String, Object> given, Map<String, Object> converted)
            throws InvalidArgumentException {
        @Nullable Object[] values = new Object[type.members().size()];
        for (Map.Entry<String, Object> entry : given.entrySet()) {
            Member member = type.member(entry.getKey());
            try {
                if (member == null && !converted.containsKey(entry.getKey())) {
                    throw unknownMember(type);
                } else if (member != null && values[member.position()] != null) {
                    throw new InvalidArgumentException("is given under both its former and its new name");
                } else if (member != null) {
                    values[member.position()] = convert(member.type(), entry.getValue());
                }
            } catch (InvalidArgumentException e) {
                throw e.in(entry.getKey());
            }
        }
        for (Member member : type.members()) {
            Object value = values[member.position()];
            if (value != null) {
                converted.put(member.name(), value);
            } else if (member.isRequired()) {
                throw new InvalidArgumentException("is missing").in(member.name());
            }
        }
        return converted;
    }

    static InvalidArgumentException unknownMember(Declared type) {
        return new InvalidArgumentException(
                "is unknown: " + type.name() + " has " + (type.members().isEmpty() ? "none" : names(type)));
    }

    private static Object convertSealed(Declared type, Object value) throws InvalidArgumentException {
        if (value instanceof List<?> pair
                && pair.size() == 2
                && pair.get(0) instanceof String name
                && type.member(name) != null) {
            Member subclass = choose(type, name);
            if (isPlainInQuery(subclass.type())) {
                try {
                    return List.of(subclass.name(), convert(subclass.type(), pair.get(1)));
                } catch (InvalidArgumentException e) {
                    throw e.in(1);
                }
            }
        }
        Map<String, Object> given = asObject(value);
        Object name = given.get(Declared.TYPE_PROPERTY);
        Member subclass;
        try {
            if (name == null) {
                throw new InvalidArgumentException("is missing: use one of " + names(type));
            }
            subclass = choose(type, name);
        } catch (InvalidArgumentException e) {
            throw e.in(Declared.TYPE_PROPERTY);
        }
        if (isPlainInQuery(subclass.type())) {
            throw mustBe("an array of \"" + subclass.name() + "\" and the name of a constant", value);
        }
        // With the type first, Jackson does not buffer the other components, which would round their numbers.
        return convertRecord(
                (Declared) subclass.type(), given, JsonTree.object(Declared.TYPE_PROPERTY, subclass.name()));
    }

    private static Member choose(Declared type, Object value) throws InvalidArgumentException {
        Member member = value instanceof String name ? type.member(name) : null;
        if (member == null) {
            throw mustBe("one of " + names(type), value);
        }
        return member;
    }

    private static String names(Declared type) {
        return type.members().stream().map(Member::name).collect(Collectors.joining(", "));
    }

    @SuppressWarnings("unchecked") // A tree has no other maps.
    static Map<String, Object> asObject(Object value) throws InvalidArgumentException {
        if (!(value instanceof Map)) {
            throw mustBe("an object", value);
        }
        return (Map<String, Object>) value;
    }

    private static InvalidArgumentException mustBe(String expected, Object value) {
        String found;
        if (value instanceof Map || value instanceof List) {
            found = value instanceof Map ? "an object" : "an array";
        } else {
            found = InvalidArgumentException.shorten(JsonTree.write(value, false));
        }
        return new InvalidArgumentException("must be " + expected + ", not " + found);
    }
}
