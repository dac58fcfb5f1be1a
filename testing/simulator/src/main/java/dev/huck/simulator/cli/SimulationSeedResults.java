package dev.huck.simulator.cli;

import dev.huck.raft.testkit.sim.SimulationResult;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.runtime.coverage.CoverageMark;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The results of the simulation runs of consecutive seeds, in the order of seeds. */
final class SimulationSeedResults {
    private final long from;
    private final AtomicReferenceArray<SimulationResult> bySeed;

    SimulationSeedResults(long from, int count) {
        this.from = from;
        this.bySeed = new AtomicReferenceArray<>(count);
    }

    long from() {
        return from;
    }

    int count() {
        return bySeed.length();
    }

    void put(long seed, SimulationResult outcome) {
        bySeed.set((int) (seed - from), outcome);
    }

    /** Returns the results of a subrange of the seeds. */
    SimulationSeedResults part(long first, int count) {
        SimulationSeedResults part = new SimulationSeedResults(first, count);
        for (long seed = first; seed < first + count; seed++) {
            part.put(seed, get(seed));
        }
        return part;
    }

    /** Returns the seeds whose runs violated a guarantee. */
    List<String> failed() {
        return LongStream.range(from, from + count())
                .filter(seed -> get(seed).violation() != null)
                .mapToObj(Long::toString)
                .toList();
    }

    /** Returns the seeds whose runs reached all of some marks. */
    LongStream reaching(Set<CoverageMark> marks) {
        return LongStream.range(from, from + count())
                .filter(seed -> get(seed).marks().containsAll(marks));
    }

    SimulationResult get(long seed) {
        return Objects.requireNonNull(bySeed.get((int) (seed - from)));
    }

    long violations() {
        return all().filter(outcome -> outcome.violation() != null).count();
    }

    long events() {
        return all().mapToLong(SimulationResult::events).sum();
    }

    /** Returns the sums of the runs' counts, by their names. */
    Map<String, Long> counts() {
        Map<String, Long> sums = new TreeMap<>();
        all().forEach(outcome -> outcome.counts().forEach((name, count) -> sums.merge(name, count, Long::sum)));
        return sums;
    }

    /** A hash over the runs' hashes, in the order of seeds. */
    long hash() {
        long hash = 0;
        for (int i = 0; i < count(); i++) {
            hash = SimRandom.mix(hash * 31 + get(from + i).hash());
        }
        return hash;
    }

    void describe(PrintStream out, double seconds, int threads) {
        long cores = Math.min(threads, Runtime.getRuntime().availableProcessors());
        out.println(String.format(
                Locale.ROOT,
                "%-26s %.0f per second, %.0f per core",
                "events",
                events() / seconds,
                events() / seconds / cores));
        line(out, "events", SimulationResult::events);
        line(out, "virtual seconds", outcome -> outcome.virtualNanos() / 1_000_000_000L);
        line(out, "terms with a leader", SimulationResult::leaders);
        line(out, "client operations", SimulationResult::operations);
        line(out, "crashes that lost writes", SimulationResult::losses);
    }

    private void line(PrintStream out, String name, ToLongFunction<SimulationResult> figure) {
        long[] sorted = all().mapToLong(figure).sorted().toArray();
        out.println(String.format(
                Locale.ROOT,
                "%-26s median %8d   min %8d   max %8d",
                name,
                sorted[sorted.length / 2],
                sorted[0],
                sorted[sorted.length - 1]));
    }

    private Stream<SimulationResult> all() {
        return LongStream.range(from, from + count()).mapToObj(this::get);
    }

    @Override
    public String toString() {
        return Arrays.toString(all().toArray());
    }
}
