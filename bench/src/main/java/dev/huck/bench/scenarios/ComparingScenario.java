package dev.huck.bench.scenarios;

import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import java.io.IOException;
import java.util.function.Consumer;

/** A scenario in which servers take turns. Each round of the plan starts new servers. */
interface ComparingScenario extends BenchmarkScenario {
    /** Starts servers through the alternation, compares them, and closes them. */
    void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException;

    @Override
    default void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        ScenarioComparisons results = new ScenarioComparisons(context.plan());
        try {
            for (int round = 0; round < context.plan().rounds(); round++) {
                runRound(context, new AlternatingRunner(), results);
            }
        } finally {
            results.report(findings);
        }
    }
}
