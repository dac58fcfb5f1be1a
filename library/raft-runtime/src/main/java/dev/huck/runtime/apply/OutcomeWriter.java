package dev.huck.runtime.apply;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.SchemaAware;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.program.OutcomeTracker;
import dev.huck.runtime.storage.OutcomeFile;
import dev.huck.runtime.storage.ProgramFile;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the records of an {@link OutcomeTracker} in the node's {@link OutcomeFile}. If the replay is verified, the state machine
 * thread writes them itself, before it sends the batch's replies. Otherwise no reply waits for the file, so a killed process may
 * lack the records of its last milliseconds. State machine thread only, unless stated otherwise.
 */
final class OutcomeWriter {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** How long the file stays open. Opening costs more than a write, but an idle replica should hold no open file. */
    private static final long OPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** While a disk hangs, further records are dropped. */
    private static final int MAX_QUEUED_WRITES = 1024;

    /** A node that has differed from the majority is compared again within seconds of its rebuild. */
    private static final long PAUSE_AFTER_DIVERGENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final OutcomeTracker tracker;
    private final boolean isVerified;
    private final NodeEnvironment environment;
    private final EventThread machineThread;
    private final EventThread fileThread;
    private final OutcomeFile file;
    private final AtomicInteger queuedWrites = new AtomicInteger();
    private volatile Consumer<List<OutcomeRecord>> listener = records -> {};
    private long writtenAt;
    private boolean isScheduled;
    /** This program, until it has recorded an outcome. */
    private @Nullable ProgramFile unsavedProgram;

    private boolean isCodeChanged;
    private boolean isChecksumComplete;
    private EventThread.@Nullable Timer endOfPause;
    /** Whether the last write has failed. File thread only. */
    private boolean hasFailed;

    /** File thread only. */
    private boolean isCloseScheduled;

    OutcomeWriter(
            OutcomeTracker tracker,
            NodeEnvironment environment,
            EventThread machineThread,
            EventThread fileThread,
            boolean isVerified) {
        this.isVerified = isVerified;
        this.tracker = tracker;
        this.environment = environment;
        this.machineThread = machineThread;
        this.fileThread = isVerified ? machineThread : fileThread;
        this.file = new OutcomeFile(environment.disk());
        this.writtenAt = environment.nanoTime() - MIN_INTERVAL_NANOS;
    }

    /** Gives the tracker the records of earlier processes. Called before the node starts. */
    void load(Machine machine) throws IOException {
        if (!environment.isLogVolatile()) {
            long fingerprint = SchemaAware.of(machine).codeFingerprint();
            if (isVerified && fingerprint != 0) {
                ProgramFile own = new ProgramFile(machine.versions().newest(), fingerprint);
                ProgramFile earlier = ProgramFile.read(environment.disk());
                unsavedProgram = own.equals(earlier) ? null : own;
                isCodeChanged = earlier != null && own.isUnannouncedChangeOf(earlier);
                isChecksumComplete = SchemaAware.of(machine).isChecksumComplete();
            }
            expectRecorded();
            tracker.startRecording();
        }
    }

    private void expectRecorded() throws IOException {
        tracker.expect(List.of(file.read()), "the files " + OutcomeFile.NAME + "* in this replica's directory");
        if (isCodeChanged) {
            tracker.requireChecksums(isChecksumComplete);
        }
    }

    /** Gives the tracker the records once more, for a rebuild. Only allowed if the replay is verified. */
    void reload() {
        flush();
        try {
            if (tracker.isRecording()) {
                expectRecorded();
            }
        } catch (IOException e) {
            report(e);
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
        if (wait <= 0 || isVerified) {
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
        if (isVerified) {
            append(records);
            if (!tracker.isRecording()) {
                resumeLater();
            }
        } else if (queuedWrites.get() < MAX_QUEUED_WRITES) {
            queuedWrites.incrementAndGet();
            fileThread.execute(() -> {
                queuedWrites.decrementAndGet();
                append(records);
            });
        }
    }

    private void resumeLater() {
        if (endOfPause != null) {
            endOfPause.cancel();
        }
        endOfPause = machineThread.schedule(PAUSE_AFTER_DIVERGENCE_NANOS, tracker::startRecording);
    }

    private void append(List<OutcomeRecord> records) {
        try {
            if (unsavedProgram != null) {
                unsavedProgram.write(environment.disk());
                unsavedProgram = null;
                isCodeChanged = false;
            }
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
        if (isVerified) {
            closeFile();
        } else {
            fileThread.execute(this::closeFile);
        }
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
