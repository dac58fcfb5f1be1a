package dev.huck.json;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data of one reading of a state. A restore follows given hints. A trial, which precedes each snapshot, knows the
 * original objects and derives the hints from them. All keys are JSON pointers.
 */
final class RestoreContext {
    final Map<String, RestoreHint> hints;
    final JsonRestoreCollectionPreserver initialCollections;
    /** Whether the state of a trial is saved with the hints of {@link JsonStateCodec#WHOLE_PROTOCOL}. */
    final boolean isWhole;

    private final @Nullable ObjectIndex originals;
    private final IdentityHashMap<Object, String> firstPointers = new IdentityHashMap<>();
    private final Map<String, Object> restored = new HashMap<>();

    /**
     * For each place that shares its object with a field that this program has dropped: the place in that field. The
     * object is then read from its second place, but with the hints of the first.
     */
    private final Map<String, String> droppedOrigins = new HashMap<>();

    private RestoreContext(
            Map<String, RestoreHint> hints,
            JsonRestoreCollectionPreserver initialCollections,
            @Nullable ObjectIndex originals,
            boolean isWhole) {
        this.isWhole = isWhole;
        this.hints = hints;
        this.initialCollections = initialCollections;
        this.originals = originals;
    }

    static RestoreContext restore(Map<String, RestoreHint> hints, JsonRestoreCollectionPreserver initialCollections) {
        return new RestoreContext(hints, initialCollections, null, false);
    }

    static RestoreContext trial(ObjectIndex state, JsonRestoreCollectionPreserver initialCollections, boolean isWhole) {
        return new RestoreContext(new TreeMap<>(), initialCollections, state, isWhole);
    }

    boolean isTrial() {
        return originals != null;
    }

    /** Whether objects are looked up by their pointers, which a restore without hints need not build. */
    boolean needsPointers() {
        return isTrial() || !hints.isEmpty();
    }

    /** Returns the object that was written at a place; null unless this is a trial. */
    @Nullable
    Object original(String pointer) {
        return originals == null ? null : originals.objects().get(pointer);
    }

    RestoreHint hint(String pointer) {
        return hints.getOrDefault(origin(pointer), RestoreHint.NONE);
    }

    /** Whether the object at a place was first written in a field that this program has dropped. */
    boolean isSharedWithDroppedField(String pointer) {
        return droppedOrigins.containsKey(pointer);
    }

    /** Returns the pointer under which the hints know the object at a place. */
    private String origin(String pointer) {
        for (int end = pointer.length();
                end > 0 && !droppedOrigins.isEmpty();
                end = pointer.lastIndexOf('/', end - 1)) {
            String enclosing = droppedOrigins.get(pointer.substring(0, end));
            if (enclosing != null) {
                return enclosing + pointer.substring(end);
            }
        }
        return pointer;
    }

    /** Returns the object for a place if it has already been read at another place, or else null. */
    @Nullable
    Object alias(String pointer) {
        Object original = original(pointer);
        if (originals != null && original != null && ObjectTraits.hasIdentity(original)) {
            String first = firstPointers.putIfAbsent(original, pointer);
            if (first != null
                    && restored.containsKey(first)
                    && !originals.isInConstant(pointer, initialCollections.stateClass())) {
                hints.put(pointer, RestoreHint.alias(first));
            }
        }
        String first = hint(pointer).sameAs();
        if (first == null) {
            String origin = origin(pointer);
            return origin.equals(pointer) ? null : restored.get(origin);
        }
        if (!isTrial() && !restored.containsKey(first)) {
            droppedOrigins.put(pointer, first);
        }
        return restored.get(first);
    }

    void remember(String pointer, Object value) {
        if (needsPointers()) {
            restored.put(origin(pointer), value);
        }
    }
}
