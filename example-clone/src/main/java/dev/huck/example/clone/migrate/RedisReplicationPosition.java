package dev.huck.example.clone.migrate;

import org.jspecify.annotations.Nullable;

/**
 * A position in the replication stream that a Redis server sends to its replicas.
 *
 * @param replicationId the replication ID of the stream
 * @param offset the number of bytes of the stream before this position
 * @param database the database that is selected at this position
 * @param sourceMillis the Unix time of a Huck source before which all its writes precede this position; 0 if unknown
 */
record RedisReplicationPosition(String replicationId, long offset, int database, long sourceMillis) {
    RedisReplicationPosition(String replicationId, long offset, int database) {
        this(replicationId, offset, database, 0);
    }

    /** Parses the result of {@link #toNote}. Returns null for the empty note of an incomplete copy. */
    static @Nullable RedisReplicationPosition of(String note) {
        String[] words = note.split(" ", -1);
        return words.length == 3 || words.length == 4
                ? new RedisReplicationPosition(
                        words[0],
                        Long.parseLong(words[1]),
                        Integer.parseInt(words[2]),
                        words.length == 4 ? Long.parseLong(words[3]) : 0)
                : null;
    }

    /** Formats the position as a part of a {@link MigrationPosition}. */
    String toNote() {
        return replicationId + " " + offset + " " + database + (sourceMillis == 0 ? "" : " " + sourceMillis);
    }
}
