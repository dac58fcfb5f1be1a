package dev.huck.bench.compare;

import java.io.IOException;

/** A load, and the servers that must run for it. Several candidates may have the same servers. */
public record BenchmarkSubject(PausableServers servers, Load load) {
    /** A load that can run for any time. */
    @FunctionalInterface
    public interface Load {
        /** Runs for {@link AlternatingRunner#LEAD_IN_SECONDS} or more without measuring, and then measures for this long. */
        LoadSlice run(double seconds) throws IOException;
    }
}
