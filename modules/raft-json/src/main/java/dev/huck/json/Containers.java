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
 * The collections in an object's fields. A field of type {@code Map} that holds a {@code TreeMap} would be restored as
 * another kind of map, with another order, so that this node would differ from the others. Therefore the original
 * collections are filled again. Only those without an order of their own give way to what was read, which keeps one.
 */
final class Containers {
    private final Object owner;
    private final Map<AnnotatedMember, Object> originals = new LinkedHashMap<>();

    private Containers(Object owner) {
        this.owner = owner;
    }

    /** Remembers an object's collections. */
    static Containers of(JsonMapper json, Object owner) {
        Containers containers = new Containers(owner);
        for (AnnotatedMember field :
                ReadBack.fields(json, json.constructType(owner.getClass())).values()) {
            Object value = field.getValue(owner);
            if (value instanceof Collection || value instanceof Map) {
                containers.originals.put(field, value);
            }
        }
        return containers;
    }

    /** Replaces the collections that were read by the original ones, with what was read. */
    void putBack() {
        originals.forEach((field, original) -> {
            Object restored = field.getValue(owner);
            if (restored == null || restored == original) {
                return;
            }
            if (!Order.isKept(original)) {
                // Declared as a Collection, it was read as a list, which would take the same element twice.
                if (original instanceof Set && restored instanceof List<?> list) {
                    field.setValue(owner, new LinkedHashSet<>(list));
                }
            } else if (isFilled(original, restored)) {
                field.setValue(owner, original);
            }
        });
    }

    /** Immutable collections are replaced whenever they change, so they need not be kept. */
    @SuppressWarnings("unchecked") // both were in the same field
    private static boolean isFilled(Object original, @Nullable Object restored) {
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
