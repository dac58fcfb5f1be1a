package dev.huck.bench.scenarios;

import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import java.io.IOException;
import java.util.function.Consumer;

/** A benchmark of a cluster in one situation, such as a paused follower. */
interface BenchmarkScenario {
    /** Returns the name by which {@code --only} selects this scenario. */
    String name();

    /**
     * Runs the scenario.
     *
     * @param context starts servers and scales durations; the scenario must close every server that it starts
     * @param findings receives each result as soon as it is available, so that a later failure loses no result
     * @throws ScenarioSkippedException if this host lacks the resources or programs that the scenario needs
     */
    void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException;
}
