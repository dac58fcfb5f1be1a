package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DataLossErrorsTest {
    @Test
    void gapBetweenSnapshotAndLogIsExplainedToTheOperator() {
        LogPosition base = new LogPosition(7, 1);
        Raft raft = new RaftStateLoader(
                        1, new HardState(1, 0), base, Configuration.EMPTY, 0, base, ConsensusLimits.DEFAULT)
                .start(ConsensusLimits.DEFAULT, new Random(1), 0);
        Throwable failure = assertThrows(
                Raft.SnapshotLost.class, () -> raft.step(0, new RaftEvent.StateMachineRebuilt(5, base.index())));
        String message = String.valueOf(
                assertInstanceOf(HuckException.StorageFailed.class, DataLossErrors.explain(failure, null))
                        .getMessage());
        assertTrue(message.contains("up to 5") && message.contains("after 7"), message);
    }

    @Test
    void otherFailuresAreReturnedUnchanged() {
        Throwable failure = new AssertionError("two leaders");
        assertSame(failure, DataLossErrors.explain(failure, null));
    }

    @Test
    void failureWithOtherCausesDoesNotMeanThatTheNodeIsAheadOfItsLeader() {
        assertFalse(DataLossErrors.isLearnerAheadOfLeader(new IllegalStateException(new IOException("no disk"))));
    }
}
