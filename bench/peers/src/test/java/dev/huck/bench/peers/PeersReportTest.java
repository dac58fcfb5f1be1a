package dev.huck.bench.peers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PeersReportTest {
    private final PeersReport report = new PeersReport(Map.of("processors", "2"));

    @Test
    void whoWritesNothingToDiskIsComparedWithNobody() {
        measured(report, 1, Library.HUCK_LMDB, 100);
        measured(report, 1, Library.MICRORAFT_MEMORY, 900);
        assertFalse(report.markdown().contains("as fast"), report.markdown());
    }

    @Test
    void whatFailedIsListed() {
        report.failed("round 2, ratis: no leader");
        assertTrue(report.markdown().contains("Failed: round 2, ratis: no leader"), report.markdown());
    }

    @Test
    void ratiosAreTakenWithinRounds() {
        measured(report, 1, Library.HUCK_LMDB, 100);
        measured(report, 1, Library.RATIS, 50);
        measured(report, 2, Library.HUCK_LMDB, 900);
        measured(report, 2, Library.RATIS, 300);
        measured(report, 3, Library.RATIS, 1); // Huck has no measurement in this round.
        assertTrue(report.markdown().contains("| 2.50 × as fast |"), report.markdown());
    }

    private static void measured(PeersReport report, int round, Library library, double perSecond) {
        report.add(round, 64, library, new Measured(perSecond, 1, 2, 3));
    }
}
