package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Metric;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsHistoryTest {
    @Test
    void historyKeepsOnlyTheLastHour() {
        MetricsHistory history = new MetricsHistory();
        for (long second = 0; second <= 36_000; second += MetricsHistory.INTERVAL_SECONDS) {
            Metric heap = Metric.gauge("huck_heap_used_bytes", "The heap.", (double) second);
            history.add(Duration.ofSeconds(second).toNanos(), List.of(heap));
        }
        List<MetricsHistory.Point> points = history.points();
        assertEquals(36_000 - 3_600, points.get(0).heapBytes());
        assertEquals(36_000, points.get(points.size() - 1).heapBytes());
    }
}
