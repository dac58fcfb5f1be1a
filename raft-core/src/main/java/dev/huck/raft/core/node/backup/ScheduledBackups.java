package dev.huck.raft.core.node.backup;

import dev.huck.raft.api.Health;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.engine.ClusterAdmin;
import dev.huck.raft.core.platform.archive.ArchiveFiles;
import dev.huck.raft.core.platform.archive.ArchiveFolder;
import dev.huck.raft.core.platform.jvm.IoErrors;
import dev.huck.raft.core.platform.jvm.NodeMetrics;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's {@link LogArchiver} and {@link BackupWriter}, each on its own thread, and reports their state. Only
 * these threads touch the backup folder, so a folder that fails or hangs does not affect the cluster.
 */
public final class ScheduledBackups {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long MAX_QUEUE_BYTES = 64L << 20;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long STOP_TIMEOUT_MILLIS = 2_000;

    /** A failed backup may have cost a snapshot, so the retries back off up to this many periods. */
    private static final int MAX_BACKUP_RETRY_PERIODS = 60;

    private final Path root;
    private final Options options;
    private final ClusterAdmin admin;
    private final SnapshotStore snapshots;
    private final ArchiveQueue queue;
    private final Thread archiveThread = new Thread(this::archive, "huck-log-archive");

    private volatile @Nullable LogArchiver archiver;
    private volatile @Nullable BackupWriter writer;
    private volatile @Nullable String archiveFailure;
    private volatile @Nullable String backupFailure;
    private volatile boolean isStopped;
    private final long startedAt = System.nanoTime();

    /** Creates the backups of a node that writes them to {@code root}, and registers their gauges. */
    public ScheduledBackups(Path root, ProcessResources host, ClusterAdmin admin, SnapshotStore snapshots) {
        this.root = root;
        this.options = host.options();
        this.admin = admin;
        this.snapshots = snapshots;
        this.queue = new ArchiveQueue(Math.min(MAX_QUEUE_BYTES, host.budget().limit() / 2));
        NodeMetrics metrics = host.metrics();
        metrics.addGauge(
                "backup_interval_seconds", () -> options.backupInterval().toSeconds());
        metrics.addGauge("backup_age_seconds", () -> age().map(age -> Math.max(0, age.toSeconds()))
                .orElse(-1L));
        metrics.addGauge("backup_log_lag_seconds", () -> TimeUnit.NANOSECONDS.toSeconds(lagNanos()));
    }

    /** Queues committed entries for the archive. Never waits. */
    public void onCommitted(List<LogEntry> entries) {
        queue.add(entries);
        if (queue.isFilling() && archiveFailure == null) {
            LockSupport.unpark(archiveThread);
        }
    }

    public void start() {
        archiveThread.setDaemon(true);
        archiveThread.start();
    }

    /** Archives the remaining entries, unless that takes longer than two seconds. */
    public void stop() {
        isStopped = true;
        LockSupport.unpark(archiveThread);
        try {
            archiveThread.join(STOP_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void archive() {
        NodeStatus status = admin.status();
        while (status.clusterId() == 0) {
            if (isStopped) {
                return;
            }
            LockSupport.parkNanos(PERIOD_NANOS / 10);
            status = admin.status();
        }
        long cluster = status.clusterId();
        LogArchiver log = new LogArchiver(root, cluster, status.storeId(), options.backupInterval(), queue);
        archiver = log;
        boolean isLastRound = false;
        while (!isLastRound) {
            isLastRound = isStopped;
            try {
                // A folder that vanishes later is not created again, because its volume may have been unmounted.
                if (writer != null && !Files.isDirectory(root)) {
                    throw new NoSuchFileException(root.toString());
                }
                ArchiveFiles.createFolders(ArchiveFolder.of(root, cluster));
                if (writer == null) {
                    startWriter(cluster, log);
                }
                log.flush();
                archiveFailure = null;
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                archiveFailure = report("the log can't be archived", e, archiveFailure);
            }
            if (!isStopped) {
                LockSupport.parkNanos(PERIOD_NANOS);
            }
        }
    }

    private void startWriter(long cluster, LogArchiver log) {
        BackupWriter backups = new BackupWriter(root, cluster, options, admin, snapshots, () -> isStopped);
        Thread thread = new Thread(() -> writeBackups(backups, log), "huck-backups");
        thread.setDaemon(true);
        thread.start();
        writer = backups;
    }

    private void writeBackups(BackupWriter backups, LogArchiver log) {
        int periods = 1;
        while (!isStopped) {
            try {
                backups.writeIfDue(log.discontinuities());
                backupFailure = null;
                periods = 1;
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                backupFailure = report("no backup can be written", e, backupFailure);
                periods = Math.min(2 * periods, MAX_BACKUP_RETRY_PERIODS);
            }
            for (int i = 0; i < periods && !isStopped; i++) {
                LockSupport.parkNanos(PERIOD_NANOS);
            }
        }
    }

    /** Describes a failure, and logs it unless the previous attempt has failed too. */
    private String report(String what, Throwable cause, @Nullable String previous) {
        String failure = what + ": " + IoErrors.describe(cause);
        if (previous == null && !isStopped) {
            LOG.error("{}. This node keeps serving, and tries again; check {}", failure, root);
        }
        return failure;
    }

    private Optional<Duration> age() {
        return Optional.ofNullable(writer).flatMap(BackupWriter::age);
    }

    private long lagNanos() {
        LogArchiver log = archiver;
        return log == null ? queue.waitedNanos() : log.lagNanos();
    }

    /** Returns the check {@link Health#BACKUPS}. */
    public Health.Check check() {
        String failure = archiveFailure;
        failure = failure == null ? backupFailure : failure;
        if (failure == null && lagNanos() > MAX_LAG_NANOS) {
            failure = root + " has not accepted the log for " + TimeUnit.NANOSECONDS.toSeconds(lagNanos()) + " s";
        }
        Optional<Duration> age = age();
        String detail =
                age.map(each -> "the newest is " + each.toSeconds() + " s old").orElse("there is none yet");
        Duration waited = age.orElse(Duration.ofNanos(System.nanoTime() - startedAt));
        boolean isOverdue =
                waited.compareTo(options.backupInterval().multipliedBy(2).plusMinutes(1)) > 0;
        return new Health.Check(Health.BACKUPS, failure == null && !isOverdue, failure == null ? detail : failure);
    }
}
