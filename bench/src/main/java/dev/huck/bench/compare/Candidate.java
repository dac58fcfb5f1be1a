package dev.huck.bench.compare;

import java.io.IOException;

/** A load, and the servers that must run for it. Several candidates may have the same servers. */
public record Candidate(Pausable servers, Load load) {
    /** A load that can run for any time. */
    @FunctionalInterface
    public interface Load {
        /** Runs for {@link Alternation#LEAD_IN_SECONDS} or more without measuring, and then measures for this long. */
        Slice run(double seconds) throws IOException;
    }
}
