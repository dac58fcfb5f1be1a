package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.ServerUnderTest;
import java.io.IOException;

/**
 * The throughput of a load during an event such as a node's join, and the event's duration.
 *
 * @param perSecond operations per second
 * @param seconds the event's duration
 */
public record IntervalThroughput(double perSecond, double seconds) {
    private static final double MAX_SECONDS = 300;
    /** The interval at which the stop condition is checked. */
    private static final double SLICE_SECONDS = 1;

    /** Tells whether the measured event has ended. */
    @FunctionalInterface
    public interface StopCondition {
        boolean holds() throws IOException;
    }

    /** Keeps a load on a server until a condition is true. */
    public static IntervalThroughput until(SetCommandLoad sets, ServerUnderTest server, StopCondition stopCondition)
            throws IOException {
        long begin = System.nanoTime();
        double operations = 0;
        int slices = 0;
        do {
            operations += sets.run(server, SLICE_SECONDS).perSecond();
            slices++;
            if (slices * SLICE_SECONDS > MAX_SECONDS) {
                throw new IOException("the measured event has not ended after " + MAX_SECONDS + " s");
            }
        } while (!stopCondition.holds());
        return new IntervalThroughput(operations / slices, (System.nanoTime() - begin) / 1e9);
    }
}
