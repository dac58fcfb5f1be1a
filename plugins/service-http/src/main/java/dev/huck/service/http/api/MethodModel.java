package dev.huck.service.http.api;

import dev.huck.raft.api.Result;
import dev.huck.service.http.api.JsonTree.Null;
import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.Member;
import dev.huck.service.http.api.ValueType.OrNull;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A method that clients may call. Converts its parameters to the arguments of its command, and its reply to JSON.
 *
 * @param name the name in Java
 * @param command the name in the log
 * @param parameters like the components of a record
 * @param nullableInKotlin the parameters that may be null without being an {@code Optional}
 * @param result null if the method returns nothing
 * @param exceptions by their error codes
 * @param hasUndeclaredExceptions whether the method also sends other exceptions, as a Kotlin function does
 */
record MethodModel(
        String name,
        String command,
        String summary,
        boolean isWrite,
        boolean waits,
        Declared parameters,
        Set<String> nullableInKotlin,
        @Nullable ValueType result,
        Map<String, Declared> exceptions,
        boolean hasUndeclaredExceptions) {

    /** The argument that stands for null in a nullable parameter of Kotlin. */
    private static final byte[] KOTLIN_NULL = {(byte) 0xff, 'n', 'u', 'l', 'l'};

    /** Whether commands and replies have a value as its text, without the quotes of JSON. */
    static boolean isBareText(ValueType type) {
        return type instanceof ScalarType scalar
                ? scalar.json == ScalarType.Json.STRING && scalar != ScalarType.CHARS && scalar != ScalarType.BYTES
                : type instanceof Declared declared && declared.kind() == Declared.Kind.ENUM;
    }

    /** Returns the command's arguments, as strings and byte arrays. */
    List<Object> arguments(Map<String, Object> given) throws InvalidArgumentException {
        Map<String, Object> values = ArgumentConverter.convertRecord(parameters, given, new LinkedHashMap<>());
        List<Member> members = parameters.members();
        int count = members.size();
        // Nodes with an older program accept the call if it leaves out the parameters that they lack.
        while (count > 0 && values.getOrDefault(members.get(count - 1).name(), Null.INSTANCE) == Null.INSTANCE) {
            count--;
        }
        List<Object> arguments = new ArrayList<>(count + 2);
        for (Member member : members.subList(0, count)) {
            arguments.add(argument(member, values.getOrDefault(member.name(), Null.INSTANCE)));
        }
        return arguments;
    }

    private Object argument(Member parameter, Object value) throws InvalidArgumentException {
        boolean isNullable = nullableInKotlin.contains(parameter.name());
        ValueType type = isNullable && parameter.type() instanceof OrNull orNull ? orNull.content() : parameter.type();
        if (isNullable && value == Null.INSTANCE) {
            return KOTLIN_NULL;
        } else if (type == ScalarType.BYTES) {
            byte[] bytes = Base64.getDecoder().decode((String) value);
            if (isNullable && Arrays.equals(bytes, KOTLIN_NULL)) {
                throw new InvalidArgumentException("has the five bytes that stand for null").in(parameter.name());
            }
            return bytes;
        } else if (value instanceof JsonTree.Numeral number) {
            return number.text();
        }
        return isBareText(type) ? value : JsonTree.write(value, false);
    }

    /** Returns the JSON of a reply that is no error. */
    String resultToJson(Result reply) throws IOException {
        ValueType type = result instanceof OrNull nullable ? nullable.content() : result;
        if (type == null || reply instanceof Result.Nil) {
            return "null";
        } else if (reply instanceof Result.Bool flag) {
            return String.valueOf(flag.value());
        } else if (reply instanceof Result.Int number) {
            if (type == ScalarType.BOOLEAN) {
                return String.valueOf(number.value() != 0);
            }
            boolean isSmall = type instanceof ScalarType scalar && scalar.json == ScalarType.Json.INTEGER;
            return isSmall && number.value() == (int) number.value()
                    ? String.valueOf(number.value())
                    : "\"" + number.value() + '"';
        } else if (reply instanceof Result.Bulk bulk) {
            return ResultConverter.toJson(type, bulk.bytes());
        } else if (reply instanceof Result.Simple simple) {
            return ResultConverter.toJson(type, simple.text().getBytes(StandardCharsets.UTF_8));
        }
        throw new IOException("a typed service has no reply of this type");
    }
}
