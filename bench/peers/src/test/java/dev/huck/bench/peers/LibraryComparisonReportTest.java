package dev.huck.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.peers.LibraryComparisonReport.Load;
import dev.huck.bench.report.ReportSection.Target;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LibraryComparisonReportTest {
    private final LibraryComparisonReport report = new LibraryComparisonReport();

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

    @Test
    void earlyRateIsComparedOnlyWithEarlyRates() {
        measured(report, 1, BenchmarkedRaftLibrary.HUCK_SEGMENT, 400);
        measured(report, 1, BenchmarkedRaftLibrary.AERON, 100);
        Load early = new Load(64, true);
        report.add(1, early, LibrarySetup.of(BenchmarkedRaftLibrary.HUCK_SEGMENT), new ClusterMeasurement(60, 1, 2, 3));
        report.add(1, early, LibrarySetup.of(BenchmarkedRaftLibrary.AERON), new ClusterMeasurement(20, 1, 2, 3));
        String table = report.markdown();
        assertTrue(table.contains("| 64 in flight | aeron | 1 | 100 | 1 | 2 | 3.0 | 4.00 × as fast |"), table);
        assertTrue(table.contains("after 20 s | aeron | 1 | 20 | 1 | 2 | 3.0 | 3.00 × as fast |"), table);
    }

    @Test
    void targetIsJudgedAgainstThePeersFastestSetup() {
        Load load = Load.warm(1);
        report.add(1, load, LibrarySetup.of(BenchmarkedRaftLibrary.HUCK_SEGMENT), new ClusterMeasurement(100, 1, 2, 3));
        Map.of("sleep", 50, "yield", 200)
                .forEach((idle, rate) -> report.add(
                        1,
                        load,
                        new LibrarySetup(BenchmarkedRaftLibrary.AERON, Map.of("idle", idle)),
                        new ClusterMeasurement(rate, 1, 2, 3)));
        assertEquals(
                List.of(new Target("huck segment, 1 in flight, against aeron", 0.5, 1)),
                LibrarySections.targets(report));
    }

    private static void measured(
            LibraryComparisonReport report, int round, BenchmarkedRaftLibrary library, double perSecond) {
        report.add(round, Load.warm(64), LibrarySetup.of(library), new ClusterMeasurement(perSecond, 1, 2, 3));
    }
}
