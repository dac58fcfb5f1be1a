package dev.huck.example.clone.migrate;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** {@code bin/clone promote}: lets a standby whose source is gone accept writes. */
final class StandbyPromotion {
    /** A running source pings each stream twice a second. */
    private static final Duration OBSERVATION = Duration.ofSeconds(2);

    private StandbyPromotion() {}

    static void promote(List<MigrationTargetClient> groups, MigrationProgressPrinter printer)
            throws InterruptedException {
        long before = completeUpTo(RedisImportStatus.of(groups));
        Thread.sleep(OBSERVATION.toMillis());
        List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
        long upTo = completeUpTo(statuses);
        if (upTo > before) {
            throw new MigrationException(
                    "writes of the source are still arriving, so nothing was changed: use follow --switch, which loses none"
                            + " of them, or stop follow and run promote again");
        }
        MigrationSwitchover.end(groups, statuses);
        statuses.stream()
                .map(RedisImportStatus::failure)
                .filter(failure -> !failure.isEmpty())
                .forEach(failure -> printer.warn("a transaction may be incomplete: " + failure));
        printer.print("promoted: the cluster accepts writes. "
                + (upTo == 0
                        ? "The source has not said up to when the copy is complete"
                        : "It has all writes that the source acknowledged before " + Instant.ofEpochMilli(upTo)
                                + ", and may lack later ones"));
        printer.print("If the source returns, keep clients away from it, and send it REPLICATION FENCE "
                + groups.get(0).addresses());
    }

    /** Returns the source's time up to which all groups have all writes; 0 if unknown. */
    private static long completeUpTo(List<RedisImportStatus> statuses) {
        long upTo = Long.MAX_VALUE;
        for (RedisImportStatus status : statuses) {
            MigrationPosition position = status.position();
            if (status.isImporting() && position == null) {
                throw new MigrationException(
                        "the first copy is not complete, so the cluster lacks keys of any age. To accept that, send it IMPORT END");
            }
            for (RedisReplicationPosition each :
                    position == null ? List.<RedisReplicationPosition>of() : position.sources()) {
                upTo = Math.min(upTo, each.sourceMillis());
            }
        }
        if (upTo == Long.MAX_VALUE) {
            throw new MigrationException("the cluster is no standby: it follows no source");
        }
        return upTo;
    }
}
