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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

    /** The codes that are read: a renamed class also has the code of its name in Java. */
    private final List<String> codes;

    private final Constructor<?> constructor;
    private final Map<Field, JavaType> fields =
            new TreeMap<>(Comparator.comparing((Field field) -> StoredNames.of(field)));
    private int newestVersion = 1;

    /** Creates a codec, or throws {@link IllegalArgumentException} if the exception can't be sent. */
    ExceptionCodec(Class<?> type) {
        this.type = type;
        code = StoredNames.of(type).toUpperCase(Locale.ROOT);
        if (Modifier.isAbstract(type.getModifiers())
                || type.isAssignableFrom(RuntimeException.class)
                || Error.class.isAssignableFrom(type)) {
            throw new IllegalArgumentException(type.getName() + " can't be sent: declare specific exceptions");
        }
        if (isReserved(code)) {
            throw new IllegalArgumentException(code + " is one of Huck's error codes: rename " + type.getName());
        }
        String newCode = type.getSimpleName().toUpperCase(Locale.ROOT);
        codes = isReserved(newCode) ? List.of(code) : List.of(code, newCode);
        StoredNames.fields(type).forEach(this::add);
        constructor = messageConstructor(type);
    }

    private static boolean isReserved(String code) {
        return RESERVED_CODES.contains(code)
                || Answer.of(new Result.Error(code)).outcome() != Outcome.ANSWERED;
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

    /** Returns a constructor that runs only {@code Throwable(String)}, because the class's own constructors may build the message from anything. */
    private static Constructor<?> messageConstructor(Class<?> type) {
        return SerializationConstructors.of(type, Throwable.class, String.class);
    }

    Class<?> type() {
        return type;
    }

    String code() {
        return code;
    }

    /** Whether a reply could stand for both exceptions. */
    boolean clashesWith(ExceptionCodec other) {
        return codes.stream().anyMatch(other.codes::contains);
    }

    int newestVersion() {
        return newestVersion;
    }

    /** Returns the error reply that the given version of the service sends. */
    String encode(Throwable thrown, int version) {
        return encode(thrown, version, new LinkedHashMap<>());
    }

    /** Returns an error reply that also names the class, for a caller whose interface does not declare that class. */
    String encodeWithType(Throwable thrown) {
        return encode(thrown, Integer.MAX_VALUE, new LinkedHashMap<>(Map.of(SealedInterfaces.TYPE, type.getName())));
    }

    private String encode(Throwable thrown, int version, Map<String, @Nullable Object> values) {
        StringBuilder error = new StringBuilder(code);
        String message = WITH_UNRELIABLE_MESSAGE.contains(thrown.getClass()) ? null : thrown.getMessage();
        try {
            for (Field field : fields.keySet()) {
                Object value = field.get(thrown);
                if (SinceModule.since(field) <= version) {
                    values.put(
                            StoredNames.of(field),
                            DeclaredValue.ifSealed(Objects.requireNonNull(fields.get(field)), value));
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
        return codes.contains(codeOf(error));
    }

    private static String codeOf(String error) {
        return error.split(" ", 2)[0];
    }

    /** Creates the exception from an error reply that {@link #matches}. */
    Throwable decode(String error) throws IOException, ReflectiveOperationException {
        String rest = error.substring(codeOf(error).length());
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
            if (field.getKey().getName().equals(name)
                    || StoredNames.of(field.getKey()).equals(name)) {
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
