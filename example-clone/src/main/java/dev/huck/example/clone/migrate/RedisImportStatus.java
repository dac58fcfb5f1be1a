package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.dump.StandbyCopy;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Result;
import java.io.IOException;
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
 * @param newCopy the state of a new copy; while that is hidden, the position is that of the old copy
 * @param oldCopyFailure the reason why the old copy can't continue, while a new one is hidden
 * @param source what {@code follow} has recorded about the source
 * @param warning what {@code follow} has recorded for the switchover; empty if nothing
 */
record RedisImportStatus(
        String run,
        long step,
        @Nullable MigrationPosition position,
        String failure,
        boolean hasData,
        long commandVersion,
        StandbyCopy.State newCopy,
        String oldCopyFailure,
        SourceRecord source,
        String warning) {
    static RedisImportStatus of(Result reply) {
        List<Result> map = ((Result.Array) reply).elements();
        boolean hasCopyFields = map.size() > 19;
        return new RedisImportStatus(
                map.get(1).asString(),
                map.get(3).asLong(),
                MigrationPosition.of(map.get(5).asString()),
                map.get(7).asString(),
                map.get(9).asLong() != 0,
                // The releases that do not report the command version have none above this one.
                map.size() > 11 ? map.get(11).asLong() : CommandVersionGate.SCRIPTS_VERSION,
                hasCopyFields ? StandbyCopy.State.of(map.get(13).asString()) : StandbyCopy.State.NONE,
                hasCopyFields ? map.get(15).asString() : "",
                SourceRecord.of(hasCopyFields ? map.get(17).asString() : ""),
                hasCopyFields ? map.get(19).asString() : "");
    }

    /** Returns the status of each group. */
    static List<RedisImportStatus> of(List<MigrationTargetClient> groups) throws InterruptedException {
        return ParallelRequests.<MigrationTargetClient, RedisImportStatus>map(groups, RedisImportStatus::of);
    }

    static RedisImportStatus of(MigrationTargetClient group) throws InterruptedException {
        return group.retry(() -> {
            RedisImportStatus status = of(group.call("IMPORT", "STATUS"));
            if (status.commandVersion() == 0) {
                throw new IOException("the node does not know the cluster's command version yet");
            }
            return status;
        });
    }

    /** Whether the group can load a copy beside its old one, and record the source. */
    boolean canLoadNewCopy() {
        return commandVersion >= CommandVersionGate.REDIS_8_VERSION;
    }

    /** Returns why the data that clients see may have a part of a transaction; empty if it has none. */
    String failureOfVisibleCopy() {
        return newCopy.isHidden() ? oldCopyFailure : failure;
    }

    /** Whether all groups have the commands of Redis 8, and take a large stream in pieces. */
    static boolean hasRedis8(List<MigrationTargetClient> groups) throws InterruptedException {
        return of(groups).stream().allMatch(RedisImportStatus::canLoadNewCopy);
    }

    boolean isImporting() {
        return !run.isEmpty();
    }
}
