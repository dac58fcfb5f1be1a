package dev.huck.raft.testkit.sim.machine;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares two objects of a user's state by reflection, without {@code static} and {@code transient} fields.
 *
 * <p>Only the user's own classes are taken apart. Collections are compared by their elements, and only lists and deques in their order.
 * Any other object of a library is compared if it has an {@code equals}, which leaves out loggers, locks and executors.
 */
@SuppressWarnings("ReferenceEquality") // An object that both states share needs no comparison.
final class FieldComparison {
    /** Elements that have no {@code equals} are matched by trying pairs, which takes quadratic time. */
    private static final int MAX_UNMATCHED_ELEMENTS = 1000;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, each -> each != null && !isFromJdk(each), Class::getSuperclass)
                    .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
                    .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .filter(field -> !field.isSynthetic() && field.trySetAccessible())
                    .toList();
        }
    };

    private static final ClassValue<Boolean> HAS_EQUALS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    /**
     * A value that differs.
     *
     * @param path such as {@code orders[17].lines[0].price}
     * @param field the last field of the path
     */
    record Difference(String path, Field field, String one, String other) {}

    /** Two values at the same place. The step is a field, or a key or index in the parent. */
    private record Pair(
            @Nullable Pair parent,
            Field field,
            @Nullable Object step,
            @Nullable Object one,
            @Nullable Object other) {
        Pair child(@Nullable Object key, @Nullable Object left, @Nullable Object right) {
            return new Pair(this, field, key, left, right);
        }

        String path() {
            Deque<String> steps = new ArrayDeque<>();
            for (Pair each = this; each != null; each = each.parent) {
                steps.push(each.step instanceof Field named ? "." + named.getName() : "[" + each.step + "]");
            }
            return String.join("", steps).substring(1);
        }
    }

    private final Class<?> state;
    private final Class<?> huck;
    private final Predicate<Field> isCompared;

    /** A queue instead of recursion, because a user's linked list may be long. */
    private final Deque<Pair> pending = new ArrayDeque<>();

    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();
    private final Map<Field, Difference> differences = new LinkedHashMap<>();
    private final Map<Class<?>, Boolean> ownClasses = new HashMap<>();

    /** The comparison for which this one tries whether two elements match; null for that of the whole states. */
    private final @Nullable FieldComparison outer;

    private FieldComparison(
            Class<?> state, Class<?> huck, Predicate<Field> isCompared, @Nullable FieldComparison outer) {
        this.state = state;
        this.huck = huck;
        this.isCompared = isCompared;
        this.outer = outer;
    }

    /**
     * Returns the first difference in each field.
     *
     * @param huck a class from the jar that has the tables, whose rows are stored in their encoding and so can't lose a part
     */
    static List<Difference> between(Object one, Object other, Class<?> huck, Predicate<Field> isCompared) {
        FieldComparison comparison = new FieldComparison(one.getClass(), huck, isCompared, null);
        if (one.getClass() == other.getClass()) {
            comparison.visited.put(one, other);
            comparison.addFields(null, one, other);
        }
        return comparison.run();
    }

    private List<Difference> run() {
        for (Pair next = pending.poll(); next != null; next = pending.poll()) {
            compare(next);
        }
        return List.copyOf(differences.values());
    }

    private void compare(Pair pair) {
        Object one = pair.one;
        Object other = pair.other;
        if (one == other) {
            return;
        }
        if (one == null || other == null) {
            if (isData(Objects.requireNonNullElse(one, other))) {
                report(pair);
            }
        } else if (!isFromHuck(one.getClass()) && !isVisited(one, other)) {
            compareObjects(pair, one, other);
        }
    }

    private boolean isVisited(Object one, Object other) {
        for (FieldComparison each = this; each != null; each = each.outer) {
            if (each.visited.get(one) == other) {
                return true;
            }
        }
        return false;
    }

    /** An empty collection is no data, because a snapshot may leave out one that a write creates when it needs it. */
    private boolean isData(Object value) {
        if (value instanceof Collection<?> || value instanceof Map<?, ?>) {
            return !(value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value).isEmpty();
        }
        Class<?> type = value.getClass();
        return type.isArray() || isOwn(type) || isComparedAsText(value) || HAS_EQUALS.get(type);
    }

    private void compareObjects(Pair pair, Object one, Object other) {
        Class<?> type = one.getClass();
        if (one instanceof Map<?, ?> left && other instanceof Map<?, ?> right) {
            visited.put(one, other);
            compareMaps(pair, left, right);
        } else if (one instanceof Collection<?> left && other instanceof Collection<?> right) {
            visited.put(one, other);
            compareCollections(pair, left, right);
        } else if (type != other.getClass()) {
            if (isData(one) && !isLambda(type) && !one.equals(other)) {
                report(pair);
            }
            return;
        } else if (type.isArray()) {
            visited.put(one, other);
            compareArrays(pair, one, other);
        } else if (one instanceof Optional<?> left) {
            pending.add(new Pair(
                    pair.parent, pair.field, pair.step, left.orElse(null), ((Optional<?>) other).orElse(null)));
        } else if (one instanceof AtomicReference<?> left) {
            visited.put(one, other);
            pending.add(new Pair(pair.parent, pair.field, pair.step, left.get(), ((AtomicReference<?>) other).get()));
        } else if (one instanceof Enum<?> || !isOwn(type)) {
            boolean isEqual = HAS_EQUALS.get(type)
                    ? one.equals(other)
                    : !isComparedAsText(one) || one.toString().equals(other.toString());
            if (!isEqual) {
                report(pair);
            }
            return;
        }
        // A subclass of a collection may have fields beside its elements.
        if (type == other.getClass() && isOwn(type) && !(isCollection(one) && storesElementsItself(type))) {
            visited.put(one, other);
            addFields(pair, one, other);
        }
    }

    private static boolean isCollection(Object value) {
        return value instanceof Collection<?> || value instanceof Map<?, ?>;
    }

    /** Whether a collection keeps its elements in the user's own fields, whose layout a restore may change. */
    private static boolean storesElementsItself(Class<?> type) {
        Class<?> base = type;
        while (!isFromJdk(base)) {
            base = base.getSuperclass();
        }
        return base == Object.class || Modifier.isAbstract(base.getModifiers());
    }

    /** Whether an object is a value without an {@code equals}, such as an {@code AtomicLong} or a {@code StringBuilder}. */
    private static boolean isComparedAsText(Object value) {
        return isFromJdk(value.getClass())
                && (value instanceof Number || value instanceof CharSequence || value instanceof AtomicBoolean);
    }

    private void addFields(@Nullable Pair parent, Object one, Object other) {
        try {
            for (Field field : FIELDS.get(one.getClass())) {
                if (isCompared.test(field)) {
                    pending.add(new Pair(parent, field, field, field.get(one), field.get(other)));
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** An array may have spare capacity, so missing elements count as zero or null. */
    private void compareArrays(Pair pair, Object one, Object other) {
        if (one.getClass().getComponentType().isPrimitive() && Objects.deepEquals(one, other)) {
            return;
        }
        Object unused = Array.get(Array.newInstance(one.getClass().getComponentType(), 1), 0);
        int leftLength = Array.getLength(one);
        int rightLength = Array.getLength(other);
        for (int i = 0; i < Math.max(leftLength, rightLength); i++) {
            pending.add(pair.child(
                    i, i < leftLength ? Array.get(one, i) : unused, i < rightLength ? Array.get(other, i) : unused));
        }
    }

    /** Iterates instead of looking keys up, because a lookup reorders a map that is kept in the order of access. */
    private void compareMaps(Pair pair, Map<?, ?> one, Map<?, ?> other) {
        Map<@Nullable Object, @Nullable Object> rest = new LinkedHashMap<>(other);
        List<Map.Entry<?, ?>> unmatched = new ArrayList<>();
        for (Map.Entry<?, ?> entry : one.entrySet()) {
            if (rest.containsKey(entry.getKey())) {
                pending.add(pair.child(entry.getKey(), entry.getValue(), rest.remove(entry.getKey())));
            } else {
                unmatched.add(entry);
            }
        }
        if (Math.min(unmatched.size(), rest.size()) > MAX_UNMATCHED_ELEMENTS) {
            return;
        }
        List<@Nullable Object> keys = new ArrayList<>(rest.keySet());
        for (Map.Entry<?, ?> entry : unmatched) {
            int match = indexOfMatch(pair, entry.getKey(), keys);
            pending.add(pair.child(entry.getKey(), entry.getValue(), match < 0 ? null : rest.get(keys.remove(match))));
        }
        keys.forEach(key -> pending.add(pair.child(key, null, rest.get(key))));
    }

    private void compareCollections(Pair pair, Collection<?> one, Collection<?> other) {
        if (one.size() != other.size()) {
            report(pair);
            return;
        }
        List<@Nullable Object> left = new ArrayList<>(one);
        List<@Nullable Object> right = new ArrayList<>(other);
        if (one instanceof List<?> || one instanceof Deque<?>) {
            for (int i = 0; i < left.size(); i++) {
                pending.add(pair.child(i, left.get(i), right.get(i)));
            }
            return;
        }
        // Equal elements are compared too, because an equals may look only at an id.
        Map<@Nullable Object, Deque<Integer>> places = new HashMap<>();
        for (int i = 0; i < right.size(); i++) {
            places.computeIfAbsent(right.get(i), any -> new ArrayDeque<>()).add(i);
        }
        List<Integer> unmatched = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            Deque<Integer> equal = places.get(left.get(i));
            if (equal == null || equal.isEmpty()) {
                unmatched.add(i);
            } else {
                pending.add(pair.child(i, left.get(i), right.get(equal.remove())));
            }
        }
        if (unmatched.size() <= MAX_UNMATCHED_ELEMENTS) {
            List<@Nullable Object> rest = new ArrayList<>();
            places.values().stream().flatMap(Deque::stream).sorted().forEach(i -> rest.add(right.get(i)));
            unmatched.removeIf(i -> removeMatch(pair, left.get(i), rest));
            for (int i = 0; i < unmatched.size(); i++) {
                pending.add(pair.child(unmatched.get(i), left.get(unmatched.get(i)), rest.get(i)));
            }
        }
    }

    private boolean removeMatch(Pair pair, @Nullable Object element, List<@Nullable Object> candidates) {
        int match = indexOfMatch(pair, element, candidates);
        if (match >= 0) {
            candidates.remove(match);
        }
        return match >= 0;
    }

    private int indexOfMatch(Pair pair, @Nullable Object element, List<@Nullable Object> candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            FieldComparison trial = new FieldComparison(state, huck, isCompared, this);
            trial.pending.add(pair.child(i, element, candidates.get(i)));
            if (trial.run().isEmpty()) {
                return i;
            }
        }
        return -1;
    }

    private void report(Pair pair) {
        differences.computeIfAbsent(
                pair.field, field -> new Difference(pair.path(), field, shown(pair.one), shown(pair.other)));
        if (outer != null) {
            pending.clear();
        }
    }

    private String shown(@Nullable Object value) {
        if (value == null) {
            return "missing";
        }
        if (value instanceof Collection<?> collection) {
            return "a collection of size " + collection.size();
        }
        if (value instanceof Map<?, ?> map) {
            return "a map of size " + map.size();
        }
        // The default toString has an identity hash, and a run must depend only on its seed.
        Class<?> type = value.getClass();
        if (type.isArray() || (isOwn(type) && !(value instanceof Enum<?>))) {
            return "a " + type.getSimpleName();
        }
        return value instanceof CharSequence ? "\"" + value + "\"" : value.toString();
    }

    /** A class is the user's if it comes from the state's jar or folder, or if its package begins like the state's. */
    private boolean isOwn(Class<?> type) {
        return ownClasses.computeIfAbsent(
                type,
                any -> !isFromJdk(type)
                        && !type.isArray()
                        && !isLambda(type)
                        && (hasSameSource(type, state) || organisation(type).equals(organisation(state))));
    }

    private boolean isFromHuck(Class<?> type) {
        return type.getPackageName().equals(huck.getPackageName()) && hasSameSource(type, huck);
    }

    private static boolean hasSameSource(Class<?> one, Class<?> other) {
        return one.getProtectionDomain() == other.getProtectionDomain();
    }

    private static List<String> organisation(Class<?> type) {
        return Arrays.stream(type.getPackageName().split("\\.", -1)).limit(2).toList();
    }

    private static boolean isLambda(Class<?> type) {
        return type.isSynthetic();
    }

    private static boolean isFromJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader == ClassLoader.getPlatformClassLoader();
    }
}
