package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.huck.raft.api.Since;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values that the fields with {@link Since} of one class get from a snapshot that lacks them. */
final class InitialValues {
    /** Jackson gives a missing component of a record null, zero or an empty Optional. */
    private static final InitialValues DEFAULTS = new InitialValues(Map.of());

    /** Stands for a value that can't be kept itself, because commands may change it. */
    private record Description(Object kind, String json) {}

    private record Initial(int size, @Nullable Object description) {}

    private final Map<Field, Initial> byField;

    private InitialValues(Map<Field, Initial> byField) {
        this.byField = byField;
    }

    /** Returns the values of a class that Jackson creates. */
    static InitialValues ofClass(JsonMapper json, Class<?> type) {
        if (type.isRecord()) {
            return DEFAULTS;
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor();
            return constructor.trySetAccessible() ? of(json, constructor.newInstance()) : DEFAULTS;
        } catch (ReflectiveOperationException | JsonProcessingException e) {
            return DEFAULTS; // The class has a creator with parameters, or else the trial restore refuses it.
        }
    }

    /** Returns the values that an object has now. */
    static InitialValues of(JsonMapper json, Object owner) throws JsonProcessingException {
        Map<Field, Initial> byField = new HashMap<>();
        for (var member : JsonRoundTripCheck.fields(json, json.constructType(owner.getClass()))
                .values()) {
            if (member.getMember() instanceof Field field && SinceModule.since(field) > 1) {
                Object value = member.getValue(owner);
                byField.put(field, new Initial(size(value), describe(json, value)));
            }
        }
        return new InitialValues(byField);
    }

    /** Whether a restore would give a missing field this value. */
    boolean isInitial(JsonMapper json, Field field, @Nullable Object value) throws JsonProcessingException {
        Initial initial = byField.get(field);
        if (initial == null) {
            return SinceModule.isUnused(field, value);
        }
        return initial.size() == size(value) && Objects.equals(initial.description(), describe(json, value));
    }

    private static int size(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.size();
        }
        return value instanceof Collection<?> elements ? elements.size() : -1;
    }

    private static @Nullable Object describe(JsonMapper json, @Nullable Object value) throws JsonProcessingException {
        if (value == null || value instanceof String || value instanceof Long || value instanceof Integer) {
            return value;
        }
        return new Description(
                ObjectTraits.isCollection(value) ? CollectionKind.of(value) : value.getClass(),
                size(value) == 0 ? "" : json.writeValueAsString(value));
    }
}
