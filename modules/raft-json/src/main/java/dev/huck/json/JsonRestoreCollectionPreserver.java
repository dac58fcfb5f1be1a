package dev.huck.json;

import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the collection instances in a state object's fields across a restore. Jackson would restore a {@code Map}
 * field that holds a {@code TreeMap} as another kind of map with another iteration order, so the restored node would
 * diverge. Therefore the original collections are refilled. Only collections without a defined order are replaced by
 * the deserialized ones, which have a defined order.
 */
final class JsonRestoreCollectionPreserver {
    private final Object owner;
    private final Map<AnnotatedMember, Object> originals = new LinkedHashMap<>();

    private JsonRestoreCollectionPreserver(Object owner) {
        this.owner = owner;
    }

    /** Remembers the collections in an object's fields. */
    static JsonRestoreCollectionPreserver capture(JsonMapper json, Object owner) {
        JsonRestoreCollectionPreserver containers = new JsonRestoreCollectionPreserver(owner);
        for (AnnotatedMember field : JsonRoundTripCheck.fields(json, json.constructType(owner.getClass()))
                .values()) {
            Object value = field.getValue(owner);
            if (value instanceof Collection || value instanceof Map) {
                containers.originals.put(field, value);
            }
        }
        return containers;
    }

    /** Refills the original collections with the deserialized content, and stores them in their fields again. */
    void reinstate() {
        originals.forEach((field, original) -> {
            Object restored = field.getValue(owner);
            if (restored == null || restored == original) {
                return;
            }
            if (!DeterministicIterationOrder.isOrdered(original)) {
                // A set in a field of type Collection is deserialized as a list, which would accept duplicates.
                if (original instanceof Set && restored instanceof List<?> list) {
                    field.setValue(owner, new LinkedHashSet<>(list));
                }
            } else if (tryRefill(original, restored)) {
                field.setValue(owner, original);
            }
        });
    }

    /**
     * Copies the restored content into the original collection. Returns false for an immutable collection, which need
     * not be preserved because every change replaces it.
     */
    @SuppressWarnings("unchecked") // both collections come from the same field
    private static boolean tryRefill(Object original, @Nullable Object restored) {
        try {
            if (original instanceof Map<?, ?> map && restored instanceof Map<?, ?> content) {
                map.clear();
                ((Map<Object, Object>) map).putAll(content);
                return true;
            }
            if (original instanceof Collection<?> collection && restored instanceof Collection<?> content) {
                collection.clear();
                ((Collection<Object>) collection).addAll(content);
                return true;
            }
            return false;
        } catch (UnsupportedOperationException e) {
            return false;
        }
    }
}
