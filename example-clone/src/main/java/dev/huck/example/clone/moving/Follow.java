package dev.huck.example.clone.moving;

import dev.huck.example.clone.moving.Batches.Batch;
import dev.huck.example.clone.moving.Run.Existing;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code bin/clone follow}: copies a running Redis into a cluster, and keeps the copy up to date until the
 * {@link Switch}.
 */
final class Follow {
    private static final long LOOK_MILLIS = 500;

    private final Source source;
    private final Existing existing;
    private final Run run;
    private final Report report;

    private boolean hasBegun;
    /** The replication position that the cluster has applied; null until the cluster has the whole dump. */
    private volatile @Nullable Position position;

    Follow(Source source, Existing existing, Run run, Report report) {
        this.source = source;
        this.existing = existing;
        this.run = run;
        this.report = report;
    }

    void run() throws InterruptedException {
        Source.Info info = source.info();
        Status status = run.status();
        if (existing == Existing.REFUSE && status.isImporting()) {
            resume(status, info);
        } else if (existing == Existing.REFUSE && status.hasData()) {
            throw new Failure(Failure.IN_THE_WAY, "the cluster has data: add --replace to delete it");
        }
        Batches batches = new Batches();
        Replica replica = new Replica(source.server(), position, existing, batches, report);
        batches.fill(replica::read);
        Thread watcher = new Thread(this::watch, "watcher");
        watcher.setDaemon(true);
        watcher.start();
        try {
            copy(batches, replica);
        } catch (Failure e) {
            String locked = "\nThe cluster refuses writes until you switch over or send it IMPORT END.";
            throw hasBegun ? new Failure(e.exitCode, e.getMessage() + locked) : e;
        } finally {
            watcher.interrupt();
        }
        if (position == null) {
            throw new Failure("another client has sent IMPORT END before the copy was complete");
        }
        report.say("the cluster accepts writes now, and no longer follows " + source);
    }

    private void resume(Status status, Source.Info info) throws InterruptedException {
        Position found = status.position();
        if (found == null || !status.failure().isEmpty()) {
            throw new Failure(
                    Failure.IN_THE_WAY,
                    "the cluster's copy is not complete: unless another run is still copying, add --replace to"
                            + " start again");
        } else if (!info.mayHave(found)) {
            throw new Failure(
                    Failure.IN_THE_WAY,
                    "the cluster has a copy of another Redis, or of this Redis before it restarted: add --replace to"
                            + " delete the copy, or keep the copy with the command IMPORT END");
        }
        position = run.resume(status).position();
        hasBegun = true;
    }

    private void copy(Batches batches, Replica replica) throws InterruptedException {
        while (true) {
            List<Batch> next = Objects.requireNonNull(batches.take(LOOK_MILLIS));
            if (!hasBegun && !next.isEmpty()) { // The import begins only after the source has started to send data.
                run.begin(existing);
                hasBegun = true;
            }
            if (hasBegun && !run.apply(next)) {
                return;
            } else if (next.isEmpty()) {
                continue;
            }
            Position reached = next.get(next.size() - 1).position();
            if (reached == null) {
                report.progress("copying: " + Report.count(replica.keys(), "key"));
                continue;
            } else if (position == null) {
                report.say("copied " + Report.count(replica.keys(), "key"));
            }
            position = reached;
            replica.applied(reached.offset());
        }
    }

    /**
     * Reports the replication lag. The cluster is up to date when it has reached the source's offset from the previous
     * poll.
     */
    private void watch() {
        boolean wasUpToDate = false;
        while (true) {
            long goal = offsetOfSource();
            try {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
            Position reached = position;
            boolean isUpToDate = reached != null && goal >= 0 && reached.offset() >= goal;
            if (isUpToDate && !wasUpToDate) {
                report.say("up to date. To switch over, leave this running, and run the same command with --switch"
                        + " (and without --replace)");
            } else if (reached != null && reached.offset() < goal) {
                String line = "behind by " + Report.count(goal - reached.offset(), "byte");
                if (wasUpToDate) {
                    report.say(line);
                } else {
                    report.progress(line);
                }
            }
            wasUpToDate = isUpToDate;
        }
    }

    /**
     * Returns the replication offset of the source, or -1 if the source does not answer. The {@link Replica} reports
     * that failure.
     */
    private long offsetOfSource() {
        try {
            return source.info().offset();
        } catch (Failure e) {
            return -1;
        }
    }
}
