package dev.huck.runtime.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Metric.Bucket;
import dev.huck.raft.api.Metric.Sample;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
    private static final long MILLISECOND = 1_000_000;

    @Test
    void bucketLimitsDoubleAndAreInclusive() {
        LatencyHistogram histogram = new LatencyHistogram(MILLISECOND, 3);
        for (long nanos : new long[] {
            -5,
            0,
            1,
            MILLISECOND,
            MILLISECOND + 1,
            2 * MILLISECOND,
            4 * MILLISECOND,
            4 * MILLISECOND + 1,
            Long.MAX_VALUE / 2
        }) {
            histogram.add(nanos);
        }
        assertEquals(
                List.of(
                        new Bucket(0.001, 4),
                        new Bucket(0.002, 6),
                        new Bucket(0.004, 7),
                        new Bucket(Double.POSITIVE_INFINITY, 9)),
                histogram.sample(Map.of()).buckets());
    }

    @Test
    void everyDurationIsCountedInTheFirstBucketWhoseLimitCoversIt() {
        Random random = new Random(5);
        for (long first : new long[] {1, 62_500, MILLISECOND, 1 << 20}) {
            for (int i = 0; i < 10_000; i++) {
                long nanos = random.nextLong() >>> (2 + random.nextInt(60));
                LatencyHistogram histogram = new LatencyHistogram(first, 14);
                histogram.add(nanos);
                Sample sample = histogram.sample(Map.of("a", "b"));
                for (Bucket bucket : sample.buckets()) {
                    assertEquals(nanos / 1e9 <= bucket.limit() ? 1 : 0, bucket.count(), nanos + " in " + bucket);
                }
                assertEquals(nanos / 1e9, sample.value());
            }
        }
    }
}
