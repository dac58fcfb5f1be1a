package dev.huck.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates a record from a snapshot, and fails if its constructor changes a saved value. Such a constructor would rewrite the data
 * of a node that restarts, although no write has run.
 */
final class LosslessRecordInstantiator extends StdValueInstantiator {
    private static final long serialVersionUID = 1;

    private static final List<Class<?>> SCALARS = List.of(
            String.class,
            Enum.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            TemporalAccessor.class,
            TemporalAmount.class);

    /** The record's fields, in the order of the constructor's parameters. */
    private final transient Field[] fields;

    private LosslessRecordInstantiator(StdValueInstantiator standard, Field[] fields) {
        super(standard);
        this.fields = fields;
    }

    /** Returns a checking instantiator if the standard one calls the canonical constructor of a record. */
    static ValueInstantiator of(DeserializationConfig config, BeanDescription bean, ValueInstantiator standard) {
        Class<?> type = bean.getBeanClass();
        if (!type.isRecord()
                || !(standard instanceof StdValueInstantiator known)
                || !(standard.getWithArgsCreator() instanceof AnnotatedConstructor constructor)) {
            return standard;
        }
        RecordComponent[] components = type.getRecordComponents();
        Object[] types = Arrays.stream(components).map(RecordComponent::getType).toArray();
        if (!Arrays.equals(types, constructor.getAnnotated().getParameterTypes())) {
            return standard;
        }
        Field[] fields = new Field[components.length];
        for (int i = 0; i < fields.length; i++) {
            try {
                fields[i] = type.getDeclaredField(components[i].getName());
                // On the module path, the record's package may be open only to Jackson, or not at all.
                ClassUtil.checkAndFixAccess(fields[i], true);
            } catch (NoSuchFieldException | IllegalArgumentException e) {
                return standard;
            }
        }
        return new LosslessRecordInstantiator(known, fields);
    }

    @Override
    public Object createFromObjectWith(DeserializationContext context, @Nullable Object[] saved) throws IOException {
        Object record = super.createFromObjectWith(context, saved);
        for (int i = 0; i < fields.length; i++) {
            Object value = saved[i];
            Object stored = read(fields[i], record);
            // A constructor may give a default to a component that older snapshots lack.
            if (value != null
                    && !value.equals(stored)
                    && isComparable(value, fields[i])
                    && !SinceModule.isUnused(fields[i], value)) {
                throw ValueInstantiationException.from(
                        context.getParser(),
                        "the constructor of " + record.getClass().getSimpleName() + " changes the component "
                                + fields[i].getName(),
                        context.constructType(record.getClass()));
            }
        }
        return record;
    }

    private static @Nullable Object read(Field field, Object record) throws IOException {
        try {
            return field.get(record);
        } catch (IllegalAccessException e) {
            throw new IOException(e);
        }
    }

    /** A component that is declared as a {@code Collection} may be copied into any kind of collection. */
    private static boolean isComparable(Object value, Field component) {
        return component.getType() != Collection.class && isComparable(value);
    }

    /** Whether {@code equals} tells a change of a value from a defensive copy. */
    private static boolean isComparable(@Nullable Object value) {
        if (value instanceof List<?> || value instanceof Set<?>) {
            return ((Collection<?>) value).stream().allMatch(LosslessRecordInstantiator::isComparable);
        }
        if (value instanceof Map<?, ?> map) {
            return isComparable(map.keySet())
                    && map.values().stream().allMatch(LosslessRecordInstantiator::isComparable);
        }
        if (value instanceof Optional<?> optional) {
            return isComparable(optional.orElse(null));
        }
        return value == null || SCALARS.stream().anyMatch(type -> type.isInstance(value));
    }
}
