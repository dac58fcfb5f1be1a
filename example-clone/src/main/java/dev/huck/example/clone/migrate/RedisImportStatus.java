package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parsed reply to {@code IMPORT STATUS}.
 *
 * @param run the ID of the import run that may write; empty if no import is in progress
 * @param step the number of the last applied step
 * @param position the replication position that the cluster has reached; null until the cluster has the whole dump of a
 *     followed Redis
 * @param failure the reason why the import can't continue; empty if it can continue
 * @param hasData whether the cluster has any keys or functions
 */
record RedisImportStatus(
        String run, long step, @Nullable RedisReplicationPosition position, String failure, boolean hasData) {
    static RedisImportStatus of(Result reply) {
        List<Result> map = ((Result.Array) reply).elements();
        return new RedisImportStatus(
                map.get(1).asString(),
                map.get(3).asLong(),
                RedisReplicationPosition.of(map.get(5).asString()),
                map.get(7).asString(),
                map.get(9).asLong() != 0);
    }

    boolean isImporting() {
        return !run.isEmpty();
    }
}
