package dev.huck.log.tool;

import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records as JSON, by the names of their components. */
final class Json {
    private Json() {}

    static String of(@Nullable Object value) {
        if (value instanceof Record made) {
            return ofRecord(made);
        }
        if (value instanceof Map<?, ?> map) {
            StringJoiner members = new StringJoiner(",", "{", "}");
            new TreeMap<>(map).forEach((name, member) -> members.add(quoted(name.toString()) + ":" + of(member)));
            return members.toString();
        }
        if (value instanceof Collection<?> list) {
            StringJoiner elements = new StringJoiner(",", "[", "]");
            list.forEach(element -> elements.add(of(element)));
            return elements.toString();
        }
        if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        }
        if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? Long.toString(optional.getAsLong()) : "null";
        }
        if (value instanceof Enum<?> constant) {
            return quoted(constant.name().toLowerCase(Locale.ROOT));
        }
        if (value == null || value instanceof Number || value instanceof Boolean) {
            return String.valueOf(value);
        }
        return quoted(value.toString());
    }

    private static String ofRecord(Record made) {
        StringJoiner members = new StringJoiner(",", "{", "}");
        for (RecordComponent component : made.getClass().getRecordComponents()) {
            Object value;
            try {
                value = component.getAccessor().invoke(made);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("a record that is not public", e);
            }
            // Random ids of 64 bits are more than most readers of JSON keep of a number.
            boolean isId = value instanceof Long
                    && (component.getName().endsWith("Id")
                            || component.getName().equals("vote"));
            members.add(
                    quoted(component.getName()) + ":" + (isId ? quoted(Long.toHexString((Long) value)) : of(value)));
        }
        return members.toString();
    }

    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        text.chars().forEach(unit -> {
            if (unit == '"' || unit == '\\') {
                json.append('\\').append((char) unit);
            } else if (unit < ' ') {
                json.append(String.format(Locale.ROOT, "\\u%04x", unit));
            } else {
                json.append((char) unit);
            }
        });
        return json.append('"').toString();
    }
}
