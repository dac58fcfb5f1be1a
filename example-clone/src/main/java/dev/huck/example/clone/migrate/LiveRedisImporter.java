package dev.huck.example.clone.migrate;

import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code bin/clone follow}: copies a running Redis into a cluster, and keeps the copy up to date until the
 * {@link MigrationSwitchover}.
 */
final class LiveRedisImporter {
    private static final long POLL_INTERVAL_MILLIS = 500;

    private final SourceRedis source;
    private final ExistingDataPolicy existingData;
    private final RedisImportSession run;
    private final MigrationProgressPrinter printer;

    private boolean hasBegun;
    /** The replication position that the cluster has applied; null until the cluster has the whole dump. */
    private volatile @Nullable RedisReplicationPosition position;

    LiveRedisImporter(
            SourceRedis source,
            ExistingDataPolicy existingData,
            RedisImportSession run,
            MigrationProgressPrinter printer) {
        this.source = source;
        this.existingData = existingData;
        this.run = run;
        this.printer = printer;
    }

    void run() throws InterruptedException {
        source.requireAllSlots();
        SourceRedis.ReplicationInfo info = source.info();
        RedisImportStatus status = run.status();
        if (existingData == ExistingDataPolicy.REFUSE && status.isImporting()) {
            resume(status, info);
        } else if (existingData == ExistingDataPolicy.REFUSE && status.hasData()) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT, "the cluster has data: add --replace to delete it");
        }
        MigrationBatchQueue batches = new MigrationBatchQueue();
        RedisReplicationReader replica =
                new RedisReplicationReader(source.server(), position, existingData, batches, printer);
        batches.startProducer(replica::read);
        Thread watcher = new Thread(this::reportLag, "watcher");
        watcher.setDaemon(true);
        watcher.start();
        try {
            copy(batches, replica);
        } catch (MigrationException e) {
            String locked = "\nThe cluster refuses writes until you switch over or send it IMPORT END.";
            throw hasBegun ? new MigrationException(e.exitCode, e.getMessage() + locked) : e;
        } finally {
            watcher.interrupt();
        }
        if (position == null) {
            throw new MigrationException("another client has sent IMPORT END before the copy was complete");
        }
        printer.print("the cluster accepts writes now, and no longer follows " + source);
    }

    private void resume(RedisImportStatus status, SourceRedis.ReplicationInfo info) throws InterruptedException {
        RedisReplicationPosition found = status.position();
        if (found == null || !status.failure().isEmpty()) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "the cluster's copy is not complete: unless another run is still copying, add --replace to"
                            + " start again");
        } else if (!info.sharesHistoryWith(found)) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "the cluster has a copy of another Redis, or of this Redis before it restarted: add --replace to"
                            + " delete the copy, or keep the copy with the command IMPORT END");
        }
        position = run.resume(status).position();
        hasBegun = true;
    }

    private void copy(MigrationBatchQueue batches, RedisReplicationReader replica) throws InterruptedException {
        while (true) {
            List<CommandBatch> next = Objects.requireNonNull(batches.take(POLL_INTERVAL_MILLIS));
            if (!hasBegun && !next.isEmpty()) { // The import begins only after the source has started to send data.
                run.begin(existingData);
                hasBegun = true;
            }
            if (hasBegun && !run.apply(next)) {
                return;
            } else if (next.isEmpty()) {
                continue;
            }
            RedisReplicationPosition reached = next.get(next.size() - 1).position();
            if (reached == null) {
                printer.progress("copying: " + MigrationProgressPrinter.count(replica.keys(), "key"));
                continue;
            } else if (position == null) {
                printer.print("copied " + MigrationProgressPrinter.count(replica.keys(), "key"));
            }
            position = reached;
            replica.applied(reached.offset());
        }
    }

    /**
     * Reports the replication lag. The cluster is up to date when it has reached the source's offset from the previous
     * poll.
     */
    private void reportLag() {
        boolean wasUpToDate = false;
        while (true) {
            long goal = offsetOfSource();
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
            RedisReplicationPosition reached = position;
            boolean isUpToDate = reached != null && goal >= 0 && reached.offset() >= goal;
            if (isUpToDate && !wasUpToDate) {
                printer.print("up to date. To switch over, leave this running, and run the same command with --switch"
                        + " (and without --replace)");
            } else if (reached != null && reached.offset() < goal) {
                String line = "behind by " + MigrationProgressPrinter.count(goal - reached.offset(), "byte");
                if (wasUpToDate) {
                    printer.print(line);
                } else {
                    printer.progress(line);
                }
            }
            wasUpToDate = isUpToDate;
        }
    }

    /**
     * Returns the replication offset of the source, or -1 if the source does not answer. The {@link RedisReplicationReader} reports
     * that failure.
     */
    private long offsetOfSource() {
        try {
            return source.info().offset();
        } catch (MigrationException e) {
            return -1;
        }
    }
}
