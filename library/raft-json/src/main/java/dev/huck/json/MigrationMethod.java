package dev.huck.json;

import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a method that is marked {@link Migration}, a step at a time. */
final class MigrationMethod implements Migrations.Step {
    private final Method method;
    private final Object service;
    private final ServiceExecutor executor;

    /** The field whose entries the method gets; null if it is called once. */
    private final @Nullable StateField source;

    /** Throws {@link IllegalArgumentException} if the method can't be supported. */
    MigrationMethod(Method method, Object service, ServiceExecutor executor) {
        this.method = method;
        this.service = service;
        this.executor = executor;
        Migration migration = method.getAnnotation(Migration.class);
        if (migration.value() < 2 || Modifier.isStatic(method.getModifiers())) {
            throw refusal("it must be an instance method, with the service's next version");
        }
        if (!method.trySetAccessible()) {
            ServiceTypes.requireOpen(method.getDeclaringClass());
        }
        source = migration.over().isEmpty() ? null : findSource(migration);
        if (source != null && isDrained(source) && countOver(migration.over()) > 1) {
            throw refusal("another migration empties '" + migration.over() + "': let one method do the work of both");
        }
        List<Class<?>> given = source == null
                ? List.of()
                : Stream.of(source.type().getKeyType(), source.type().getContentType())
                        .filter(Objects::nonNull)
                        .<Class<?>>map(type -> type.getRawClass())
                        .toList();
        Class<?>[] taken = MethodType.methodType(void.class, method.getParameterTypes())
                .wrap()
                .parameterArray();
        if (taken.length != given.size()
                || IntStream.range(0, taken.length).anyMatch(i -> !taken[i].isAssignableFrom(given.get(i)))) {
            throw refusal("it must have the parameters "
                    + given.stream().map(Class::getSimpleName).toList());
        }
    }

    /** Returns the migrations of a service's class. */
    static List<Method> of(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Migration.class) && !method.isBridge())
                .toList();
    }

    static int versionOf(Method method) {
        return method.getAnnotation(Migration.class).value();
    }

    static int newestVersionOf(Method method) {
        return Math.max(versionOf(method), method.getAnnotation(Migration.class).correctedIn());
    }

    private static boolean isDrained(StateField field) {
        return !field.type().isTypeOrSubTypeOf(Table.class) && !field.type().isTypeOrSubTypeOf(List.class);
    }

    private long countOver(String field) {
        return of(service.getClass()).stream()
                .filter(each -> each.getAnnotation(Migration.class).over().equals(field))
                .count();
    }

    private StateField findSource(Migration migration) {
        TableState tables = executor.tables();
        return Stream.ofNullable(tables)
                .flatMap(state ->
                        Stream.concat(state.fields().tables().keySet().stream(), state.fields().former().stream()))
                .filter(field -> field.field().getName().equals(migration.over()))
                .filter(field -> field.type().isMapLikeType() || field.type().isCollectionLikeType())
                .filter(field -> field.since() <= migration.value())
                .findFirst()
                .orElseThrow(
                        () -> refusal("'" + migration.over() + "' must be a table of its version, or a retired map or"
                                + " collection in a class with tables"));
    }

    private IllegalArgumentException refusal(String reason) {
        return new IllegalArgumentException("the migration " + method.getName() + " is not supported: " + reason);
    }

    @Override
    public byte @Nullable [] run(WriteContext context, byte[] cursor) throws IOException {
        if (source == null) {
            executor.migrate(context, this::invoke);
            return null;
        }
        Object rows = source.get(service);
        if (rows instanceof TableView<?, ?> table) {
            return runOverTable(context, table.store(), cursor);
        } else if (rows instanceof List<?> list) {
            int from = cursor.length == 0 ? 0 : new ByteReader(cursor).readInt();
            int to = from
                    + step(
                            list.listIterator(Math.min(from, list.size())),
                            context,
                            executor,
                            element -> invoke(element));
            return to < list.size() ? new ByteWriter().writeLong(to).toByteArray() : null;
        } else if (rows instanceof Map<?, ?> map) {
            return drain(map.entrySet(), context, executor, entry -> invoke(entry.getKey(), entry.getValue()));
        }
        return rows == null ? null : drain((Collection<?>) rows, context, executor, element -> invoke(element));
    }

    private byte @Nullable [] runOverTable(WriteContext context, RowStore<?, ?> table, byte[] cursor)
            throws IOException {
        var rows = table.tree().iterator(cursor, null, false);
        step(rows, context, executor, row -> invoke(table.decodeKey(row.key()), table.decodeRow(row.value())));
        return rows.hasNext() ? rows.next().key() : null;
    }

    /** Does a step that removes the elements it has handled. That needs no cursor, which a restore could put into another order. */
    static <E> byte @Nullable [] drain(
            Collection<E> elements, WriteContext context, ServiceExecutor executor, Consumer<E> action)
            throws IOException {
        List<E> batch = elements.stream().limit(Migrations.ROWS_PER_STEP).toList();
        int count = step(batch.iterator(), context, executor, action);
        if (count == elements.size()) {
            return null;
        }
        Iterator<E> handled = elements.iterator();
        for (int i = 0; i < count; i++) {
            handled.next();
            handled.remove();
        }
        return new byte[0];
    }

    /** Handles as many elements as one write should, and returns their number. */
    private static <E> int step(
            Iterator<E> elements, WriteContext context, ServiceExecutor executor, Consumer<E> action)
            throws IOException {
        int[] count = {0};
        executor.migrate(context, () -> {
            for (; executor.continuesStepAfter(count[0]) && elements.hasNext(); count[0]++) {
                action.accept(elements.next());
            }
        });
        return count[0];
    }

    private void invoke(@Nullable Object... arguments) {
        try {
            method.invoke(service, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
