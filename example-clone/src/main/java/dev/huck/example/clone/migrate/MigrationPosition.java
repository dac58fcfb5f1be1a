package dev.huck.example.clone.migrate;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The position that one group of the cluster has reached in the replication stream of each followed server.
 *
 * @param layout the {@link SourceMasters#layout} of the source
 * @param sources the position for each master, in the order of their slots
 */
record MigrationPosition(String layout, List<RedisReplicationPosition> sources) {
    /** Parses the result of {@link #toNote}. Returns null for the empty note of an incomplete copy. */
    static @Nullable MigrationPosition of(String note) {
        int colon = note.indexOf(':');
        List<RedisReplicationPosition> sources = Arrays.stream(
                        note.substring(colon + 1).split(",", -1))
                .map(RedisReplicationPosition::of)
                .filter(Objects::nonNull)
                .toList();
        return sources.isEmpty() ? null : new MigrationPosition(note.substring(0, Math.max(0, colon)), sources);
    }

    /** Formats the position as the note that the cluster stores with an import step. */
    String toNote() {
        return (layout.isEmpty() ? "" : layout + ":")
                + sources.stream().map(RedisReplicationPosition::toNote).collect(Collectors.joining(","));
    }
}
