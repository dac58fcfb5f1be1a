package dev.huck.client.coordination;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change of one key.
 *
 * @param path the key's path
 * @param value the new value; null if the key was deleted
 */
public record TreeChange(String path, @Nullable TreeValue value) {
    /** Applies this change to a map of values. Returns false if the map already reflects it. */
    boolean applyTo(Map<String, TreeValue> values) {
        return !Objects.equals(value, value == null ? values.remove(path) : values.put(path, value));
    }
}
