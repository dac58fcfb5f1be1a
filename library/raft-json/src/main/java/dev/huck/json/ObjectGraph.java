package dev.huck.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What all objects of a state contained at one time. {@link #reset} puts that back into the same objects, so it keeps identities,
 * comparators and views, and writes nothing that is unchanged.
 *
 * <p>A {@code transient} field may refer to a logger, or to an object that another thread uses. So through such a field, only collections
 * and arrays are saved. If the state is a {@link RestoreListener}, objects from the state's own package are saved too.
 */
@SuppressWarnings("ReferenceEquality") // A reset must put back the same objects, and not equal ones.
final class ObjectGraph {
    private static final ClassValue<Field[]> FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return TableFields.instanceFields(type)
                    .filter(field -> !(Modifier.isFinal(field.getModifiers()) && isValue(field.getType())))
                    .filter(field -> !(isTransient(field) && Modifier.isVolatile(field.getModifiers())))
                    .filter(ObjectGraph::makeAccessible)
                    .toArray(Field[]::new);
        }
    };

    private static final ClassValue<Boolean> IS_LEAF = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isValue(type)
                    || !(type.isArray()
                            || Map.class.isAssignableFrom(type)
                            || Collection.class.isAssignableFrom(type)
                            || type == Optional.class
                            || type == AtomicReference.class
                            || type == ObjectNode.class
                            || type == ArrayNode.class
                            || MutableScalars.includes(type)
                            || FIELDS.get(type).length > 0);
        }
    };

    private final Object root;

    /** Collections are reset after all else, and the inner ones first, because the order and the hash of an element depend on its content. */
    private final List<Runnable> objectResets = new ArrayList<>();

    private final Deque<Runnable> collectionResets = new ArrayDeque<>();
    private long size;

    ObjectGraph(Object root) {
        this.root = root;
        new Walk().run();
    }

    /** Returns the number of saved fields and elements. */
    long size() {
        return size;
    }

    void reset() {
        objectResets.forEach(Runnable::run);
        collectionResets.forEach(Runnable::run);
    }

    /** Whether a class is primitive, an enum, or an immutable scalar of the JDK. */
    static boolean isValue(Class<?> type) {
        return type.isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || (type.getName().matches("java\\.(lang|time|math)\\.\\w+|java\\.util\\.UUID")
                        && Comparable.class.isAssignableFrom(type)
                        && type != Comparable.class
                        && !MutableScalars.includes(type));
    }

    private static boolean isTransient(Field field) {
        return Modifier.isTransient(field.getModifiers());
    }

    /** Uses Jackson's access, because a user's module is open only to Jackson. Snapshots skip the same closed fields. */
    static boolean makeAccessible(Field field) {
        try {
            ClassUtil.checkAndFixAccess(field, true);
            return true;
        } catch (IllegalArgumentException | InaccessibleObjectException closed) {
            return false;
        }
    }

    /** Reads a field that has been {@linkplain #makeAccessible made accessible}. */
    static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class Walk {
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private final Deque<Object> saved = new ArrayDeque<>();
        private final Deque<Object> unsaved = new ArrayDeque<>();

        /** Whether the current object is reached only through {@code transient} fields. */
        private boolean isUnsaved;

        void run() {
            saved.add(root);
            for (Object next = saved.poll(); next != null; next = saved.poll()) {
                visit(next);
            }
            isUnsaved = true;
            for (Object next = unsaved.poll(); next != null; next = unsaved.poll()) {
                if (isDerived(next.getClass())) {
                    visit(next);
                }
            }
        }

        private boolean isDerived(Class<?> type) {
            String name = type.getPackageName();
            boolean isCollection = Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type);
            if (root instanceof RestoreListener) {
                return type.isArray()
                        || isCollection
                        || name.equals(root.getClass().getPackageName());
            }
            return type.isArray() || (isCollection && !name.equals("java.util.concurrent"));
        }

        private void add(@Nullable Object value, boolean isTransient) {
            size++;
            if (value != null && !IS_LEAF.get(value.getClass())) {
                (isTransient || isUnsaved ? unsaved : saved).add(value);
            }
        }

        private @Nullable Object[] addAll(@Nullable Object[] values) {
            for (Object value : values) {
                add(value, false);
            }
            return values;
        }

        @SuppressWarnings("unchecked") // Each container only gets back what it had.
        private void visit(Object object) {
            if (!seen.add(object)) {
                return;
            }
            if (object.getClass().isArray()) {
                saveArray(object);
            } else if (object instanceof Optional<?> optional) {
                add(optional.orElse(null), false);
            } else if (object instanceof AtomicReference<?> reference) {
                Object value = reference.get();
                add(value, false);
                objectResets.add(() -> ((AtomicReference<@Nullable Object>) reference).set(value));
            } else if (object instanceof ObjectNode node) {
                ObjectNode copy = node.objectNode().setAll(node);
                copy.forEach(child -> add(child, false));
                objectResets.add(() -> node.removeAll().setAll(copy));
            } else if (object instanceof ArrayNode node) {
                ArrayNode copy = node.arrayNode().addAll(node);
                copy.forEach((JsonNode child) -> add(child, false));
                objectResets.add(() -> node.removeAll().addAll(copy));
            } else if (MutableScalars.includes(object.getClass())) {
                objectResets.add(MutableScalars.save(object));
            } else if (object instanceof Map<?, ?> map && hidesElements(map)) {
                saveMap((Map<@Nullable Object, @Nullable Object>) map, saveFields(object));
            } else if (object instanceof Collection<?> collection && hidesElements(collection)) {
                saveCollection((Collection<@Nullable Object>) collection, saveFields(object));
            } else {
                objectResets.add(saveFields(object));
            }
        }

        /** Any other collection has all its content in fields that reflection can read. */
        private boolean hidesElements(Object collection) {
            return ObjectTraits.extendsJdkCollection(collection.getClass())
                    || FIELDS.get(collection.getClass()).length == 0;
        }

        private void saveArray(Object array) {
            int length = Array.getLength(array);
            Object copy = Array.newInstance(array.getClass().getComponentType(), length);
            System.arraycopy(array, 0, copy, 0, length);
            if (copy instanceof Object[] elements) {
                addAll(elements);
            } else {
                size += length / Long.BYTES;
            }
            objectResets.add(() -> System.arraycopy(copy, 0, array, 0, length));
        }

        private Runnable saveFields(Object object) {
            Field[] fields = FIELDS.get(object.getClass());
            @Nullable Object[] values = new Object[fields.length];
            boolean isMutable = false;
            try {
                for (int i = 0; i < fields.length; i++) {
                    values[i] = fields[i].get(object);
                    add(values[i], isTransient(fields[i]));
                    isMutable |= !Modifier.isFinal(fields[i].getModifiers());
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
            return isMutable ? () -> resetFields(object, fields, values) : () -> {};
        }

        /** A subclass may count what is added, so its own fields are reset after its content. */
        private void saveCollection(Collection<@Nullable Object> collection, Runnable resetOwnFields) {
            @Nullable Object[] elements = addAll(collection.toArray());
            Runnable resetBuckets = HashBuckets.save(collection);
            collectionResets.push(() -> {
                resetBuckets.run();
                resetOwnFields.run();
                if (!ObjectTraits.isReadOnly(collection.getClass()) && !areSame(collection.toArray(), elements)) {
                    refill(collection, elements);
                    resetOwnFields.run();
                }
            });
        }

        private void saveMap(Map<@Nullable Object, @Nullable Object> map, Runnable resetOwnFields) {
            @Nullable Object[] keys = addAll(map.keySet().toArray());
            @Nullable Object[] values = addAll(map.values().toArray());
            Runnable resetBuckets = HashBuckets.save(map);
            collectionResets.push(() -> {
                resetBuckets.run();
                resetOwnFields.run();
                if (!ObjectTraits.isReadOnly(map.getClass())) {
                    refill(map, keys, values);
                    resetOwnFields.run();
                }
            });
        }
    }

    private static void resetFields(Object object, Field[] fields, @Nullable Object[] values) {
        try {
            for (int i = 0; i < fields.length; i++) {
                if (!Modifier.isFinal(fields[i].getModifiers())) {
                    fields[i].set(object, values[i]);
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean areSame(@Nullable Object[] now, @Nullable Object[] before) {
        int same = 0;
        while (same < Math.min(now.length, before.length) && now[same] == before[same]) {
            same++;
        }
        return same == now.length && same == before.length;
    }

    private static void refill(Collection<@Nullable Object> collection, @Nullable Object[] elements) {
        if (collection instanceof List<@Nullable Object> list && list.size() == elements.length) {
            int[] next = {0};
            list.replaceAll(any -> elements[next[0]++]); // The list may have a fixed size.
        } else {
            collection.clear();
            Collections.addAll(collection, elements);
        }
    }

    /** Keeps the entries that are still in their order, because a map may be large, and few of its keys change. */
    private static void refill(
            Map<@Nullable Object, @Nullable Object> map, @Nullable Object[] keys, @Nullable Object[] values) {
        if (map instanceof ConcurrentNavigableMap) {
            map.clear(); // Its entries are read-only.
        }
        boolean isInNaturalOrder = map instanceof SortedMap<?, ?> sorted && sorted.comparator() == null;
        List<Integer> missing = new ArrayList<>();
        int next = 0;
        for (var entries = map.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<@Nullable Object, @Nullable Object> entry = entries.next();
            while (isInNaturalOrder && next < keys.length && isBefore(keys[next], entry.getKey())) {
                missing.add(next++);
            }
            if (next == keys.length || entry.getKey() != keys[next]) {
                entries.remove();
            } else if (entry.getValue() != values[next++]) {
                entry.setValue(values[next - 1]);
            }
        }
        missing.forEach(index -> map.put(keys[index], values[index]));
        for (; next < keys.length; next++) {
            map.put(keys[next], values[next]);
        }
    }

    @SuppressWarnings("unchecked") // The keys of one sorted map are comparable with each other.
    private static boolean isBefore(@Nullable Object key, @Nullable Object other) {
        return key != other
                && key != null
                && other != null
                && IS_LEAF.get(key.getClass())
                && ((Comparable<Object>) key).compareTo(other) < 0;
    }
}
