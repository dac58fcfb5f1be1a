package dev.huck.json;

import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a restored collection's comparator orders as the original does. The class does not tell, because a
 * comparator may have parameters, and few comparators define {@code equals}, so they are compared field by field.
 */
final class ComparatorEquality {
    private final IdentityHashMap<Object, Object> copies;
    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();

    private ComparatorEquality(IdentityHashMap<Object, Object> copies) {
        this.copies = copies;
    }

    /** Compares two comparators, given the restored copy of each mutable object of the state. */
    static boolean areEqual(
            @Nullable Comparator<?> original,
            @Nullable Comparator<?> restored,
            IdentityHashMap<Object, Object> copies) {
        return new ComparatorEquality(copies).matches(original, restored);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean matches(@Nullable Object original, @Nullable Object restored) {
        if (original == null || restored == null || original == restored) {
            return original == restored;
        }
        // A comparator that reads a part of the state must read the copy of that part.
        if (copies.containsKey(original) && !(original instanceof Comparator)) {
            return copies.get(original) == restored;
        }
        if (original.equals(restored)) {
            return true;
        }
        Class<?> type = original.getClass();
        if (type != restored.getClass()) {
            return false;
        }
        if (visited.put(original, restored) == restored) {
            return true;
        }
        if (type.isArray()) {
            return Array.getLength(original) == Array.getLength(restored)
                    && IntStream.range(0, Array.getLength(original))
                            .allMatch(i -> matches(Array.get(original, i), Array.get(restored, i)));
        }
        return ObjectTraits.isFromJdk(type) ? serialFormsMatch(original, restored) : fieldsMatch(original, restored);
    }

    private boolean serialFormsMatch(Object original, Object restored) {
        SerialForm first = SerialForm.of(original);
        SerialForm second = SerialForm.of(restored);
        return first != null
                && second != null
                && Arrays.equals(first.bytes(), second.bytes())
                && matches(first.references().toArray(), second.references().toArray());
    }

    private boolean fieldsMatch(Object original, Object restored) {
        for (Class<?> type = original.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !fieldMatches(field, original, restored)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean fieldMatches(Field field, Object original, Object restored) {
        try {
            // An application's module may be open only to Jackson.
            ClassUtil.checkAndFixAccess(field, true);
            return matches(field.get(original), field.get(restored));
        } catch (IllegalAccessException | IllegalArgumentException e) {
            return false;
        }
    }
}
