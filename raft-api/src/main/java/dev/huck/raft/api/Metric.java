package dev.huck.raft.api;

import java.util.List;
import java.util.Map;

/**
 * One of a node's metrics, with the values that it had when {@link Node#measurements} was called. Names and units
 * follow Prometheus's conventions, so that any monitoring system can show them.
 *
 * @param name such as {@code huck_log_sync_duration_seconds}; a counter's name ends in {@code _total}
 * @param type counter, gauge or histogram
 * @param help a one-line, human-readable description
 * @param samples one sample for each combination of labels; empty while the metric has no value
 */
public record Metric(String name, Type type, String help, List<Sample> samples) {
    /** Makes an immutable copy of the list. */
    public Metric {
        samples = List.copyOf(samples);
    }

    /**
     * Creates a gauge that has one value and no labels.
     *
     * @param name the metric's name
     * @param help a sentence that says what the value means
     * @param value the current value
     * @return the metric
     */
    public static Metric gauge(String name, String help, double value) {
        return new Metric(name, Type.GAUGE, help, List.of(new Sample(Map.of(), value, List.of())));
    }

    /** The type of a metric. No more types will be added. */
    public enum Type {
        /** A value that starts at 0 when the node starts and only increases; monitor its rate. */
        COUNTER,
        /** A value that can increase and decrease. */
        GAUGE,
        /** A distribution of durations, counted in buckets. */
        HISTOGRAM
    }

    /**
     * The value of a metric for one combination of labels.
     *
     * @param labels such as the label {@code to} with a member's address as its value; often empty
     * @param value the value of a counter or gauge; for a histogram, the sum of all observations
     * @param buckets the buckets of a histogram, else empty. Buckets are cumulative, so the last bucket counts all
     *     observations
     */
    public record Sample(Map<String, String> labels, double value, List<Bucket> buckets) {
        /** Makes immutable copies of both collections. */
        public Sample {
            labels = Map.copyOf(labels);
            buckets = List.copyOf(buckets);
        }

        /**
         * The number of observations in a histogram.
         *
         * @return the count of the last bucket; 0 for counters and gauges
         */
        public long count() {
            return buckets.isEmpty() ? 0 : buckets.get(buckets.size() - 1).count();
        }
    }

    /**
     * A histogram bucket, which counts the observations up to a limit.
     *
     * @param limit the inclusive upper bound; infinite for the last bucket
     * @param count the number of observations up to the limit
     */
    public record Bucket(double limit, long count) {}
}
