package dev.huck.example.timeseries;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SeriesTest {
    private static final long HOUR = 3_600 * Series.SECOND;

    /** A read context with a fixed replicated time. */
    private record FixedTimeContext(long nanos, long leadNanos) implements ReadContext {
        FixedTimeContext(long nanos) {
            this(nanos, 0);
        }

        @Override
        public long index() {
            return 1;
        }

        @Override
        public long appliedNanos() {
            return nanos();
        }

        @Override
        public long clock() {
            return nanos();
        }

        @Override
        public boolean isPast(long nanos) {
            return nanos <= nanos();
        }

        @Override
        public void propose(Duration delay, Supplier<Command> write) {}
    }

    private static Map<Long, Double> between(Series series, long from, long to, long now) {
        Map<Long, Double> points = new TreeMap<>();
        for (PointBlock part : series.between(from, to, new FixedTimeContext(now))) {
            for (int i = 0; i < part.size(); i++) {
                points.put(part.times()[i], part.values()[i]);
            }
        }
        return points;
    }

    private static byte[] bytes(Series series) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        series.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    @Test
    void pointsExpireByTheTimeOfDayWhileReplicatedTimeIsAhead() {
        Series series = new Series();
        series.retain(HOUR, new FixedTimeContext(0));
        series.write(HOUR, 1);
        assertEquals(0, series.removeExpired(new FixedTimeContext(6 * HOUR, 5 * HOUR), 10));
        assertEquals(1, series.removeExpired(new FixedTimeContext(8 * HOUR, 5 * HOUR), 10));
    }

    /** Most points arrive in order, some late, and some twice. */
    @Test
    @Tag("ci")
    void seriesMatchesSortedMapModel() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            TreeMap<Long, Double> points = new TreeMap<>();
            Series series = new Series();
            series.retain(HOUR, new FixedTimeContext(0));
            long now = HOUR;
            for (int i = 0; i < 5_000; i++) {
                now += random.nextLong(2 * Series.SECOND);
                long time = random.nextInt(4) == 0 ? now - random.nextLong(HOUR) : now;
                series.write(time, i);
                points.put(time, (double) i);
                if (random.nextInt(50) == 0) {
                    long second = now / Series.SECOND * Series.SECOND; // all points of one second expire together
                    Map<Long, Double> expired = points.headMap(second - HOUR);
                    int limit = random.nextInt(100);
                    int removed = Math.min(limit, expired.size());
                    assertEquals(removed, series.removeExpired(new FixedTimeContext(now), limit), "seed " + seed);
                    expired.keySet().removeAll(List.copyOf(expired.keySet()).subList(0, removed));
                    long from = now - random.nextLong(2 * HOUR);
                    long to = from + random.nextLong(HOUR);
                    Map<Long, Double> shown = new TreeMap<>(points.subMap(from, true, to, true));
                    shown.keySet().removeAll(expired.keySet());
                    assertEquals(shown, between(series, from, to, now), "seed " + seed);
                }
            }
        }
    }

    @Test
    void copyDoesNotSeeLaterWrites() throws IOException {
        Random random = new Random(1);
        Series series = new Series();
        for (int i = 0; i < 1_000; i++) {
            series.write(random.nextInt(2_000), i);
        }
        Series copy = series.copy();
        byte[] before = bytes(copy);
        for (int i = 0; i < 1_000; i++) {
            series.write(random.nextInt(2_000), -i);
        }
        assertArrayEquals(before, bytes(copy));
    }
}
