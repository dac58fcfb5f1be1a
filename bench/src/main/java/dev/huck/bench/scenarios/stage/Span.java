package dev.huck.bench.scenarios.stage;

import dev.huck.bench.cluster.Server;
import java.io.IOException;

/**
 * The throughput of a load during an event such as a node's join, and the event's duration.
 *
 * @param perSecond operations per second
 * @param seconds the event's duration
 */
public record Span(double perSecond, double seconds) {
    private static final double MOST_SECONDS = 300;
    /** The interval at which the stop condition is checked. */
    private static final double SLICE_SECONDS = 1;

    /** Tells whether the measured event has ended. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws IOException;
    }

    /** Keeps a load on a server until a condition is true. */
    public static Span until(Sets sets, Server server, Condition over) throws IOException {
        long begin = System.nanoTime();
        double operations = 0;
        int slices = 0;
        do {
            operations += sets.run(server, SLICE_SECONDS).perSecond();
            slices++;
            if (slices * SLICE_SECONDS > MOST_SECONDS) {
                throw new IOException("the measured event has not ended after " + MOST_SECONDS + " s");
            }
        } while (!over.holds());
        return new Span(operations / slices, (System.nanoTime() - begin) / 1e9);
    }
}
