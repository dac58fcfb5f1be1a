package dev.huck.raft.testkit.storm.reload;

import dev.huck.raft.api.Command;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Copies an object, with all that it refers to, into the classes of a {@link ProgramClassLoader}. Only immutable values
 * are shared, so that no object of a reloaded class gets back into the user's test.
 */
final class ObjectCopier {
    private static final List<Class<?>> VALUES = List.of(
            String.class,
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
            Path.class,
            Command.class,
            Enum.class);

    private final ProgramClasses program;
    private final JvmVariation variation;
    private final ClassLoader loader;
    private final IdentityHashMap<Object, LambdaSite> sites;
    private final Set<String> uncopiedFields;
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

    /**
     * @param sites the sites of the lambdas that earlier copiers have found
     * @param uncopiedFields receives the names of the fields that are left null
     */
    ObjectCopier(
            ProgramClasses program,
            JvmVariation variation,
            IdentityHashMap<Object, LambdaSite> sites,
            Set<String> uncopiedFields) {
        this.program = program;
        this.variation = variation;
        this.loader = new ProgramClassLoader(program, variation);
        this.sites = sites;
        this.uncopiedFields = uncopiedFields;
    }

    @Nullable
    Object copy(@Nullable Object value) throws ReflectiveOperationException {
        if (value == null) {
            return null;
        }
        Object copy = copies.get(value);
        if (copy == null) {
            copy = create(value);
            copies.put(value, copy);
        }
        return copy;
    }

    private Object create(Object value) throws ReflectiveOperationException {
        Class<?> type = value.getClass();
        if (LambdaSite.isLambda(type) && program.contains(LambdaSite.host(type))) {
            return copyLambda(value);
        } else if (value instanceof Class<?> named) {
            return reloaded(named);
        } else if (type.isArray()) {
            Object array = Array.newInstance(reloaded(type.getComponentType()), Array.getLength(value));
            copies.put(value, array);
            for (int i = 0; i < Array.getLength(value); i++) {
                Array.set(array, i, copy(Array.get(value, i)));
            }
            return array;
        } else if (!program.contains(type)) {
            return copyLibraryObject(value);
        } else if (value instanceof Enum<?> constant) {
            return Objects.requireNonNull(
                    read(reloaded(constant.getDeclaringClass()).getDeclaredField(constant.name()), value));
        }
        return type.isRecord() ? copyRecord(value) : copyFields(value);
    }

    private Class<?> reloaded(Class<?> type) throws ClassNotFoundException {
        return type.isPrimitive() ? type : Class.forName(type.getName(), false, loader);
    }

    private Object copyLibraryObject(Object value) throws ReflectiveOperationException {
        if (value instanceof Clock clock && clock.equals(Clock.system(clock.getZone()))) {
            return ShiftedClock.shift(clock, variation.clockSteps());
        } else if (value.getClass().getPackageName().equals("java.time")
                || VALUES.stream().anyMatch(type -> type.isInstance(value))) {
            return value;
        } else if (value instanceof List<?> || value instanceof Set<?>) {
            Collection<@Nullable Object> elements =
                    value instanceof List<?> ? new ArrayList<>() : new LinkedHashSet<>();
            copies.put(value, elements);
            for (Object element : ((Collection<?>) value).toArray()) {
                elements.add(copy(element));
            }
            return elements;
        } else if (value instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
            copies.put(value, entries);
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                entries.put(copy(entry.getKey()), copy(entry.getValue()));
            }
            return entries;
        }
        throw new ReflectiveOperationException("the supplier of state machines holds a "
                + value.getClass().getName() + ", which can't be copied: create that object inside the supplier");
    }

    private Object copyLambda(Object lambda) throws ReflectiveOperationException {
        LambdaSite site = sites.get(lambda);
        if (site == null) {
            site = LambdaSite.of(lambda);
            sites.put(lambda, site);
        }
        List<Class<?>> types = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        for (Field field : LambdaSite.captured(lambda.getClass())) {
            types.add(reloaded(field.getType()));
            values.add(copy(read(field, lambda)));
        }
        Method factory = reloaded(LambdaSite.host(lambda.getClass()))
                .getDeclaredMethod(CallRewriter.factoryName(site.number()), types.toArray(Class<?>[]::new));
        factory.setAccessible(true);
        return factory.invoke(null, values.toArray());
    }

    private Object copyRecord(Object value) throws ReflectiveOperationException {
        List<Class<?>> types = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            types.add(reloaded(component.getType()));
            values.add(copy(read(value.getClass().getDeclaredField(component.getName()), value)));
        }
        Constructor<?> constructor = reloaded(value.getClass()).getDeclaredConstructor(types.toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        return constructor.newInstance(values.toArray());
    }

    /**
     * Leaves a field empty if its value can't be copied. A lambda often captures the whole test, whose other fields
     * it does not need.
     */
    private Object copyFields(Object value) throws ReflectiveOperationException {
        Object copy = allocate(reloaded(value.getClass()));
        copies.put(value, copy);
        for (Class<?> type = value.getClass(); type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    Field target = reloaded(type).getDeclaredField(field.getName());
                    target.setAccessible(true);
                    try {
                        target.set(copy, copy(read(field, value)));
                    } catch (ReflectiveOperationException | IllegalArgumentException e) {
                        // If the supplier needs the field after all, its run fails, and the check is skipped.
                        uncopiedFields.add(type.getSimpleName() + "." + field.getName());
                    }
                }
            }
        }
        return copy;
    }

    private static @Nullable Object read(Field field, Object owner) throws IllegalAccessException {
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Creates an object without running its constructors, as deserialization does. A direct call makes javac warn. */
    private static Object allocate(Class<?> type) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Object constructor = factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, Object.class.getConstructor());
        return ((Constructor<?>) constructor).newInstance();
    }
}
