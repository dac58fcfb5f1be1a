package dev.huck.json;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Learns of the start and the end of each call of a {@linkplain Calls#withObserver view}, for traces or metrics. */
@FunctionalInterface
public interface CallObserver {
    /**
     * Runs on the caller's thread, before anything is sent. If this method throws, the call fails and is not executed.
     *
     * @param service the proxy's interface
     * @param method the method's name
     * @param isWrite whether the method is a write
     * @return the action for the end of the call. It runs once, before the caller gets the outcome. For an asynchronous
     *     call it may run on a thread of the client, so it must not block. An exception of the action is only logged
     */
    Consumer<Report> onStart(Class<?> service, String method, boolean isWrite);

    /**
     * How a call went, by the caller's clock.
     *
     * @param queueTime from the start of the call until the proxy first passed it to the client, or else until the end
     * @param replyTime from then until the reply arrived, or until the call was given up. For a write, that is the wait
     *     for the commit: the way to the leader, replication, applying and the way back, with all retries
     * @param retries how often the proxy sent the call again
     * @param retryReason the error that caused the last retry; empty without a retry
     * @param failure the exception that the caller gets; null if the call has returned
     */
    record Report(
            Duration queueTime,
            Duration replyTime,
            int retries,
            String retryReason,
            @Nullable Throwable failure) {}
}
