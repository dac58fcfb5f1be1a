package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.dump.StandbyCopy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code bin/clone follow --switch}: stops writes at the source, waits until the cluster has the last write, and opens
 * the cluster for writes. It is a separate program, so that {@link LiveRedisImporter} can run as a service.
 */
final class MigrationSwitchover {
    static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(Long.getLong("huck.switch.seconds", 20));

    static final long POLL_INTERVAL_MILLIS = 10;

    private final MigrationSource source;
    private final List<MigrationTargetClient> groups;
    private final MigrationProgressPrinter printer;
    private final SourceFence fence;
    private final SourceComparison comparison;
    private boolean hasWarned;

    /** Whether a group was seen to accept writes, so that removing the fence would leave two writable copies. */
    private boolean isOpened;

    MigrationSwitchover(
            MigrationSource source,
            List<MigrationTargetClient> groups,
            Set<Omission> without,
            MigrationProgressPrinter printer) {
        comparison = new SourceComparison(source, groups.get(0), without);
        this.source = source;
        this.groups = groups;
        this.printer = printer;
        fence = source.fence();
    }

    /** Completes the switchover for a source whose writes the operator has already stopped. */
    void finish() throws InterruptedException {
        if (!endRemainingShards()) {
            end(groups, catchUp());
        }
        printer.print("the cluster has " + allData() + " of " + source + ", and accepts writes now");
        printWhatIsNeverCopied();
        printer.print(source + " is not fenced, so keep all clients away from it");
    }

    void run() throws InterruptedException {
        Optional<String> problem = fence.problem();
        if (problem.isPresent()) {
            throw new MigrationException(problem.get());
        }
        if (fence.inspect(groups.get(0), printer)) {
            resume();
        } else {
            stopAndEnd();
        }
        printer.print("Point the application to the cluster now: " + source + " refuses writes until it "
                + (fence.isDurable() ? "" : "restarts or ") + "receives " + fence.undo());
        printWhatIsNeverCopied();
        if (!fence.refusesReads()) {
            boolean areReleased = BlockedSourceClients.release(source.endpoints());
            printer.warn(source + " still answers reads, with outdated data, and its "
                    + (areReleased ? "subscribers" : "blocked clients and subscribers")
                    + " do not notice the switch: stop it as soon as you can");
        }
    }

    private String allData() {
        Set<Omission> without = comparison.without();
        return without.isEmpty()
                ? "all data"
                : without.stream().map(Omission::toString).collect(Collectors.joining(", ", "all data (without ", ")"));
    }

    private void printWhatIsNeverCopied() {
        printer.print(
                "Set maxmemory now, if you need it. Clients must load their scripts again, and open new exactly-once sessions");
    }

    private void stopAndEnd() throws InterruptedException {
        source.requireOtherThan(groups.get(0));
        catchUp(); // Catch up first, so that writes are stopped only while the remaining commands are copied.
        printer.print("stopping writes at " + source + ". If this is interrupted: " + advice());
        long start = System.nanoTime();
        List<RedisImportStatus> statuses;
        try {
            stopWrites();
            statuses = catchUp();
        } catch (MigrationException e) {
            if (isOpened) {
                throw new MigrationException(
                        "another --switch, promote or IMPORT END has opened the cluster meanwhile. " + source
                                + " refuses writes until it receives " + fence.undo());
            }
            throw new MigrationException(
                    e.exitCode,
                    e.getMessage() + ". Nothing was switched: " + source + " "
                            + (fence.remove()
                                    ? "accepts writes as before"
                                    : "may refuse writes: try again, or send it " + fence.undo()));
        }
        try {
            end(groups, statuses);
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". " + source + " refuses writes: " + advice());
        }
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        printer.print("switched: the cluster has " + allData() + ", and accepts writes. Writes were paused for "
                + millis + " ms");
    }

    private void stopWrites() throws InterruptedException {
        fence.set(groups.get(0).addresses());
    }

    /**
     * Continues after an earlier attempt that stopped the writes of some or all masters. That attempt may have opened the
     * cluster, so the source is not unfenced.
     */
    private void resume() throws InterruptedException {
        try {
            boolean isFollowing = RedisImportStatus.of(groups.get(0)).isImporting();
            if (isFollowing) {
                stopWrites();
                end(groups, catchUp());
            }
            if (isFollowing || endRemainingShards()) {
                printer.print("switched: the cluster has " + allData() + ", and accepts writes");
                return;
            }
        } catch (MigrationException e) {
            throw new MigrationException(
                    e.exitCode,
                    e.getMessage() + ". An earlier --switch has stopped writes at " + source + ": " + advice());
        }
        throw new MigrationException(
                "the cluster follows no source, and an earlier --switch has stopped writes at " + source
                        + ". If that switch was to this cluster, it is complete: point the application to the cluster");
    }

    /**
     * Returns recovery advice. The operator must check the cluster first, because writes at the source are not copied
     * once the cluster is open.
     */
    private String advice() {
        return "run --switch again. To give up instead, check that IMPORT STATUS at the cluster still names a run,"
                + " then send the source " + fence.undo();
    }

    /**
     * Waits until every group has reached the current replication offset of every server, and returns their statuses. Fails if the
     * cluster then lacks anything else of the source.
     */
    private List<RedisImportStatus> catchUp() throws InterruptedException {
        source.requireUnchanged();
        source.requireSameFunctions();
        List<MigrationSource.StreamEnd> ends = source.ends();
        long start = System.nanoTime();
        while (true) {
            List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
            isOpened = !statuses.stream().allMatch(RedisImportStatus::isImporting);
            long behind = 0;
            for (RedisImportStatus status : statuses) {
                behind = Math.max(behind, bytesBehind(status, ends));
            }
            if (behind == 0) {
                repeatWarning(statuses.get(0));
                Omission.requireNone(comparison.find());
                source.requireUnchanged(); // A replica that was promoted meanwhile accepts writes.
                return statuses;
            } else if (System.nanoTime() - start > CATCH_UP_TIMEOUT.toNanos()) {
                throw new MigrationException("the cluster is still " + MigrationProgressPrinter.count(behind, "byte")
                        + " behind: follow has to be running, and up to date. If it has stopped, its output says why");
            }
            Thread.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    private void repeatWarning(RedisImportStatus status) {
        if (!hasWarned && !status.warning().isEmpty()) {
            hasWarned = true;
            printer.warn(status.warning());
        }
    }

    private long bytesBehind(RedisImportStatus status, List<MigrationSource.StreamEnd> ends)
            throws InterruptedException {
        MigrationPosition position = status.position();
        if (!status.isImporting()) {
            throw new MigrationException(
                    "the cluster follows no source: run follow first, without --switch or --finish");
        } else if (!status.failure().isEmpty()) {
            throw new MigrationException(
                    status.failure() + "; let follow take a new copy, and wait until it is up to date");
        } else if (position == null || status.newCopy() != StandbyCopy.State.NONE) {
            throw new MigrationException(
                    "the cluster's copy is not complete: wait until follow says that it is up to date");
        }
        source.requireLayoutOf(position);
        long behind = 0;
        for (int master = 0; master < ends.size(); master++) {
            RedisReplicationPosition reached = position.sources().get(master);
            // A Huck source that has changed its leader meanwhile has a newer replication ID.
            if (!ends.get(master).sharesHistoryWith(reached)
                    && !source.streams().get(master).end().sharesHistoryWith(reached)) {
                throw new MigrationException("the cluster follows another source than "
                        + source.streams().get(master)
                        + ", or the source's stream has ended: see the output of follow");
            }
            behind += Math.max(0, ends.get(master).offset() - reached.offset());
        }
        return behind;
    }

    /** Opens the groups. The default group is first, so that no shard accepts writes while {@code IMPORT STATUS} names a run. */
    static void end(List<MigrationTargetClient> groups, List<RedisImportStatus> statuses) throws InterruptedException {
        end(groups.get(0), statuses.get(0));
        ParallelRequests.<Integer, Boolean>map(
                IntStream.range(1, groups.size()).boxed().toList(), i -> end(groups.get(i), statuses.get(i)));
    }

    /** Returns false if the group was open already. */
    private static boolean end(MigrationTargetClient group, RedisImportStatus status) throws InterruptedException {
        if (status.isImporting()) {
            group.retry(() -> group.call("IMPORT", "END", status.run()));
        }
        return status.isImporting();
    }

    /** Completes a switchover that has opened the default group but not all shards. Returns false if there is none. */
    private boolean endRemainingShards() throws InterruptedException {
        List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
        List<RedisImportStatus> remaining =
                statuses.stream().filter(RedisImportStatus::isImporting).toList();
        if (statuses.get(0).isImporting()
                || remaining.isEmpty()
                || remaining.stream().anyMatch(status -> status.position() == null)) {
            return false;
        }
        end(groups, statuses);
        return true;
    }
}
