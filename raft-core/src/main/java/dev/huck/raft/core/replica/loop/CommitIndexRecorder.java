package dev.huck.raft.core.replica.loop;

import dev.huck.raft.core.consensus.Raft;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.storage.CommitFile;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Keeps the {@link CommitFile} up to date, so that a restarted node still refuses to replace the entries that it has applied. The
 * first commit after a pause is recorded at once, and later commits once in each interval. Nothing waits for these writes. Runs only
 * on the event-loop thread, unless stated otherwise.
 */
final class CommitIndexRecorder {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Raft raft;
    private final Disk disk;
    private final LogWriter writer;
    private final EventThread thread;
    private final long storeId;

    /** The commit index after the last complete iteration of the event loop. */
    private long committed;

    private long recorded;
    private boolean isPausing;

    /** Used only on the log thread. */
    private boolean hasWarned;

    CommitIndexRecorder(Raft raft, Disk disk, LogWriter writer, EventThread thread) {
        this.raft = raft;
        this.disk = disk;
        this.writer = writer;
        this.thread = thread;
        this.storeId = raft.storeId();
        this.recorded = raft.lastKnownCommitted();
    }

    /**
     * Called once an iteration's writes have been issued. The term in which the entries were committed thus reaches the disk first,
     * and the next run follows no earlier leader, which might rightly lack those entries (Raft Figure 8).
     */
    void onIterationEnd() {
        committed = raft.commitIndex();
        if (!isPausing) {
            recordAndPause();
        }
    }

    private void recordAndPause() {
        isPausing = flush();
        if (isPausing) {
            thread.schedule(INTERVAL_NANOS, this::recordAndPause);
        }
    }

    /** Records the commit index now, and returns whether it had advanced. */
    boolean flush() {
        // The indexes differ only if an iteration has failed halfway.
        if (committed <= recorded || committed != raft.commitIndex()) {
            return false;
        }
        recorded = committed;
        CommittedTerms terms = raft.committedTerms();
        writer.runAfterBatch(() -> write(terms));
        return true;
    }

    /** Runs on the log thread. A failure is not fatal, because a node with a full disk must be able to delete data. */
    private void write(CommittedTerms terms) {
        try {
            CommitFile.write(disk, storeId, terms);
        } catch (IOException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn("can't record how far the log is committed; retrying with later commits: {}", e.getMessage());
            }
        }
    }
}
