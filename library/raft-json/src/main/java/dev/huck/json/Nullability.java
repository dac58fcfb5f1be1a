package dev.huck.json;

import java.util.Optional;

/**
 * Records in a schema whether a Kotlin parameter is nullable, as a suffix of its type's key. Java's parameters, and those that
 * released builds have recorded, have no suffix.
 */
final class Nullability {
    private static final String NULLABLE = "?";
    private static final String NON_NULL = "!";

    private Nullability() {}

    /** Returns a second key for a type of the schema. */
    static String mark(ServiceSchema schema, String key, boolean isNullable) {
        String marked = key + (isNullable ? NULLABLE : NON_NULL);
        schema.types().put(marked, schema.type(key));
        return marked;
    }

    static boolean isNullable(String key) {
        return key.endsWith(NULLABLE);
    }

    /** Returns a sentence if a node could find a null in the log that it can't read. */
    static Optional<String> conflict(String what, String keyBefore, String key, boolean hasOtherMembers) {
        if (isNullable(keyBefore) && !isNullable(key)) {
            return Optional.of("The " + what + " was nullable: keep it so, and keep the dependency kotlin-reflect.");
        }
        return hasOtherMembers && keyBefore.endsWith(NON_NULL) && isNullable(key)
                ? Optional.of(
                        "The " + what + " is not nullable on the other nodes: keep its type, and add another function.")
                : Optional.empty();
    }
}
