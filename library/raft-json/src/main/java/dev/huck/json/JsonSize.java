package dev.huck.json;

import java.util.Optional;

/**
 * An estimate of what a snapshot in JSON costs.
 *
 * @param snapshotHeapBytes the heap that a snapshot needs beside the state; 0 if that is too little to matter
 * @param costliestField the field that needs the most of that heap
 */
record JsonSize(long snapshotHeapBytes, String costliestField) {
    static final JsonSize NONE = new JsonSize(0, "");

    /** A trial restore holds a copy of the objects, a second JSON, and an index of both by JSON pointers. */
    private static final int HEAP_PER_TRIED_BYTE = 6;

    private static final int HEAP_PER_TRIED_OBJECT = 600;
    private static final long MIN_BYTES = 1 << 20;

    /** A snapshot that needs this much heap also makes commands wait noticeably. */
    private static final long OUTGROWN_BYTES = 64 << 20;

    private static final int OUTGROWN_HEAP_DIVISOR = 10;

    /** Sums up what a checksum has counted. */
    static JsonSize of(StatePath root) {
        long total = 0;
        long most = 0;
        String costliest = "";
        for (StatePath field : root.children()) {
            long bytes = heapBytes(field, false);
            total += bytes;
            if (bytes > most) {
                most = bytes;
                costliest = field.name;
            }
        }
        return total < MIN_BYTES ? NONE : new JsonSize(total, costliest);
    }

    /** A place with one collection of immutable elements needs only its JSON, because the trial skips those. */
    private static long heapBytes(StatePath path, boolean isInSkipped) {
        boolean isSkipped =
                isInSkipped || (path.indexedObjects == 1 && LargeCollections.hasImmutableElements(path.type));
        long own =
                isSkipped ? path.bytes : HEAP_PER_TRIED_BYTE * path.bytes + HEAP_PER_TRIED_OBJECT * path.indexedObjects;
        return own
                + path.children().stream()
                        .mapToLong(child -> heapBytes(child, isSkipped))
                        .sum();
    }

    Optional<String> outgrownField() {
        return snapshotHeapBytes > Math.min(OUTGROWN_BYTES, Runtime.getRuntime().maxMemory() / OUTGROWN_HEAP_DIVISOR)
                ? Optional.of(costliestField)
                : Optional.empty();
    }
}
