package dev.huck.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the host to one server or cluster at a time, in short slices, so that a change in the host's speed affects all of
 * them alike. The others are paused, and stay so until they have a turn or their owner kills them.
 *
 * <p>A cluster is paused as soon as its load ends. The work that it owes then, such as a follower's backlog or a
 * compilation, is done under the load of its next slice, as it would be without pauses.
 */
public final class AlternatingRunner {
    /** The measured time of a slice. */
    public static final double SLICE_SECONDS = 0.25;

    /** The load before each slice, in which the processor's caches and the queues fill, and overdue timers run. */
    public static final double LEAD_IN_SECONDS = 0.05;

    /** How long a cluster must bear a pause without an election or a lost connection. */
    public static final int MAX_PAUSE_SECONDS = 1_200;

    /** The method in sentences, for a report. */
    public static final String METHOD = "The clusters take turns of " + SLICE_SECONDS + " s, and are paused in between."
            + " A ratio is the median of the ratios at the same time, with its 95 % confidence interval. Each round starts"
            + " new processes; the interval of a single round does not cover the difference between two starts.";

    private static final double WARM_UP_SLICE_SECONDS = 1;

    private final LongSupplier nanoTime;
    private @Nullable PausableServers running;

    /** Starts servers. */
    @FunctionalInterface
    public interface Starter<T extends PausableServers> {
        T start() throws IOException;
    }

    /** Creates an alternation without servers. */
    public AlternatingRunner() {
        this(System::nanoTime);
    }

    AlternatingRunner(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Starts servers, which have the turn from then on. The caller must kill them in the end. */
    public <T extends PausableServers> T start(Starter<T> starter) throws IOException {
        pauseRunning();
        T started = starter.start();
        running = started;
        return started;
    }

    /** Lets only these servers run. */
    @SuppressWarnings("ReferenceEquality")
    public void switchTo(PausableServers servers) throws IOException {
        if (running != servers) {
            pauseRunning();
            running = servers;
            servers.resume();
        }
    }

    private void pauseRunning() throws IOException {
        if (running != null) {
            running.pause();
            running = null;
        }
    }

    /** Runs the loads in turn, until each has run for this long. */
    public void warmUp(List<BenchmarkSubject> candidates, double seconds) throws IOException {
        double[] spent = new double[candidates.size()];
        for (boolean hasRun = true; hasRun; ) {
            hasRun = false;
            for (int i = 0; i < spent.length; i++) {
                double left = seconds - spent[i] - LEAD_IN_SECONDS;
                if (left > LEAD_IN_SECONDS) {
                    switchTo(candidates.get(i).servers());
                    long begin = nanoTime.getAsLong();
                    candidates.get(i).load().run(Math.min(left, WARM_UP_SLICE_SECONDS));
                    spent[i] += (nanoTime.getAsLong() - begin) / 1e9;
                    hasRun = true;
                }
            }
        }
    }

    /**
     * Measures each load for this long, and verifies the servers. A cycle runs the loads in one order and then in the
     * reverse order, which cancels a steady drift. Each cycle begins with another load.
     *
     * @return for each candidate, its two slices of each cycle, joined
     */
    public List<List<LoadSlice>> measure(List<BenchmarkSubject> candidates, double seconds) throws IOException {
        List<List<LoadSlice>> results = new ArrayList<>();
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < candidates.size(); i++) {
            results.add(new ArrayList<>());
            order.add(i);
        }
        long cycles = Math.max(1, Math.round(seconds / (2 * SLICE_SECONDS)));
        for (int cycle = 0; cycle < cycles; cycle++) {
            List<LoadSlice> first = new ArrayList<>();
            for (int next : order) {
                first.add(runSlice(candidates.get(next)));
            }
            for (int i = order.size() - 1; i >= 0; i--) {
                int next = order.get(i);
                results.get(next).add(LoadSlice.join(List.of(first.get(i), runSlice(candidates.get(next)))));
            }
            Collections.rotate(order, -1);
        }
        for (BenchmarkSubject candidate : candidates) {
            switchTo(candidate.servers());
            candidate.servers().verify();
        }
        return results;
    }

    private LoadSlice runSlice(BenchmarkSubject candidate) throws IOException {
        switchTo(candidate.servers());
        return candidate.load().run(SLICE_SECONDS);
    }
}
