package dev.huck.example.clone.moving;

import org.jspecify.annotations.Nullable;

/**
 * A position in the replication stream that a Redis server sends to its replicas.
 *
 * @param history the replication ID of the stream
 * @param offset the number of bytes of the stream before this position
 * @param database the database that is selected at this position
 */
record Position(String history, long offset, int database) {
    /** Parses the result of {@link #note}. Returns null for the empty note of an incomplete copy. */
    static @Nullable Position of(String note) {
        String[] words = note.split(" ", -1);
        return words.length == 3 ? new Position(words[0], Long.parseLong(words[1]), Integer.parseInt(words[2])) : null;
    }

    /** Formats the position as the note that the cluster stores with an import step. */
    String note() {
        return history + " " + offset + " " + database;
    }
}
