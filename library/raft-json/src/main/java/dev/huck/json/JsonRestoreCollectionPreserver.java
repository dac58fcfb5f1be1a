package dev.huck.json;

import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.huck.raft.api.Formerly;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the collection instances in a state object's fields across a restore, by refilling them. They may have a
 * comparator or a class that JSON can't describe. Collections without a defined order are not preserved, so the
 * deserialized ones replace them.
 */
@SuppressWarnings("ReferenceEquality")
final class JsonRestoreCollectionPreserver {
    private record InitialCollection(AnnotatedMember field, Object collection) {}

    private record PostponedRefill(Object collection, Object content) {}

    private final Object owner;
    private final Map<String, InitialCollection> byField = new LinkedHashMap<>();
    private final List<PostponedRefill> postponedRefills = new ArrayList<>();

    /** Remembers the collections in an object's fields. */
    JsonRestoreCollectionPreserver(JsonMapper json, Object owner) {
        this.owner = owner;
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        JsonRoundTripCheck.fields(json, json.constructType(owner.getClass())).forEach((name, field) -> {
            Object value = field.getValue(owner);
            if (ObjectTraits.isCollection(value)
                    && DeterministicIterationOrder.isOrdered(value)
                    && !ObjectTraits.isReadOnly(value.getClass())
                    && seen.add(value)) {
                byField.put(name, new InitialCollection(field, value));
            }
        });
    }

    Class<?> stateClass() {
        return owner.getClass();
    }

    /** Returns the collection to refill, if the value in this JSON object is a field of the state; or else null. */
    @Nullable
    Object at(JsonStreamContext enclosing, @Nullable BeanProperty property) {
        InitialCollection initial =
                property == null || enclosing.getNestingDepth() != 1 ? null : byField.get(property.getName());
        return initial == null ? null : initial.collection();
    }

    /** Returns the initial collection of the field at a JSON pointer, if it is of the given kind; or else null. */
    @Nullable
    Object preserved(String pointer, CollectionKind kind) {
        InitialCollection initial = pointer.isEmpty() ? null : byField.get(pointer.substring(1));
        return initial != null && kind.equals(CollectionKind.of(initial.collection())) ? initial.collection() : null;
    }

    /**
     * Whether a view of a sorted collection stays one. It does if a field's initializer has created it, and no command
     * has replaced it or a collection of which it may be a view, because a restore refills them all.
     */
    boolean keepsView(Object view) {
        return byField.values().stream().anyMatch(initial -> initial.collection() == view)
                && byField.values().stream()
                        .filter(initial -> initial.collection() == view
                                || CollectionKind.isSorted(initial.collection().getClass()))
                        .allMatch(initial -> initial.field().getValue(owner) == initial.collection());
    }

    /**
     * Refills an initial collection, and returns the value for its field. A collection with a comparator is refilled by
     * {@link #finish}, because the comparator may read other fields.
     */
    Object refill(Object initial, Object content) {
        if (CollectionKind.comparatorOf(initial) != null) {
            postponedRefills.add(new PostponedRefill(initial, content));
            return initial;
        }
        return CollectionKind.refill(initial, content) ? initial : content;
    }

    /** Completes a restore. This also refills the fields that the application's own deserializers have read. */
    void finish(Map<String, RestoreHint> hints) throws IOException {
        byField.forEach((name, initial) -> {
            Object restored = initial.field().getValue(owner);
            boolean hasHint = hints.containsKey("/" + name)
                    || (initial.field().hasAnnotation(Formerly.class)
                            && hints.containsKey("/" + initial.field().getName()));
            if (restored != null && restored != initial.collection() && !hasHint) {
                initial.field().setValue(owner, refill(initial.collection(), restored));
            }
        });
        try {
            for (PostponedRefill postponed : postponedRefills) {
                run(postponed);
            }
        } finally {
            postponedRefills.clear();
        }
    }

    private void run(PostponedRefill refill) throws IOException {
        try {
            CollectionKind.refill(refill.collection(), refill.content());
        } catch (IllegalArgumentException e) {
            String field = byField.entrySet().stream()
                    .filter(initial -> initial.getValue().collection() == refill.collection())
                    .findFirst()
                    .orElseThrow()
                    .getKey();
            throw StateErrors.doesNotFit(owner.getClass(), field, String.valueOf(e.getMessage()), e);
        }
    }
}
