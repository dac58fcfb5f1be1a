package dev.huck.json;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets a restored {@code HashSet} or {@code HashMap} iterate as the original does, now and after further writes. That order follows
 * from the hash codes, the number of buckets, and the order within each bucket.
 */
final class HashOrder {
    private static final int DEFAULT_BUCKETS = 16;
    private static final int MAX_KEY_DEPTH = 8;

    /** The scalars whose hash codes are the same in every JVM. Those of enums are not. */
    private static final Pattern PORTABLE =
            Pattern.compile("java\\.(lang\\.(String|Long|Integer|Short|Byte|Character|Boolean|Double|Float)"
                    + "|math\\.Big\\w+|time\\.\\w+|util\\.(UUID|Date|Locale)|sql\\.(Date|Time|Timestamp)|net\\.URI)");

    /** The fields from which a class computes its hash code; empty if that code may depend on the JVM, whatever they hold. */
    private static final ClassValue<Optional<List<Field>>> HASHED_FIELDS = new ClassValue<>() {
        @Override
        protected Optional<List<Field>> computeValue(Class<?> type) {
            if (Enum.class.isAssignableFrom(type) || ObjectTraits.isFromJdk(type) || type.isArray()) {
                return !type.isEnum() && PORTABLE.matcher(type.getName()).matches()
                        ? Optional.of(List.of())
                        : Optional.empty();
            }
            List<Field> fields = StoredNames.fields(type);
            return hasOwnHashCode(type) && fields.stream().allMatch(ObjectGraph::makeAccessible)
                    ? Optional.of(fields)
                    : Optional.empty();
        }
    };

    private HashOrder() {}

    private static boolean hasOwnHashCode(Class<?> type) {
        try {
            return type.getMethod("hashCode").getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean hasPortableHash(@Nullable Object key, int depth) {
        if (key == null) {
            return true;
        } else if (depth > MAX_KEY_DEPTH) {
            return false;
        } else if (key instanceof Optional<?> optional) {
            return hasPortableHash(optional.orElse(null), depth + 1);
        } else if (key instanceof List || key instanceof Set) {
            return ((Collection<?>) key).stream().allMatch(each -> hasPortableHash(each, depth + 1));
        }
        List<Field> fields = HASHED_FIELDS.get(key.getClass()).orElse(null);
        if (fields == null) {
            return false;
        }
        for (Field field : fields) {
            if (!field.getType().isPrimitive() && !hasPortableHash(ObjectGraph.read(field, key), depth + 1)) {
                return false;
            }
        }
        return true;
    }

    /** Whether this is a hash collection, or a wrapper of one, that has the same order in every JVM. */
    static boolean isPortable(Object collection) {
        if (!ObjectTraits.isCollection(collection) || DeterministicIterationOrder.isOrdered(collection)) {
            return false;
        }
        Collection<?> keys = keysOf(collection);
        // Only the spliterator tells what is behind a wrapper. Set.of has another order in each JVM.
        Class<?> table = keys.spliterator().getClass().getEnclosingClass();
        return (table == HashMap.class || table == ConcurrentHashMap.class || collection instanceof Hashtable)
                && keys.stream().allMatch(key -> hasPortableHash(key, 0));
    }

    /** Returns the number of buckets, if a hash collection with that number would reproduce the order; otherwise null. */
    static @Nullable Integer bucketsOf(Object collection) {
        if (!isPlain(collection) || !isPortable(collection)) {
            return null;
        }
        Collection<?> keys = keysOf(collection);
        int buckets = countBuckets(collection);
        // A bucket with many keys is a tree, whose order depends on its history.
        return Arrays.equals(keys.toArray(), keysOf(copy(keys, buckets)).toArray()) ? buckets : null;
    }

    static boolean isPlain(Object collection) {
        return collection.getClass() == HashSet.class || collection.getClass() == HashMap.class;
    }

    /** Returns 0 for a map before its first key, because {@code putAll} then chooses the number. */
    static int countBuckets(Object collection) {
        // Only the spliterator tells the number: each split halves its range of buckets.
        int buckets = 1;
        for (Spliterator<?> range = keysOf(collection).spliterator(); range.trySplit() != null; ) {
            buckets *= 2;
        }
        return buckets > 1 ? buckets : collection instanceof Map ? 0 : DEFAULT_BUCKETS;
    }

    private static Collection<?> keysOf(Object collection) {
        return collection instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) collection;
    }

    /** Returns a hash collection with a number of buckets, and with the content of a map or a collection, added in its order. */
    static Object copy(Object content, int buckets) {
        // Adding a key creates the buckets.
        if (content instanceof Map<?, ?> entries) {
            Map<@Nullable Object, @Nullable Object> map = buckets == 0 ? new HashMap<>() : new HashMap<>(buckets);
            if (buckets > 0) {
                map.put(0, 0);
                map.clear();
            }
            entries.forEach(map::put);
            return map;
        }
        Set<@Nullable Object> set = buckets == 0 ? new HashSet<>() : new HashSet<>(buckets);
        if (buckets > 0) {
            set.add(0);
            set.clear();
        }
        set.addAll((Collection<?>) content);
        return set;
    }
}
