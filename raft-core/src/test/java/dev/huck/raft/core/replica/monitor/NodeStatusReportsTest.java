package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.metrics.NodeMetrics;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeStatusReportsTest {
    private final NodeMetrics metrics = new NodeMetrics();

    private static Raft start(DataLossCause loss, boolean isRepairing) {
        RaftStateLoader initial = new RaftStateLoader(
                1,
                new HardState(1, 0),
                LogPosition.START,
                Configuration.EMPTY,
                0,
                LogPosition.START,
                ConsensusLimits.DEFAULT);
        initial.markRecovering(loss);
        if (isRepairing) {
            initial.setSalvagedTail(new SalvagedTail(LogPosition.START, new LogPosition(5, 1)));
        }
        return initial.start(ConsensusLimits.DEFAULT, new SplittableRandom(1), 0);
    }

    @ParameterizedTest
    @CsvSource({"NONE, false, 0, no", "POWER, false, 1, power", "NONE, true, 1, entries"})
    void nodeIsReportedAsRecoveringAfterALossAndWhileItRepairsItsLog(
            DataLossCause loss, boolean isRepairing, long figure, String statistic) {
        Raft raft = start(loss, isRepairing);
        assertEquals(figure, NodeStatusReports.memberMetrics(raft, 0, metrics).get("recovering"));
        assertEquals(
                statistic,
                NodeStatusReports.raftEngineStats(RaftStatusView.of(raft), -1, 0)
                        .get("recovering"));
    }

    @Test
    void statisticsNameTheIndexAtWhichTheNodeDiverged() {
        RaftStatusView view = RaftStatusView.of(start(DataLossCause.NONE, false));
        assertEquals("no", NodeStatusReports.raftEngineStats(view, -1, 0).get("diverged"));
        assertEquals("17", NodeStatusReports.raftEngineStats(view, -1, 17).get("diverged"));
    }

    @Test
    void reportToOtherMembersOmitsGaugesThatAreZero() {
        metrics.addGauge("blocked", () -> 0);
        metrics.addGauge("connections", () -> 3);
        Map<String, Long> report = NodeStatusReports.memberMetrics(start(DataLossCause.NONE, false), 0, metrics);
        assertNull(report.get("blocked"));
        assertEquals(3, report.get("connections"));
    }
}
