package dev.huck.example.clone.migrate;

import java.time.Duration;

/**
 * {@code bin/clone follow --switch}: stops writes at the source, waits until the cluster has the last write, and opens
 * the cluster for writes. It is a separate program, so that {@link LiveRedisImporter} can run as a service.
 */
final class MigrationSwitchover {
    /**
     * Redis refuses writes for as long as this setting exceeds its number of replicas. {@code CLIENT PAUSE} would time
     * out, and the source would then accept writes that are not copied.
     */
    private static final String FENCE_SETTING = "min-replicas-to-write";

    /**
     * This offset is added to the source's own value of the setting, so that a later attempt can recover the original
     * value.
     */
    private static final int FENCE_OFFSET = 1_000_000;

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(Long.getLong("huck.switch.seconds", 20));

    private final SourceRedis source;
    private final MigrationTargetClient cluster;
    private final MigrationProgressPrinter printer;

    MigrationSwitchover(SourceRedis source, MigrationTargetClient cluster, MigrationProgressPrinter printer) {
        this.source = source;
        this.cluster = cluster;
        this.printer = printer;
    }

    /** Completes the switchover for a source whose writes the operator has already stopped. */
    void finish() throws InterruptedException {
        end(catchUp());
        printer.print("the cluster has all data of " + source + ", and accepts writes now");
    }

    void run() throws InterruptedException {
        int fence = fence();
        int before = fence % FENCE_OFFSET;
        int otherReplicas = source.info().replicas() - 1;
        if (otherReplicas > 0) {
            printer.warn(source + " has " + MigrationProgressPrinter.count(otherReplicas, "other replica")
                    + ". A replica that is promoted accepts writes, and those writes are not copied: stop Sentinel or"
                    + " any other automatic failover, or stop the replicas");
        }
        if (fence == before) {
            stopAndEnd(before);
        } else {
            resume(before);
        }
        printer.print("Point the application to the cluster now. " + source
                + " refuses writes until it restarts or receives " + undo(before));
    }

    private void stopAndEnd(int before) throws InterruptedException {
        catchUp(); // Catch up first, so that writes are stopped only while the remaining commands are copied.
        printer.print("stopping writes at " + source + ". If this is interrupted: " + advice(before));
        long start = System.nanoTime();
        RedisImportStatus status;
        try {
            source.set(FENCE_SETTING, Integer.toString(FENCE_OFFSET + before));
            status = catchUp();
        } catch (MigrationException e) {
            throw new MigrationException(
                    e.getMessage() + ". Nothing was switched: " + source + " " + removeFence(before));
        }
        try {
            end(status);
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". " + source + " refuses writes: " + advice(before));
        }
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        printer.print(
                "switched: the cluster has all data, and accepts writes. Writes were paused for " + millis + " ms");
    }

    /**
     * Continues after an earlier attempt that stopped the source's writes. That attempt may have opened the cluster, so
     * the source is not unfenced.
     */
    private void resume(int before) throws InterruptedException {
        try {
            if (status().isImporting()) {
                end(catchUp());
                printer.print("switched: the cluster has all data, and accepts writes");
                return;
            }
        } catch (MigrationException e) {
            throw new MigrationException(
                    e.getMessage() + ". An earlier --switch has stopped writes at " + source + ": " + advice(before));
        }
        throw new MigrationException(
                "the cluster follows no Redis, and an earlier --switch has stopped writes at " + source
                        + ". If that switch was to this cluster, it is complete: point the application to the cluster");
    }

    /**
     * Returns recovery advice. The operator must check the cluster first, because writes at the source are not copied
     * once the cluster is open.
     */
    private static String advice(int before) {
        return "run --switch again. To give up instead, check that IMPORT STATUS at the cluster still names a run,"
                + " then send the source " + undo(before);
    }

    private static String undo(int before) {
        return "CONFIG SET " + FENCE_SETTING + " " + before;
    }

    /** Lets the source accept writes again, and returns a description of the source's resulting state. */
    private String removeFence(int before) {
        try {
            source.set(FENCE_SETTING, Integer.toString(before));
            return "accepts writes as before";
        } catch (MigrationException e) {
            return "may refuse writes: try again, or send it " + undo(before);
        }
    }

    private int fence() {
        if (!source.info().isPrimary()) {
            throw new MigrationException(
                    source + " is a replica, so writes can't be stopped there: stop the writes yourself, wait until"
                            + " the replica has received all of them, then use --finish");
        }
        try {
            if (source.setting("min-replicas-max-lag").equals("0")) {
                throw new MigrationException(
                        "with min-replicas-max-lag 0, " + source + " can't be made to refuse writes");
            }
            return Integer.parseInt(source.setting(FENCE_SETTING));
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". Stop the writes yourself, then use --finish");
        }
    }

    /** Waits until the cluster has reached the current replication offset of the source. */
    private RedisImportStatus catchUp() throws InterruptedException {
        source.requireAllSlots(); // Slots may have moved to another shard since the copy began.
        SourceRedis.ReplicationInfo info = source.info();
        long start = System.nanoTime();
        while (true) {
            RedisImportStatus status = status();
            RedisReplicationPosition position = status.position();
            if (!status.isImporting()) {
                throw new MigrationException(
                        "the cluster follows no Redis: run follow first, without --switch or --finish");
            } else if (!status.failure().isEmpty()) {
                throw new MigrationException(status.failure() + "; run follow again with --replace");
            } else if (position == null) {
                throw new MigrationException(
                        "the cluster's copy is not complete: wait until follow says that it is up to date");
            } else if (!info.sharesHistoryWith(position)) {
                throw new MigrationException(
                        "the cluster follows another Redis than " + source + ", or the source has restarted");
            } else if (position.offset() >= info.offset()) {
                return status;
            } else if (System.nanoTime() - start > CATCH_UP_TIMEOUT.toNanos()) {
                throw new MigrationException("the cluster is still "
                        + MigrationProgressPrinter.count(info.offset() - position.offset(), "byte")
                        + " behind: follow has to be running, and up to date");
            }
            Thread.sleep(2);
        }
    }

    private RedisImportStatus status() throws InterruptedException {
        return RedisImportStatus.of(cluster.retry(() -> cluster.call("IMPORT", "STATUS")));
    }

    private void end(RedisImportStatus status) throws InterruptedException {
        cluster.retry(() -> cluster.call("IMPORT", "END", status.run()));
    }
}
