package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists the fields, and the numbers, texts and times, in a state by their paths. A replay computes other values in a field of another type,
 * even if the snapshot's value fits both types.
 */
final class StateFieldTypes {
    private static final int MAX_PATHS = 10_000;
    private static final List<String> WIDENING = List.of("byte", "short", "int", "long");

    private final SortedMap<String, String> types = new TreeMap<>();
    private final SortedMap<String, Field> fields = new TreeMap<>();
    private final SortedMap<String, List<String>> enums = new TreeMap<>();
    private final Set<Class<?>> classes = new HashSet<>();
    private final Set<Class<?>> enclosing = new HashSet<>();
    private int visited;
    private boolean hasTables;

    private StateFieldTypes() {}

    static StateFieldTypes of(Class<?> state) {
        StateFieldTypes found = new StateFieldTypes();
        found.add("", ValueCodec.JSON.constructType(state));
        return found;
    }

    /** Returns the simple name of each value's type, by the {@linkplain StoredNames stored names} of its fields. */
    SortedMap<String, String> types() {
        return types;
    }

    /** Returns the fields of all types, by their paths. */
    SortedMap<String, Field> fields() {
        return fields;
    }

    /** Returns the stored names of the constants of the user's enums, in their order, by the paths of the values. */
    SortedMap<String, List<String>> enums() {
        return enums;
    }

    /** Returns the declared classes of all values. */
    Set<Class<?>> classes() {
        return classes;
    }

    boolean hasTables() {
        return hasTables;
    }

    /** Whether a field may change from one type to the other. */
    static boolean keepsValues(String before, String now) {
        return before.equals(now) || (WIDENING.contains(before) && WIDENING.indexOf(before) < WIDENING.indexOf(now));
    }

    private void add(String path, JavaType type) {
        Class<?> raw = type.getRawClass();
        classes.add(raw);
        hasTables |= TableFields.isTableOrIndex(raw);
        if (raw.isEnum() && !ObjectTraits.isFromJdk(raw)) {
            enums.put(
                    path, StoredNames.fields(raw).stream().map(StoredNames::of).toList());
        }
        if (++visited > MAX_PATHS || raw.isEnum() || raw == Index.class) {
            return;
        }
        if (type.getKeyType() != null) {
            classes.add(type.getKeyType().getRawClass());
        }
        if (type.getKeyType() != null
                && !ObjectTraits.isFromJdk(type.getKeyType().getRawClass())) {
            add(path + "[key]", type.getKeyType());
        }
        if (type.getContentType() != null) {
            add(path + (type.isReferenceType() ? "" : "[]"), type.getContentType());
        } else if (raw.isPrimitive() || ObjectTraits.isFromJdk(raw)) {
            types.put(path, MethodType.methodType(raw).unwrap().returnType().getSimpleName());
        } else if (enclosing.add(raw)) {
            for (Field field : StoredNames.fields(raw)) {
                String fieldPath = (path.isEmpty() ? "" : path + ".") + StoredNames.of(field);
                fields.put(fieldPath, field);
                add(fieldPath, ServiceTypes.typeOf(field, type));
            }
            if (SealedTypeIntrospector.handles(raw)) {
                SealedTypeIntrospector.implementations(raw)
                        .forEach(
                                each -> add(path + "(" + StoredNames.of(each) + ")", ServiceTypes.subtype(type, each)));
            }
            enclosing.remove(raw);
        }
    }
}
