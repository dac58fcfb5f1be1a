package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.scenarios.support.PeriodicWriter;
import java.io.IOException;
import java.util.function.Consumer;

/** Counts the elections and errors of a cluster under load, and measures the slowest write of another client. */
final class StabilityMonitor implements AutoCloseable {
    private static final double SLOWEST_WRITE_GOAL_MILLIS = 250;

    private final BenchmarkedHuckCluster cluster;
    private final long firstTerm;
    private final PeriodicWriter writer;
    private long errors;

    /**
     * Starts to monitor a cluster.
     *
     * @param write the words of the other client's command
     */
    StabilityMonitor(BenchmarkedHuckCluster cluster, Object... write) throws IOException {
        this.cluster = cluster;
        this.firstTerm = cluster.leader().stat("term");
        this.writer = new PeriodicWriter(cluster.address(), write);
    }

    /** Counts the error replies and unanswered commands of a load, and returns its result. */
    LoadResult count(LoadResult load) {
        errors += load.errors() + load.unanswered();
        return load;
    }

    /** Stops monitoring, and reports the results for the named phase of a scenario. */
    void report(String phase, Consumer<ScenarioResult> findings) throws IOException {
        PeriodicWriter.Outcome other = writer.stop();
        findings.accept(
                ScenarioResult.of(phase + ": elections", cluster.leader().stat("term") - (double) firstTerm, "")
                        .atMost(0));
        findings.accept(ScenarioResult.of(phase + ": errors", (double) errors + other.errors(), "")
                .atMost(0));
        findings.accept(ScenarioResult.of(phase + ": another client's slowest write", other.slowestMillis(), "ms")
                .atMost(SLOWEST_WRITE_GOAL_MILLIS));
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
