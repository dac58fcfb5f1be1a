package dev.huck.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts one declared exception to an error reply and back. The reply consists of the class's name in upper case, the
 * exception's own fields as JSON if it has any, and the message: {@code OVERDRAWN {"missing":5} anna has only 25}.
 */
final class ExceptionCodec {
    /** The codes of Huck's own errors that {@link Answer#of} does not know. */
    private static final Set<String> RESERVED_CODES =
            Set.of("ERR", "GAP", "ACKNOWLEDGED", "NOREPLY", "NOPERM", "NOAUTH");

    /** HotSpot throws these without a message once the code is compiled, which happens at another time on each node. */
    private static final Set<Class<?>> WITH_UNRELIABLE_MESSAGE = Set.of(
            ArithmeticException.class,
            ArrayIndexOutOfBoundsException.class,
            ArrayStoreException.class,
            ClassCastException.class,
            NullPointerException.class);

    private final Class<?> type;
    private final String code;
    private final Constructor<?> constructor;
    private final Map<Field, JavaType> fields = new TreeMap<>(Comparator.comparing(Field::getName));
    private int newestVersion = 1;

    /** Creates a codec, or throws {@link IllegalArgumentException} if the exception can't be sent. */
    ExceptionCodec(Class<?> type) {
        this.type = type;
        code = type.getSimpleName().toUpperCase(Locale.ROOT);
        if (Modifier.isAbstract(type.getModifiers())
                || type.isAssignableFrom(RuntimeException.class)
                || Error.class.isAssignableFrom(type)) {
            throw new IllegalArgumentException(type.getName() + " can't be sent: declare specific exceptions");
        }
        if (RESERVED_CODES.contains(code) || Answer.of(new Result.Error(code)).outcome() != Outcome.ANSWERED) {
            throw new IllegalArgumentException(code + " is one of Huck's error codes: rename " + type.getName());
        }
        for (Class<?> each = type; !each.getName().startsWith("java."); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
                    add(field);
                }
            }
        }
        constructor = messageConstructor(type);
    }

    private void add(Field field) {
        JavaType fieldType = ValueCodec.JSON.constructType(field.getGenericType());
        newestVersion = Math.max(newestVersion, Math.max(SinceModule.since(field), ServiceTypes.check(fieldType)));
        ServiceTypes.requireOpen(field.getDeclaringClass());
        field.setAccessible(true);
        if (fields.put(field, fieldType) != null) {
            throw new IllegalArgumentException(type.getName() + " has two fields named " + field.getName());
        }
    }

    /**
     * Returns a constructor that runs only {@code Throwable(String)}, because the class's own constructors may build the
     * message from anything. The JDK offers this factory to serialization libraries; javac warns of a direct reference.
     */
    private static Constructor<?> messageConstructor(Class<?> type) {
        try {
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                    .invoke(
                            factory.getMethod("getReflectionFactory").invoke(null),
                            type,
                            Throwable.class.getConstructor(String.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type.getName() + " can't be sent without the module jdk.unsupported", e);
        }
    }

    Class<?> type() {
        return type;
    }

    String code() {
        return code;
    }

    int newestVersion() {
        return newestVersion;
    }

    /** Returns the error reply that the given version of the service sends. */
    String encode(Throwable thrown, int version) {
        StringBuilder error = new StringBuilder(code);
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        String message = WITH_UNRELIABLE_MESSAGE.contains(thrown.getClass()) ? null : thrown.getMessage();
        try {
            for (Field field : fields.keySet()) {
                Object value = field.get(thrown);
                if (SinceModule.since(field) <= version) {
                    values.put(field.getName(), value);
                }
            }
            // A message that starts with a brace would be mistaken for the fields.
            if (!values.isEmpty() || (message != null && message.startsWith("{"))) {
                error.append(' ').append(ValueCodec.mapper(version).writeValueAsString(values));
            }
        } catch (IllegalAccessException | JsonProcessingException e) {
            throw new IllegalStateException(type.getName() + " can't be written as JSON", e);
        }
        return message == null ? error.toString() : error + " " + message;
    }

    boolean matches(String error) {
        return error.equals(code) || error.startsWith(code + " ");
    }

    /** Creates the exception from an error reply that {@link #matches}. */
    Throwable decode(String error) throws IOException, ReflectiveOperationException {
        String rest = error.substring(code.length());
        Map<Field, @Nullable Object> values = new LinkedHashMap<>();
        if (rest.startsWith(" {")) {
            try (JsonParser in = ValueCodec.JSON.createParser(rest)) {
                in.nextToken();
                for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                    in.nextToken();
                    readField(name, in, values);
                }
                rest = rest.substring((int) in.currentLocation().getCharOffset());
            }
        }
        String message = rest.isEmpty() ? null : rest.substring(1);
        Object thrown = constructor.newInstance(message);
        for (Map.Entry<Field, @Nullable Object> value : values.entrySet()) {
            value.getKey().set(thrown, value.getValue());
        }
        return (Throwable) thrown;
    }

    private void readField(String name, JsonParser in, Map<Field, @Nullable Object> values) throws IOException {
        for (Map.Entry<Field, JavaType> field : fields.entrySet()) {
            if (field.getKey().getName().equals(name)) {
                ObjectReader reader = ValueCodec.JSON
                        .readerFor(field.getValue())
                        .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                        .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
                values.put(field.getKey(), reader.readValue(in));
                return;
            }
        }
        in.skipChildren();
    }
}
