package dev.huck.json;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Copies a service's object and its helpers for reads on other threads. The copy has the values of the fields, and captures of the tables. */
final class StateCopier {
    private record Shape(Constructor<?> allocator, Field[] fields) {}

    private final TableFields state;
    private final Map<Class<?>, Optional<Shape>> shapes = new ConcurrentHashMap<>();

    StateCopier(TableFields state) {
        this.state = state;
    }

    /** @param captures the capture of each table and index; empty to copy a copy, which any thread may do */
    Object copy(Object service, Map<TreeStore, TreeStore> captures) {
        try {
            return Objects.requireNonNull(copy(service, captures, new IdentityHashMap<>(4)));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private @Nullable Object copy(
            @Nullable Object value, Map<TreeStore, TreeStore> captures, Map<Object, Object> copies)
            throws ReflectiveOperationException {
        if (value instanceof TableView<?, ?> table && !captures.isEmpty()) {
            return new TableView<>((RowStore<?, ?>) Objects.requireNonNull(captures.get(table.store())));
        } else if (value instanceof IndexView<?, ?> index && !captures.isEmpty()) {
            return new IndexView<>((IndexStore<?>) Objects.requireNonNull(captures.get(index.store())), KeyRange.ALL);
        }
        Shape shape = value == null
                ? null
                : shapes.computeIfAbsent(value.getClass(), this::shapeOf).orElse(null);
        if (shape == null) {
            return value;
        }
        Object copy = copies.get(value);
        if (copy == null) {
            copy = shape.allocator.newInstance();
            copies.put(value, copy);
            for (Field field : shape.fields) {
                field.set(copy, copy(field.get(value), captures, copies));
            }
        }
        return copy;
    }

    private Optional<Shape> shapeOf(Class<?> type) {
        if (!state.isHelperType(type)) {
            return Optional.empty();
        }
        Field[] fields = TableFields.instanceFields(type).toArray(Field[]::new);
        AccessibleObject.setAccessible(fields, true);
        return Optional.of(new Shape(SerializationConstructors.of(type, Object.class), fields));
    }
}
