package dev.huck.json;

import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognises the JDK's views of a state's collections, which a restore would turn into copies. */
final class CollectionViewDetector {
    private static final Pattern VIEW_NAME = Pattern.compile(
            "^java\\..*(Reverse|Arrays\\$ArrayList|KeySet|Values|EntrySet|SubMap|Collections\\$(Unmodifiable|Synchronized|Checked))");

    private static final ClassValue<Boolean> IS_VIEW_CLASS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return VIEW_NAME.matcher(type.getName()).find();
        }
    };

    private final Set<Object> mutable = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> mapViews = Collections.newSetFromMap(new IdentityHashMap<>());

    private final boolean isWhole;

    /**
     * Takes all objects of a state.
     *
     * @param isWhole false for a snapshot in the form of 1.0.0, which saves reversed views and those of arrays as copies
     */
    CollectionViewDetector(Collection<Object> objects, boolean isWhole) {
        this.isWhole = isWhole;
        for (Object object : objects) {
            if (isWhole && object instanceof Object[] && ObjectTraits.hasIdentity(object)) {
                mutable.add(object);
            } else if (ObjectTraits.isCollection(object) && ObjectTraits.hasIdentity(object)) {
                mutable.add(object);
                // The JDK's maps create each of these views once.
                if (object instanceof Map<?, ?> map) {
                    Collections.addAll(mapViews, map.keySet(), map.values(), map.entrySet());
                }
            }
        }
    }

    static boolean hasViewClass(Object object) {
        return IS_VIEW_CLASS.get(object.getClass());
    }

    /** A view of a collection that the state does not hold is harmless, because no command can change the latter. */
    @SuppressWarnings("ReferenceEquality")
    boolean isViewOfState(Object object) {
        if (mapViews.contains(object)) {
            return true;
        }
        if (isWhole && hasViewClass(object) && object.getClass().getName().contains("Reverse")) {
            return mutable.contains(reversed(object));
        }
        SerialForm form = hasViewClass(object) ? SerialForm.of(object) : null;
        return form != null
                && form.references().stream()
                        .filter(backing -> backing != object)
                        .anyMatch(backing -> mutable.contains(backing) || isViewOfState(backing));
    }

    /** Returns the collection behind a reversed view. Java 17 has neither such views nor their interfaces. */
    private static Object reversed(Object view) {
        try {
            Class<?> sequenced =
                    Class.forName(view instanceof Map ? "java.util.SequencedMap" : "java.util.SequencedCollection");
            return sequenced.isInstance(view) ? sequenced.getMethod("reversed").invoke(view) : List.of();
        } catch (ReflectiveOperationException e) {
            return List.of();
        }
    }
}
