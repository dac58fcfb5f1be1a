package dev.huck.bench.compare;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The median of measured ratios, with its 95 % confidence interval.
 *
 * @param low the interval's lower end; 0 if there were too few measurements for an interval
 * @param high the interval's upper end; 0 if there were too few measurements for an interval
 */
public record MedianRatio(double median, double low, double high) {
    /** The ratio of a baseline to itself. */
    public static final MedianRatio ONE = new MedianRatio(1, 0, 0);

    /** The probability with which the true ratio lies beyond one end of the interval. */
    private static final double TAIL = 0.025;

    /** Student's t for that probability, from one degree of freedom on. The last one is safe for any more. */
    private static final double[] STUDENT_T = {12.71, 4.30, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26};

    /**
     * Estimates a ratio from the independent samples of each round. The interval contains that of the sign test, which
     * assumes no distribution and needs six samples. With several rounds it also contains Student's interval for the
     * logarithms of the rounds' medians, because the samples of one round do not show how two starts of a JVM differ.
     */
    public static MedianRatio estimate(List<double[]> rounds) {
        double[] samples =
                rounds.stream().flatMapToDouble(Arrays::stream).sorted().toArray();
        double median = median(samples);
        int rank = signTestRank(samples.length);
        if (rank == 0 && rounds.size() == 1) {
            return new MedianRatio(median, 0, 0);
        }
        double low = rank == 0 ? median : samples[rank - 1];
        double high = rank == 0 ? median : samples[samples.length - rank];
        if (rounds.size() > 1) {
            double[] logs = rounds.stream()
                    .mapToDouble(round -> Math.log(median(round)))
                    .toArray();
            double mean = Arrays.stream(logs).sum() / logs.length;
            double variance =
                    Arrays.stream(logs).map(log -> Math.pow(log - mean, 2)).sum() / (logs.length - 1);
            double t = STUDENT_T[Math.min(logs.length - 1, STUDENT_T.length) - 1];
            double margin = t * Math.sqrt(variance / logs.length);
            low = Math.min(low, Math.exp(mean - margin));
            high = Math.max(high, Math.exp(mean + margin));
        }
        return new MedianRatio(median, low, high);
    }

    /** Returns the highest rank, counted from 1, whose sample is rarely enough above the true median; 0 if none is. */
    private static int signTestRank(int samples) {
        int rank = 0;
        double exactly = Math.pow(0.5, samples);
        for (double atMost = exactly; atMost <= TAIL && rank < samples / 2; atMost += exactly) {
            exactly = exactly * (samples - rank) / (rank + 1);
            rank++;
        }
        return rank;
    }

    /** Returns the median of at least one value. */
    public static double median(double[] values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Whether there were enough measurements for an interval. */
    public boolean hasInterval() {
        return high > 0;
    }

    /** Whether the interval includes a value. */
    public boolean includes(double value) {
        return hasInterval() && low <= value && value <= high;
    }

    /** Returns the ratio of the baseline to the subject. */
    public MedianRatio inverse() {
        return hasInterval() ? new MedianRatio(1 / median, 1 / high, 1 / low) : new MedianRatio(1 / median, 0, 0);
    }

    /** Says whether the median is between two goals, and whether the interval leaves that in doubt. */
    public String verdict(double minGoal, double maxGoal) {
        return (minGoal <= median && median <= maxGoal ? "reached" : "missed")
                + (includes(minGoal) || includes(maxGoal) ? ", but the interval includes the goal" : "");
    }

    @Override
    public String toString() {
        if (!hasInterval()) {
            return format(median);
        }
        return format(median) + " (" + format(low) + " to " + format(high)
                + (includes(1) ? ": no difference seen)" : ")");
    }

    private static String format(double ratio) {
        return String.format(Locale.ROOT, ratio < 0.1 ? "%.3f" : ratio < 10 ? "%.2f" : "%.1f", ratio);
    }
}
