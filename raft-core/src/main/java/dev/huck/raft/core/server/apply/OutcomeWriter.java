package dev.huck.raft.core.server.apply;

import dev.huck.raft.core.model.entry.OutcomeRecord;
import dev.huck.raft.core.model.entry.RecordedOutcomes;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.platform.jvm.IoErrors;
import dev.huck.raft.core.platform.logging.EngineLogger;
import dev.huck.raft.core.platform.storage.OutcomeFile;
import dev.huck.raft.core.server.program.OutcomeTracker;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Keeps the records of an {@link OutcomeTracker} in the node's {@link OutcomeFile}. No reply waits for the file, so a
 * killed process may lack the records of its last milliseconds. State machine thread only, unless stated otherwise.
 */
final class OutcomeWriter {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** How long the file stays open. Opening costs more than a write, but an idle replica should hold no open file. */
    private static final long OPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** While a disk hangs, further records are dropped. */
    private static final int MAX_QUEUED_WRITES = 1024;

    private final OutcomeTracker tracker;
    private final NodeEnvironment environment;
    private final EventThread machineThread;
    private final EventThread fileThread;
    private final OutcomeFile file;
    private final AtomicInteger queuedWrites = new AtomicInteger();
    private volatile Consumer<List<OutcomeRecord>> listener = records -> {};
    private long writtenAt;
    private boolean isScheduled;
    /** Whether the last write has failed. File thread only. */
    private boolean hasFailed;

    /** File thread only. */
    private boolean isCloseScheduled;

    OutcomeWriter(
            OutcomeTracker tracker, NodeEnvironment environment, EventThread machineThread, EventThread fileThread) {
        this.tracker = tracker;
        this.environment = environment;
        this.machineThread = machineThread;
        this.fileThread = fileThread;
        this.file = new OutcomeFile(environment.disk());
        this.writtenAt = environment.nanoTime() - MIN_INTERVAL_NANOS;
    }

    /** Gives the tracker the records of earlier processes. Called before the node starts. */
    void load() throws IOException {
        if (!environment.isLogVolatile()) {
            RecordedOutcomes earlier = file.read();
            tracker.expect(List.of(earlier), "the files " + OutcomeFile.NAME + "* in this replica's directory");
            tracker.startRecording();
        }
    }

    /** Sets a further receiver of the records, which must not block. Thread-safe. */
    void onRecorded(Consumer<List<OutcomeRecord>> receiver) {
        listener = receiver;
    }

    /** Writes the new records: at once after a quiet period, and otherwise together with the following ones. */
    void endBatch() {
        if (isScheduled || !tracker.hasRecords()) {
            return;
        }
        long wait = writtenAt + MIN_INTERVAL_NANOS - environment.nanoTime();
        if (wait <= 0) {
            flush();
        } else {
            isScheduled = true;
            machineThread.schedule(wait, () -> {
                isScheduled = false;
                flush();
            });
        }
    }

    private void flush() {
        List<OutcomeRecord> records = tracker.drain();
        if (records.isEmpty()) {
            return;
        }
        writtenAt = environment.nanoTime();
        listener.accept(records);
        if (queuedWrites.get() < MAX_QUEUED_WRITES) {
            queuedWrites.incrementAndGet();
            fileThread.execute(() -> append(records));
        }
    }

    private void append(List<OutcomeRecord> records) {
        queuedWrites.decrementAndGet();
        try {
            for (OutcomeRecord record : records) {
                file.append(record);
            }
            hasFailed = false;
        } catch (IOException e) {
            report(e);
        }
        if (!isCloseScheduled) {
            isCloseScheduled = true;
            fileThread.schedule(OPEN_NANOS, this::closeFile);
        }
    }

    /** Writes the remaining records, because the node is stopping. */
    void close() {
        flush();
        fileThread.execute(this::closeFile);
    }

    private void closeFile() {
        isCloseScheduled = false;
        try {
            file.close();
        } catch (IOException e) {
            report(e);
        }
    }

    /** Deletes the records that no replay needs any more. Thread-safe. */
    void onSnapshotSaved() {
        fileThread.execute(() -> {
            try {
                file.rotate();
            } catch (IOException e) {
                report(e);
            }
        });
    }

    private void report(IOException e) {
        if (!hasFailed) {
            LOG.warn("can't record the outcomes of writes, so a replay will not check them: {}", IoErrors.describe(e));
        }
        hasFailed = true;
    }
}
