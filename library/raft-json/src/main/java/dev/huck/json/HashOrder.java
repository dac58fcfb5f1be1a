package dev.huck.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Lets a restored {@code HashSet} or {@code HashMap} iterate as the original does, now and after further writes. That order follows
 * from the hash codes, the number of buckets, and the order within each bucket.
 */
final class HashOrder {
    /** The classes whose hash codes are the same in every JVM. Those of enums are not. */
    private static final Set<Class<?>> PORTABLE = Set.of(
            String.class,
            Long.class,
            Integer.class,
            Short.class,
            Byte.class,
            Character.class,
            Boolean.class,
            Double.class,
            Float.class,
            long.class,
            int.class,
            short.class,
            byte.class,
            char.class,
            boolean.class,
            double.class,
            float.class,
            UUID.class,
            BigDecimal.class,
            BigInteger.class,
            Instant.class,
            Duration.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            YearMonth.class);

    private static final ClassValue<Boolean> IS_PORTABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return PORTABLE.contains(type)
                    || (type.isRecord()
                            && Arrays.stream(type.getRecordComponents())
                                    .allMatch(each -> PORTABLE.contains(each.getType())));
        }
    };

    private HashOrder() {}

    /** Returns the number of buckets, which is 0 before the first element; null if a restore can't reproduce the order. */
    static @Nullable Integer bucketsOf(Object collection) {
        if (collection.getClass() != HashSet.class && collection.getClass() != HashMap.class) {
            return null;
        }
        Collection<?> keys = keysOf(collection);
        if (!keys.stream().allMatch(key -> key == null || IS_PORTABLE.get(key.getClass()))) {
            return null;
        }
        // Only the spliterator tells the number: each split halves its range of buckets.
        int buckets = 1;
        for (Spliterator<?> range = keys.spliterator(); range.trySplit() != null; ) {
            buckets *= 2;
        }
        buckets = buckets == 1 ? 0 : buckets;
        // A bucket with many keys is a tree, whose order depends on its history.
        return Arrays.equals(keys.toArray(), keysOf(copy(keys, buckets)).toArray()) ? buckets : null;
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
