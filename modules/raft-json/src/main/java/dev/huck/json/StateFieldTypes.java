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
 * Lists the numbers, texts and times in a state by their paths. A replay computes other values in a field of another type,
 * even if the snapshot's value fits both types.
 */
final class StateFieldTypes {
    private static final int MAX_PATHS = 10_000;
    private static final List<String> WIDENING = List.of("byte", "short", "int", "long");

    private final SortedMap<String, String> types = new TreeMap<>();
    private final Set<Class<?>> enclosing = new HashSet<>();
    private int visited;

    private StateFieldTypes() {}

    /** Returns the simple name of each value's type, by the {@linkplain StoredNames stored names} of its fields. */
    static SortedMap<String, String> of(Class<?> state) {
        StateFieldTypes found = new StateFieldTypes();
        found.add("", ValueCodec.JSON.constructType(state));
        return found.types;
    }

    /** Whether a field may change from one type to the other. */
    static boolean keepsValues(String before, String now) {
        return before.equals(now) || (WIDENING.contains(before) && WIDENING.indexOf(before) < WIDENING.indexOf(now));
    }

    private void add(String path, JavaType type) {
        Class<?> raw = type.getRawClass();
        if (++visited > MAX_PATHS || raw.isEnum()) {
            return;
        }
        if (type.getContentType() != null) {
            add(path + (type.isReferenceType() ? "" : "[]"), type.getContentType());
        } else if (raw.isPrimitive() || ObjectTraits.isFromJdk(raw)) {
            types.put(path, MethodType.methodType(raw).unwrap().returnType().getSimpleName());
        } else if (enclosing.add(raw)) {
            for (Field field : StoredNames.fields(raw)) {
                add((path.isEmpty() ? "" : path + ".") + StoredNames.of(field), ServiceTypes.typeOf(field, type));
            }
            enclosing.remove(raw);
        }
    }
}
