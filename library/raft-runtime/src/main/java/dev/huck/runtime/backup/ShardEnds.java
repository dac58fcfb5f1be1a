package dev.huck.runtime.backup;

import dev.huck.runtime.entry.LoggedEntryDecoder;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Tells whether the restores of the shards end at one moment. The keys of all shards are one database to a client, so a shard that ends
 * early may lack a write on which another shard's later write depends.
 *
 * @param ends by the shards' names, without those whose early end an operator has accepted
 * @param target the time that the archives should reach
 * @param hasPoint whether an operator has chosen that time
 */
record ShardEnds(Map<String, ArchiveEnd> ends, long target, boolean hasPoint) {
    /** Returns the file with which an operator accepts shards that end at different moments. */
    static BackupPath acceptanceIn(BackupPath folder) {
        return folder.resolve("shards.partial");
    }

    /**
     * Refuses a restore from a folder, unless there is no reason or the operator has accepted it.
     *
     * @param remedy a better way, to precede "create an empty file"; may be empty
     */
    static void requireOneMoment(BackupPath folder, List<String> reasons, String remedy) throws IOException {
        if (!reasons.isEmpty() && acceptanceIn(folder).notExists()) {
            throw new IOException("its shards would not end at one moment: " + String.join("; ", reasons)
                    + ". To go on, " + remedy + "create an empty file " + acceptanceIn(folder) + " to accept that");
        }
    }

    /** Returns the time up to which all shards are complete. */
    long completeUntil() {
        return ends.values().stream().mapToLong(ArchiveEnd::completeUntil).min().orElse(target);
    }

    long lastWrite() {
        return ends.values().stream().mapToLong(ArchiveEnd::lastWrite).max().orElse(0);
    }

    /** Whether some shard has writes long after the end of another. */
    boolean areFarApart() {
        return lastWrite() - completeUntil() > ConfirmedTime.TOLERANCE_NANOS;
    }

    /**
     * Describes the shards that may lack writes from before the other shards' writes. Progress is recorded with a delay, so without a
     * point the last seconds can't be judged, and cutting them off would lose the last writes of a cluster that was stopped in order.
     */
    List<String> describeEarly() {
        long needed = Math.min(target, lastWrite()) - (hasPoint ? 0 : ConfirmedTime.TOLERANCE_NANOS);
        return ends.entrySet().stream()
                .filter(shard -> shard.getValue().isRecorded()
                        && !shard.getValue().reachesPoint()
                        && shard.getValue().completeUntil() < needed)
                .map(shard -> "the archive of '" + shard.getKey() + "' is complete only up to "
                        + shard.getValue().time() + ", while others have writes up to "
                        + LoggedEntryDecoder.time(lastWrite()))
                .toList();
    }
}
