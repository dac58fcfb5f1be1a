package dev.huck.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.peers.LibraryComparisonReport.Load;
import dev.huck.bench.report.ReportSection.Target;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LibraryComparisonReportTest {
    private final LibraryComparisonReport report =
            new LibraryComparisonReport(LibrarySetup.of(BenchmarkedRaftLibrary.HUCK_SEGMENT));

    @Test
    void inMemoryLibraryGetsNoRatio() {
        measured(Load.warm(64), LibrarySetup.of(BenchmarkedRaftLibrary.MICRORAFT_MEMORY), 100, 900);

        assertTrue(report.markdown().contains("| 900 | 1 | 2 | 3.0 | not comparable |  |"), report.markdown());
    }

    @Test
    void reportListsFailedRounds() {
        report.addFailure("round 2, ratis: no leader");

        assertTrue(report.markdown().contains("Failed: round 2, ratis: no leader"), report.markdown());
    }

    @Test
    void earlyRateIsComparedOnlyWithEarlyRates() {
        measured(Load.warm(64), LibrarySetup.of(BenchmarkedRaftLibrary.AERON), 400, 100);
        measured(new Load(64, true), LibrarySetup.of(BenchmarkedRaftLibrary.AERON), 60, 20);

        String table = report.markdown();
        assertTrue(table.contains("| 64 in flight | aeron | 100 | 1 | 2 | 3.0 | 4.00 |"), table);
        assertTrue(table.contains("after 20 s | aeron | 20 | 1 | 2 | 3.0 | 3.00 |"), table);
    }

    @Test
    void targetIsJudgedAgainstThePeersFastestSetup() {
        Map.of("sleep", 50, "yield", 200)
                .forEach((idle, rate) -> measured(
                        Load.warm(1), new LibrarySetup(BenchmarkedRaftLibrary.AERON, Map.of("idle", idle)), 100, rate));

        assertEquals(
                List.of(new Target("1 in flight, against aeron", new MedianRatio(0.5, 0, 0), 1.2, false)),
                LibrarySections.targets(report));
    }

    private void measured(Load load, LibrarySetup other, double ourRate, double theirRate) {
        List<LoadSlice> ours = List.of(new LoadSlice(1, ourRate, 3, 1, 2));
        report.addSubject(load, ours);
        report.add(load, other, ours, List.of(new LoadSlice(1, theirRate, 3, 1, 2)));
    }
}
