package dev.huck.runtime.group.placement;

import dev.huck.raft.api.HuckException;
import dev.huck.runtime.logging.EngineLogger;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/**
 * Runs at most one asynchronous step at a time. A step that fails or takes too long is left to the next attempt. Used on the
 * thread for groups.
 */
public final class BackgroundStep {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final DirectoryClient directory;
    private final Runnable onSuccess;
    private long attempts;
    private boolean isRunning;
    private long startedAt;

    /** @param onSuccess asks for the next step */
    public BackgroundStep(DirectoryClient directory, Runnable onSuccess) {
        this.directory = directory;
        this.onSuccess = onSuccess;
    }

    /** Whether the next step may start. */
    public boolean isIdle() {
        return !isRunning
                || directory.now() - startedAt > 2 * directory.settings().electionMaxNanos();
    }

    /** Returns the number of steps that have been started. */
    long attempts() {
        return attempts;
    }

    public void start(CompletionStage<?> step) {
        long attempt = ++attempts;
        isRunning = true;
        startedAt = directory.now();
        directory.onThread(step).whenComplete((result, failure) -> {
            if (failure == null) {
                isRunning &= attempt != attempts;
                onSuccess.run();
            } else if (failure instanceof HuckException) {
                // The next attempt waits for a heartbeat interval.
                if (attempt == attempts) {
                    startedAt = directory.now()
                            + directory.settings().heartbeatNanos()
                            - 2 * directory.settings().electionMaxNanos();
                }
                LOG.debug("a change of groups will be tried again: {}", failure.getMessage());
            } else {
                LOG.error("a change of groups has failed, and will be tried again", failure);
            }
        });
    }
}
