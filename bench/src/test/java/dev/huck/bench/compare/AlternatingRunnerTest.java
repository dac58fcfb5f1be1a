package dev.huck.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;

/** Runs the schedule and the statistics on a simulated host, whose speed drifts by a factor of two within a minute. */
class AlternatingRunnerTest {
    private static final int TRIALS = 400;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<FakeCluster> started = new ArrayList<>();
    private final StringBuilder order = new StringBuilder();
    private double now;
    private final AlternatingRunner turns = new AlternatingRunner(() -> (long) (now * 1e9));

    private final class FakeCluster implements PausableServers {
        private final String name;
        private final DoubleSupplier speed;
        private boolean isRunning = true;
        private boolean hasNewLeader;
        private double secondsUnderLoad;

        FakeCluster(String name, DoubleSupplier speed) {
            assertTrue(started.stream().noneMatch(cluster -> cluster.isRunning));
            this.name = name;
            this.speed = speed;
            started.add(this);
        }

        BenchmarkSubject candidate() {
            return new BenchmarkSubject(this, seconds -> {
                assertEquals(
                        List.of(this),
                        started.stream().filter(cluster -> cluster.isRunning).toList());
                order.append(name);
                now += AlternatingRunner.LEAD_IN_SECONDS + seconds;
                secondsUnderLoad += AlternatingRunner.LEAD_IN_SECONDS + seconds;
                double host = (3 + Math.sin(now / 10)) * Math.exp(random.nextGaussian(0, 0.03));
                return new LoadSlice(seconds, host * speed.getAsDouble(), 1, 1, 1);
            });
        }

        @Override
        public void pause() {
            isRunning = false;
        }

        @Override
        public void resume() {
            isRunning = true;
        }

        @Override
        public void verify() throws IOException {
            if (hasNewLeader) {
                throw new IOException("new leader");
            }
        }
    }

    @Test
    void differenceOfFivePercentIsFound() throws IOException {
        int found = 0;
        for (MedianRatio ratio : trials(() -> 1.05)) {
            assertEquals(1.05, ratio.median(), 0.03);
            found += ratio.low() > 1 ? 1 : 0;
        }
        assertTrue(found >= 0.95 * TRIALS, "found in " + found);
    }

    @Test
    void intervalOfEqualCandidatesIncludesOne() throws IOException {
        long covered =
                trials(() -> 1).stream().filter(ratio -> ratio.includes(1)).count();

        assertTrue(covered >= 0.94 * TRIALS, "covered in " + covered);
    }

    @Test
    void stallInEverySixthSliceLowersTheRatio() throws IOException {
        int[] slices = new int[1];
        MedianRatio ratio = trials(() -> ++slices[0] % 6 == 0 ? 0.4 : 1).get(0);

        assertEquals(0.9, ratio.median(), 0.03);
    }

    @Test
    void eachCycleRunsForthAndBackAndBeginsWithAnotherCandidate() throws IOException {
        turns.measure(
                List.of(
                        start("a").candidate(),
                        start("b").candidate(),
                        start("c").candidate()),
                1.5);

        assertEquals("abccba" + "bcaacb" + "cabbac", order.toString());
    }

    @Test
    void warmUpGivesEachClusterItsOwnTimeInTurns() throws IOException {
        FakeCluster first = start("a");
        FakeCluster second = start("b");

        turns.warmUp(List.of(first.candidate(), second.candidate()), 2.5);

        assertEquals("ababab", order.toString());
        assertEquals(2.5, first.secondsUnderLoad, 0.01);
        assertEquals(2.5, second.secondsUnderLoad, 0.01);
    }

    @Test
    void newLeaderFailsTheMeasurement() throws IOException {
        FakeCluster cluster = start("a");
        cluster.hasNewLeader = true;

        assertThrows(IOException.class, () -> turns.measure(List.of(cluster.candidate()), 1));
    }

    private FakeCluster start(String name) throws IOException {
        return turns.start(() -> new FakeCluster(name, () -> 1));
    }

    /** Compares a cluster of this speed with one of speed 1, again and again. */
    private List<MedianRatio> trials(DoubleSupplier speed) throws IOException {
        List<BenchmarkSubject> both = List.of(
                turns.start(() -> new FakeCluster("a", speed)).candidate(),
                start("b").candidate());
        List<MedianRatio> ratios = new ArrayList<>();
        for (int i = 0; i < TRIALS; i++) {
            List<List<LoadSlice>> slices = turns.measure(both, 18);
            ratios.add(new PairedSlices().add(slices.get(0), slices.get(1)).ratio(LoadSlice::rate));
        }
        return ratios;
    }
}
