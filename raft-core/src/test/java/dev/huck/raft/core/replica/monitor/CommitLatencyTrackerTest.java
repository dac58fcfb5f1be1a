package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.metrics.LatencyHistogram;
import dev.huck.runtime.metrics.NodeMetrics;
import org.junit.jupiter.api.Test;

class CommitLatencyTrackerTest {
    @Test
    void batchesBeyondTheLimitAreNotMeasuredAndDisplaceNoEarlierBatch() {
        LatencyHistogram commits = new NodeMetrics().commits();
        CommitLatencyTracker tracker = new CommitLatencyTracker(commits);
        for (long index = 1; index <= 300; index++) {
            tracker.onIterationEnd(true, index, 0, index <= 256 ? 0 : 500);
        }
        tracker.onIterationEnd(true, 300, 300, 1_000);
        assertEquals(256, commits.count());
        assertEquals(256 * 1_000, commits.nanos());
    }
}
