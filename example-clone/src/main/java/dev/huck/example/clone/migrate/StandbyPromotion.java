package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.dump.StandbyCopy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** {@code bin/clone promote}: lets a standby whose source is gone accept writes. */
final class StandbyPromotion {
    /** A running source pings each stream twice a second. */
    private static final Duration OBSERVATION = Duration.ofSeconds(2);

    private StandbyPromotion() {}

    static void promote(List<MigrationTargetClient> groups, Set<Omission> without, MigrationProgressPrinter printer)
            throws InterruptedException {
        List<RedisImportStatus> earlier = RedisImportStatus.of(groups);
        long before = completeUpTo(earlier);
        Thread.sleep(OBSERVATION.toMillis());
        List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
        long upTo = completeUpTo(statuses);
        requireAllShards(groups, statuses);
        if (upTo > before) {
            throw new MigrationException(
                    "writes of the source are still arriving, so nothing was changed: use follow --switch, which loses none"
                            + " of them, or stop follow and run promote again");
        } else if (IntStream.range(0, groups.size()).anyMatch(i -> isCopying(earlier.get(i), statuses.get(i)))) {
            throw new MigrationException(
                    "a new copy is still arriving from the source, so nothing was changed: wait until follow is up to date and use"
                            + " follow --switch, which loses no write, or stop follow and run promote again");
        }
        requireWholeTransactions(statuses);
        Map<Omission, String> omissions = new HashMap<>(statuses.get(0).source().omissions());
        omissions.keySet().removeAll(without);
        omissions.replaceAll((kind, description) -> "follow has last found that " + description);
        Omission.requireNone(omissions);
        MigrationSwitchover.end(groups, statuses);
        if (statuses.stream().anyMatch(status -> status.newCopy().isHidden())) {
            printer.print("discarded the new copy, which was not complete");
        }
        printer.print("promoted: the cluster accepts writes. "
                + (upTo == 0
                        ? "The source has not said up to when the copy is complete"
                        : "It has all writes of keys and functions that the source acknowledged before "
                                + Instant.ofEpochMilli(upTo) + ", and may lack later ones"));
        if ("1".equals(groups.get(0).info("follow").get("fenced"))) {
            printer.warn("the cluster is also fenced, so it refuses clients until you send it REPLICATION UNFENCE");
        }
        printer.print("If the source returns, keep clients away from it, and send it REPLICATION FENCE "
                + groups.get(0).addresses());
    }

    private static void requireWholeTransactions(List<RedisImportStatus> statuses) {
        for (RedisImportStatus status : statuses) {
            if (!status.failureOfVisibleCopy().isEmpty()) {
                throw new MigrationException("the cluster may have only a part of a transaction: "
                        + status.failureOfVisibleCopy()
                        + ". Let follow take a new copy, or accept that with the command IMPORT END");
            }
        }
    }

    /** The position stays that of the old copy meanwhile, so only the steps show that the source is running. */
    private static boolean isCopying(RedisImportStatus earlier, RedisImportStatus now) {
        return now.newCopy().isHidden() && now.step() > 0 && now.step() != earlier.step();
    }

    /**
     * The default group is opened first, so a shard that is open before it has lost its copy. The exception is a shard that an
     * interrupted {@code follow --replace} has not reached.
     */
    private static void requireAllShards(List<MigrationTargetClient> groups, List<RedisImportStatus> statuses) {
        if (!statuses.get(0).isImporting() || statuses.get(0).newCopy() == StandbyCopy.State.REPLACING) {
            return;
        }
        for (int i = 1; i < groups.size(); i++) {
            if (!statuses.get(i).isImporting()) {
                throw new MigrationException(groups.get(i).group()
                        + " no longer follows the source, as after its restore, so it may lack keys of any age. Let follow"
                        + " copy it again, or accept the loss with the command IMPORT END");
            }
        }
    }

    private static void requireNoneReplaced(List<RedisImportStatus> statuses) {
        if (statuses.stream()
                .anyMatch(status -> status.isImporting() && !status.newCopy().isHidden())) {
            throw new MigrationException(
                    "follow --replace has replaced the data of some shards only. Let it complete the copy, or accept the"
                            + " mixture with the command IMPORT END");
        }
    }

    /** Returns the source's time up to which all groups have all writes; 0 if unknown. */
    private static long completeUpTo(List<RedisImportStatus> statuses) {
        long upTo = Long.MAX_VALUE;
        for (RedisImportStatus status : statuses) {
            MigrationPosition position = status.position();
            if (status.isImporting() && position == null && !status.newCopy().isHidden()) {
                throw new MigrationException(
                        "the cluster has no whole copy, so it lacks keys of any age. Let follow complete the new copy, or"
                                + " accept the loss with the command IMPORT END");
            } else if (status.newCopy() == StandbyCopy.State.REPLACING) {
                requireNoneReplaced(statuses);
                upTo = position == null ? 0 : upTo;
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
