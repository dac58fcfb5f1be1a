package dev.huck.bench.scenarios;

import dev.huck.bench.scenarios.stage.Skipped;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/** A benchmark of a cluster in one situation, such as a paused follower. */
interface Scenario {
    /** Returns the name by which {@code --only} selects this scenario. */
    String name();

    /**
     * Runs the scenario.
     *
     * @param stage starts servers and scales durations; the scenario must close every server that it starts
     * @param findings receives each result as soon as it is available, so that a later failure loses no result
     * @throws Skipped if this host lacks the resources or programs that the scenario needs
     */
    void play(Stage stage, Consumer<Finding> findings) throws IOException;
}
