package dev.huck.bench.peers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LibraryComparisonReportTest {
    private final LibraryComparisonReport report = new LibraryComparisonReport(Map.of("processors", "2"));

    @Test
    void inMemoryLibraryGetsNoThroughputRatio() {
        measured(report, 1, BenchmarkedRaftLibrary.HUCK_LMDB, 100);
        measured(report, 1, BenchmarkedRaftLibrary.MICRORAFT_MEMORY, 900);
        assertFalse(report.markdown().contains("as fast"), report.markdown());
    }

    @Test
    void reportListsFailedRounds() {
        report.addFailure("round 2, ratis: no leader");
        assertTrue(report.markdown().contains("Failed: round 2, ratis: no leader"), report.markdown());
    }

    @Test
    void ratiosCompareMeasurementsOfTheSameRound() {
        measured(report, 1, BenchmarkedRaftLibrary.HUCK_LMDB, 100);
        measured(report, 1, BenchmarkedRaftLibrary.RATIS, 50);
        measured(report, 2, BenchmarkedRaftLibrary.HUCK_LMDB, 900);
        measured(report, 2, BenchmarkedRaftLibrary.RATIS, 300);
        measured(report, 3, BenchmarkedRaftLibrary.RATIS, 1); // Huck has no measurement in this round.
        assertTrue(report.markdown().contains("| 2.50 × as fast |"), report.markdown());
    }

    private static void measured(
            LibraryComparisonReport report, int round, BenchmarkedRaftLibrary library, double perSecond) {
        report.add(round, 64, library, new ClusterMeasurement(perSecond, 1, 2, 3));
    }
}
