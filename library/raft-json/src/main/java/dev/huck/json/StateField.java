package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.raft.api.Retired;
import java.lang.reflect.Field;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A field of a class with tables, or of one of its helper objects.
 *
 * @param path the fields that lead from the service's object to this field, which is the last
 */
record StateField(List<Field> path, JavaType type) {
    Field field() {
        return path.get(path.size() - 1);
    }

    /** Returns the name in snapshots, such as {@code stock.items}. */
    String name() {
        return path.stream().map(StoredNames::of).collect(Collectors.joining("."));
    }

    /** Returns the name in the program's source. */
    String javaName() {
        return path.stream().map(Field::getName).collect(Collectors.joining("."));
    }

    int since() {
        return path.stream().mapToInt(SinceModule::since).max().orElseThrow();
    }

    /** Returns the first version without this field; 0 if it is not retired. */
    int retired() {
        return path.stream()
                .filter(each -> each.isAnnotationPresent(Retired.class))
                .mapToInt(each -> each.getAnnotation(Retired.class).value())
                .min()
                .orElse(0);
    }

    private Object owner(Object service) throws IllegalAccessException {
        Object owner = service;
        for (int i = 0; i < path.size() - 1; i++) {
            owner = path.get(i).get(owner);
        }
        return owner;
    }

    @Nullable
    Object get(Object service) {
        try {
            return field().get(owner(service));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    void set(Object service, @Nullable Object value) {
        try {
            field().set(owner(service), value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns an exception that says why this field is refused. */
    IllegalArgumentException refusal(String reason) {
        return new IllegalArgumentException("the field "
                + path.get(0).getDeclaringClass().getSimpleName() + "."
                + javaName() + " is not supported: " + reason);
    }
}
