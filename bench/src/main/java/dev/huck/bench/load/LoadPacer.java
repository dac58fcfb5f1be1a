package dev.huck.bench.load;

import java.io.IOException;
import java.util.function.LongConsumer;

/** Decides when operations start, and on which connection. Times are those of {@link System#nanoTime}. */
interface LoadPacer {
    /** Starts due operations; called repeatedly. */
    void startDueOperations(long now) throws IOException;

    /** Called when replies have arrived on a connection. */
    void onReplies(LoadConnection connection, long now) throws IOException;

    /** Nanoseconds until the next operation is due, unless a reply arrives. */
    long nanosUntilNext(long now);

    /** Stops scheduling operations; operations scheduled before {@code now} remain due. */
    void end(long now);

    /** Reports the scheduled start times of due operations that could not start because all pipelines were full. */
    void forEachLateOperation(LongConsumer begins);
}
