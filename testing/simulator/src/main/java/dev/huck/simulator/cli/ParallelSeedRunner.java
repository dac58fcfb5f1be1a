package dev.huck.simulator.cli;

import dev.huck.raft.testkit.sim.Simulation;
import dev.huck.raft.testkit.sim.SimulationResult;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** Runs many seeds in parallel. Each simulation runs on one thread. */
final class ParallelSeedRunner {
    private final LongFunction<SimulationRunSpec> specs;
    private final int threads;
    private final BooleanSupplier isOver;
    private final ProgressListener progress;
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger violations = new AtomicInteger();

    /** Is notified after each seed of its outcome, and of how many seeds have run and how many have failed. */
    interface ProgressListener {
        void at(SimulationResult outcome, int done, int violations);
    }

    /**
     * @param isOver returns true once no more seeds are to be started
     */
    ParallelSeedRunner(
            LongFunction<SimulationRunSpec> specs, int threads, BooleanSupplier isOver, ProgressListener progress) {
        this.specs = specs;
        this.threads = threads;
        this.isOver = isOver;
        this.progress = progress;
    }

    /**
     * Runs seeds and waits until all that were started have finished.
     *
     * @return how many consecutive seeds were run, starting with the first
     */
    int run(SimulationSeedResults outcomes, long from, int count) {
        AtomicInteger next = new AtomicInteger();
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < Math.max(1, threads); i++) {
            Thread worker = new Thread(
                    () -> {
                        while (!isOver.getAsBoolean()) {
                            int at = next.getAndIncrement();
                            if (at >= count) {
                                return;
                            }
                            SimulationResult outcome = run(specs.apply(from + at));
                            outcomes.put(from + at, outcome);
                            if (outcome.violation() != null) {
                                violations.incrementAndGet();
                            }
                            progress.at(outcome, done.incrementAndGet(), violations.get());
                        }
                    },
                    "seeds-" + i);
            worker.start();
            workers.add(worker);
        }
        for (Thread worker : workers) {
            join(worker);
        }
        return Math.min(next.get(), count);
    }

    /** Runs one seed. An exception in the simulator itself is reported as a violation of that seed. */
    private static SimulationResult run(SimulationRunSpec spec) {
        try {
            return new Simulation(spec, null).run();
        } catch (Throwable e) {
            return new SimulationResult("the simulator failed: " + e, 0, 0, 0, 0, 0, 0, Map.of(), Set.of());
        }
    }

    private static void join(Thread worker) {
        boolean interrupted = false;
        while (worker.isAlive()) {
            try {
                worker.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
