package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.huck.raft.api.Since;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a state's fields with {@link Since} are saved and compared. Such a field is of one of four kinds:
 *
 * <ul>
 *   <li>Its version is <b>pending</b>: the program supports that version, but the cluster does not use it yet. The field is
 *       neither saved nor compared.
 *   <li>It is <b>early</b>: its version is not in use either, but the recorded schema does not rule out that an earlier program
 *       has stored data in it, as released builds allowed. The field is treated as if it had no version.
 *   <li>Its version is <b>in use</b>. The field is saved unless it is unused, so a later program may change its initializer.
 *   <li>It has <b>no version</b> that could come into use, as in {@link Machines#json}. The field is saved unless it has its
 *       initial value.
 * </ul>
 */
final class AddedFields {
    private static final int SEARCHED_OBJECTS_PER_CALL = 250;

    private final JsonMapper json;
    private final Object state;
    private final InitialValues ofState;
    private final Map<Class<?>, InitialValues> ofClasses = new HashMap<>();

    /** The fields whose versions the program supports. */
    private final Set<Field> versioned;

    private Set<Field> pending = Set.of();
    /** The pending fields, and those through which the state reaches them. */
    private List<Field> leadingToPending = List.of();

    private Optional<String> filled = Optional.empty();
    private int callsUntilSearch;
    private int version = Integer.MAX_VALUE;
    private String recordedSchema = "";

    /**
     * Remembers the initial values of a new state.
     *
     * @param newestVersion the newest version that the program supports
     */
    AddedFields(JsonMapper json, Object state, int newestVersion) throws JsonProcessingException {
        this.json = json;
        this.state = state;
        ofState = InitialValues.of(json, state);
        versioned = newestVersion == 1
                ? Set.of()
                : StateFieldTypes.of(state.getClass()).fields().values().stream()
                        .filter(field -> SinceModule.since(field) > 1 && SinceModule.since(field) <= newestVersion)
                        .collect(Collectors.toSet());
    }

    private AddedFields(AddedFields original) {
        json = original.json;
        state = original.state;
        ofState = original.ofState;
        versioned = original.versioned;
        pending = original.pending;
        version = original.version;
    }

    /** Returns a copy with which another thread can write objects other than the state, as they are written now. */
    AddedFields copy() {
        return new AddedFields(this);
    }

    /** Returns a value that changes whenever {@link #isPending} changes. */
    Object pendingKey() {
        return List.of(version, pending);
    }

    void setVersionInUse(int inUse, String recorded) {
        if (inUse != version || !recorded.equals(recordedSchema)) {
            version = inUse;
            recordedSchema = recorded;
            pending = findPending();
            leadingToPending = pending.isEmpty() ? List.of() : findLeadingToPending();
            filled = Optional.empty();
            callsUntilSearch = 0;
        }
    }

    private List<Field> findLeadingToPending() {
        SortedMap<String, Field> all = StateFieldTypes.of(state.getClass()).fields();
        return all.entrySet().stream()
                .filter(field -> all.subMap(field.getKey(), field.getKey() + Character.MAX_VALUE).values().stream()
                        .anyMatch(pending::contains))
                .map(Map.Entry::getValue)
                .distinct()
                .filter(ObjectGraph::makeAccessible)
                .toList();
    }

    private Set<Field> findPending() {
        Set<Field> found = laterFields().collect(Collectors.toCollection(HashSet::new));
        ServiceSchema before = found.isEmpty() ? null : ServiceSchema.parseOrNull(recordedSchema);
        if (before == null) {
            return Set.of();
        }
        StateFieldTypes now = StateFieldTypes.of(state.getClass());
        now.fields().forEach((path, field) -> {
            if (found.contains(field) && !before.lacksEarlyValues(path, SinceModule.since(field), now)) {
                found.remove(field);
            }
        });
        return found;
    }

    private Stream<Field> laterFields() {
        return versioned.stream().filter(field -> SinceModule.since(field) > version);
    }

    boolean hasEarlyFields() {
        return laterFields().anyMatch(field -> !pending.contains(field));
    }

    /** Whether a field that is pending now is no longer pending in a later version. */
    boolean hasFieldsUpTo(int later) {
        return pending.stream().anyMatch(field -> SinceModule.since(field) <= later);
    }

    /** Whether the version of a field, or of a sealed type's subclass, is not in use yet. */
    boolean isPending(AnnotatedElement added) {
        return added instanceof Class<?> ? SinceModule.since(added) > version : pending.contains(added);
    }

    /**
     * Returns the name of a pending field that has lost its initial value in some object. The node asks after each batch, so a large
     * state is not searched on every call.
     */
    Optional<String> filledPendingField() {
        if (!pending.isEmpty() && --callsUntilSearch < 0) {
            Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            filled = findFilled(seen);
            callsUntilSearch = seen.size() / SEARCHED_OBJECTS_PER_CALL;
        }
        return filled;
    }

    private Optional<String> findFilled(Set<Object> seen) {
        Deque<Object> open = new ArrayDeque<>(List.of(state));
        for (Object next = open.poll(); next != null; next = open.poll()) {
            if (!seen.add(next)) {
                continue;
            }
            contentOf(next)
                    .filter(each -> each != null && !(each instanceof String || each instanceof Number))
                    .forEach(open::add);
            for (Field field : leadingToPending) {
                if (field.getDeclaringClass().isInstance(next)) {
                    Object value = ObjectGraph.read(field, next);
                    if (pending.contains(field) && isFilled(next, field, value)) {
                        boolean isOwn = field.getDeclaringClass().isInstance(state);
                        return Optional.of(
                                (isOwn ? "" : field.getDeclaringClass().getSimpleName() + ".") + field.getName());
                    } else if (value != null && !pending.contains(field)) {
                        open.add(value);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static Stream<?> contentOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            return Stream.concat(map.keySet().stream(), map.values().stream());
        } else if (value instanceof Collection<?> elements) {
            return elements.stream();
        } else if (value instanceof Object[] elements) {
            return Arrays.stream(elements);
        } else if (value instanceof AtomicReference<?> reference) {
            return Stream.ofNullable(reference.get());
        }
        return value instanceof Optional<?> optional ? optional.stream() : Stream.empty();
    }

    private boolean isFilled(Object owner, Field field, @Nullable Object value) {
        try {
            return !isInitial(owner, field, value);
        } catch (JsonProcessingException e) {
            return true; // The initial value could be written.
        }
    }

    boolean isSaved(Object owner, Field field, @Nullable Object value) throws JsonProcessingException {
        if (isPending(field)) {
            return false;
        }
        if (versioned.contains(field) && SinceModule.since(field) <= version && !SinceModule.isUnused(field, value)) {
            return true;
        }
        return !isInitial(owner, field, value);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isInitial(Object owner, Field field, @Nullable Object value) throws JsonProcessingException {
        KotlinConstructor primary = owner == state ? null : KotlinClassModule.FOR_STATE.constructorOf(owner.getClass());
        if (primary != null && primary.hasDefault(field)) {
            return primary.isDefault(owner, field);
        }
        InitialValues initial = owner == state
                ? ofState
                : ofClasses.computeIfAbsent(owner.getClass(), type -> InitialValues.ofClass(json, type));
        return initial.isInitial(json, field, value);
    }
}
