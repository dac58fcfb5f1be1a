package dev.huck.example.clone.migrate;

import dev.huck.example.clone.store.CommandVersionGate;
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
 * @param commandVersion the command version of the cluster; 0 if the node does not know it yet
 */
record RedisImportStatus(
        String run,
        long step,
        @Nullable MigrationPosition position,
        String failure,
        boolean hasData,
        long commandVersion) {
    static RedisImportStatus of(Result reply) {
        List<Result> map = ((Result.Array) reply).elements();
        return new RedisImportStatus(
                map.get(1).asString(),
                map.get(3).asLong(),
                MigrationPosition.of(map.get(5).asString()),
                map.get(7).asString(),
                map.get(9).asLong() != 0,
                // The releases that do not report the command version have none above this one.
                map.size() > 11 ? map.get(11).asLong() : CommandVersionGate.SCRIPTS_VERSION);
    }

    /** Returns the status of each group. */
    static List<RedisImportStatus> of(List<MigrationTargetClient> groups) throws InterruptedException {
        return ParallelRequests.<MigrationTargetClient, RedisImportStatus>map(groups, RedisImportStatus::of);
    }

    static RedisImportStatus of(MigrationTargetClient group) throws InterruptedException {
        return of(group.retry(() -> group.call("IMPORT", "STATUS")));
    }

    /** Whether all groups have the commands of Redis 8, and take a large stream in pieces. */
    static boolean hasRedis8(List<MigrationTargetClient> groups) throws InterruptedException {
        return of(groups).stream().allMatch(status -> status.commandVersion >= CommandVersionGate.REDIS_8_VERSION);
    }

    boolean isImporting() {
        return !run.isEmpty();
    }
}
