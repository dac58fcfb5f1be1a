package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.huck.raft.api.Since;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final JsonMapper json;
    private final Object state;
    private final InitialValues ofState;
    private final Map<Class<?>, InitialValues> ofClasses = new HashMap<>();

    /** The fields whose versions the program supports. */
    private final Set<Field> versioned;

    private Set<Field> pending = Set.of();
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

    /** Returns a value that changes whenever {@link #isPending} changes. */
    Object pendingKey() {
        return List.of(version, pending);
    }

    void setVersionInUse(int inUse, String recorded) {
        if (inUse != version || !recorded.equals(recordedSchema)) {
            version = inUse;
            recordedSchema = recorded;
            pending = findPending();
        }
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

    /** Returns the name of a pending field of the state's own class that has lost its initial value. */
    Optional<String> filledPendingField() {
        return pending.isEmpty()
                ? Optional.empty()
                : ofState.firstChanged(json, state, pending::contains).map(Field::getName);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isSaved(Object owner, Field field, @Nullable Object value) throws JsonProcessingException {
        if (isPending(field)) {
            return false;
        }
        if (versioned.contains(field) && SinceModule.since(field) <= version && !SinceModule.isUnused(field, value)) {
            return true;
        }
        KotlinConstructor primary = owner == state ? null : KotlinClassModule.FOR_STATE.constructorOf(owner.getClass());
        if (primary != null && primary.hasDefault(field)) {
            return !primary.isDefault(owner, field);
        }
        InitialValues initial = owner == state
                ? ofState
                : ofClasses.computeIfAbsent(owner.getClass(), type -> InitialValues.ofClass(json, type));
        return !initial.isInitial(json, field, value);
    }
}
