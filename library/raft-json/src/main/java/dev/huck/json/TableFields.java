package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the state of a class with tables, and refuses each field whose changes a transaction could not undo. */
final class TableFields {
    private final Object service;
    private final Map<StateField, RowStore<?, ?>> tables = new LinkedHashMap<>();
    private final Map<StateField, IndexStore<?>> indexes = new LinkedHashMap<>();
    private final List<StateField> values = new ArrayList<>();
    private final List<StateField> former = new ArrayList<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Queue<StateField> helpers = new ArrayDeque<>();

    /** Throws {@link IllegalArgumentException}, whose message names the field and says what to write instead. */
    TableFields(Object service) {
        this.service = service;
        seen.add(service);
        addFieldsOf(service, List.of());
        // A table that a helper shares is named after the field that is nearest to the service.
        for (StateField helper = helpers.poll(); helper != null; helper = helpers.poll()) {
            addFieldsOf(Objects.requireNonNull(helper.get(service)), helper.path());
        }
        checkTogether();
    }

    /** Whether a state has a table anywhere, also where it is not allowed. */
    static boolean hasTables(Object state) {
        return StateFieldTypes.of(state.getClass()).hasTables()
                || instanceFields(state.getClass())
                        .anyMatch(field -> field.trySetAccessible()
                                && new StateField(List.of(field), ValueCodec.JSON.constructType(Object.class))
                                                .get(state)
                                        instanceof Table);
    }

    static Stream<Field> instanceFields(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> !ObjectTraits.isFromJdk(each), Class::getSuperclass)
                .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()));
    }

    private void addFieldsOf(Object owner, List<Field> path) {
        Class<?> type = owner.getClass();
        if (type.isRecord() || type.isHidden()) {
            throw new IllegalArgumentException(
                    type.getName() + " holds tables or other state, so it must be an ordinary class");
        }
        ServiceTypes.requireOpen(type);
        Set<String> names = new HashSet<>();
        for (Field field : instanceFields(type)
                .sorted(Comparator.comparing(StoredNames::of))
                .toList()) {
            field.setAccessible(true);
            JavaType declaring = ValueCodec.JSON.constructType(type).findSuperType(field.getDeclaringClass());
            StateField found = new StateField(
                    Stream.concat(path.stream(), Stream.of(field)).toList(), ServiceTypes.typeOf(field, declaring));
            if (!Modifier.isTransient(field.getModifiers()) && !names.add(StoredNames.of(field))) {
                throw found.refusal("another field of the class has the same name: rename one");
            }
            add(found);
        }
    }

    private void add(StateField field) {
        Object value = field.get(service);
        boolean isFinal = Modifier.isFinal(field.field().getModifiers());
        boolean isTransient = Modifier.isTransient(field.field().getModifiers());
        if (field.retired() != 0 && field.retired() <= field.since()) {
            throw field.refusal("@Retired needs the service's next version");
        }
        if (value instanceof Table
                || value instanceof Index
                || isTableOrIndex(field.type().getRawClass())) {
            if (!isFinal || isTransient || !isTableOrIndex(field.type().getRawClass())) {
                throw field.refusal("declare it as a final Table or Index, which is not transient");
            }
            addStore(field, value);
        } else if (!isTransient && isImmutable(field.type())) {
            values.add(field);
        } else if (field.retired() != 0 && field.path().size() == 1) {
            former.add(field);
        } else if (isTransient) {
            checkTransient(field, isFinal);
        } else if (isFinal && value != null && isHelper(value)) {
            if (seen.add(value)) {
                helpers.add(field);
            }
        } else {
            throw field.refusal(adviceFor(field.type()));
        }
    }

    static boolean isTableOrIndex(Class<?> type) {
        return type == Table.class || type == Index.class;
    }

    private void addStore(StateField field, @Nullable Object value) {
        if (value instanceof TableView<?, ?> table && table.range().equals(KeyRange.ALL)) {
            if (seen.add(table.store())) {
                tables.put(field, table.store());
            }
        } else if (value instanceof IndexView<?, ?> index && index.range().equals(KeyRange.ALL)) {
            if (seen.add(index.store())) {
                indexes.put(field, index.store());
            }
        } else {
            throw field.refusal(
                    "initialize it with Table.create(), or with a whole index; take a range where you need it");
        }
    }

    private static void checkTransient(StateField field, boolean isFinal) {
        JavaType type = field.type();
        if (!isFinal || type.isContainerType() || type.hasRawClass(AtomicReference.class)) {
            throw field.refusal(
                    "beside tables, only a final logger or meter may be transient, because no failed write could undo"
                            + " a change of it. Use an index instead of a cache");
        }
    }

    private static boolean isImmutable(JavaType type) {
        try {
            ServiceTypes.check(type);
        } catch (IllegalArgumentException notAValue) {
            return false;
        }
        return !ServiceTypes.contains(type, TableFields::isMutable);
    }

    private static boolean isMutable(Class<?> type) {
        return type.isArray()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || (!type.isEnum()
                        && StoredNames.fields(type).stream()
                                .anyMatch(field -> !Modifier.isFinal(field.getModifiers())));
    }

    private static boolean isHelper(Object value) {
        Class<?> type = value.getClass();
        Class<?> base = type;
        while (!ObjectTraits.isFromJdk(base) && !base.isArray()) {
            base = base.getSuperclass();
        }
        return base == Object.class
                && type != base
                && !type.isHidden()
                && !type.getName().matches("(org\\.slf4j|ch\\.qos|io\\.micrometer|kotlin)\\..*");
    }

    private static String adviceFor(JavaType type) {
        String start = "a failed write could not undo its changes. ";
        if (type.isMapLikeType()) {
            return start + "Use a Table; for the data of an earlier program, use Table.from";
        } else if (type.isContainerType()) {
            return start
                    + "Use a Table, whose keys are the elements or their positions. If an earlier program has stored data in"
                    + " the field, mark it @Retired, and move that data in a @Migration";
        }
        return start
                + "Use a number, text, time, or a record without collections and arrays; keep anything else as a row of a Table."
                + " A helper object must be final, and a logger or meter transient";
    }

    private void checkTogether() {
        if (tables.isEmpty()) {
            throw new IllegalArgumentException(
                    "a Table must be in a final field of the service's class, or of a final helper object");
        }
        int since = tablesSince();
        tables.forEach((field, table) -> {
            if (!indexes.values().containsAll(table.indexes())) {
                throw field.refusal("one of its indexes is in no field");
            }
            Map<?, ?> map = table.formerMap();
            if (map != null
                    && (field.since() == 1
                            || field.since() != since
                            || field.path().size() > 1)) {
                throw field.refusal(
                        "a table from a map must be a field of the service's own class, and have @Since with the"
                                + " version that adds the first tables. Otherwise use Table.create()");
            }
            if (map instanceof SortedMap<?, ?> sorted
                    && sorted.comparator() != null
                    && !ServiceTypes.isRecord(field.type().getKeyType().getRawClass())) {
                throw field.refusal(
                        "a table has no comparator: mark the map @Retired, and move its entries in a @Migration");
            }
        });
        indexes.forEach((field, index) -> {
            if (!tables.containsValue(index.table())) {
                throw field.refusal("its table is in no field");
            }
        });
        for (StateField field : former) {
            if (field.retired() != since || field.type().isPrimitive()) {
                throw field.refusal(
                        "a field of this kind must be retired in the version that adds the first tables, which is "
                                + since);
            }
        }
    }

    /** Returns the first version with a table. */
    int tablesSince() {
        return tables.keySet().stream().mapToInt(StateField::since).min().orElseThrow();
    }

    Map<StateField, RowStore<?, ?>> tables() {
        return tables;
    }

    Map<StateField, IndexStore<?>> indexes() {
        return indexes;
    }

    /** Returns the fields of immutable types. */
    List<StateField> values() {
        return values;
    }

    /** Returns the retired fields of other types, which only a version without tables may change. */
    List<StateField> former() {
        return former;
    }

    /** Whether an object is the service or one of its helpers. */
    boolean isHelperType(Class<?> type) {
        return seen.stream().anyMatch(each -> each.getClass() == type);
    }
}
