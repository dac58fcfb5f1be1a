package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.consensus.InitialState.Decision;
import dev.huck.raft.core.entry.Entries;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests what a starting node does with each combination of log and snapshot that a crash can leave. */
class InitialStateTest {
    private static final LogPosition START = LogPosition.START;

    private static LogPosition at(long index, long term) {
        return new LogPosition(index, term);
    }

    @Test
    void noSnapshotAndAWholeLogAreUsed() {
        assertEquals(Decision.USE, InitialState.decide(START, at(9, 3), 0, START));
    }

    @Test
    void anEmptyNodeIsUsed() {
        assertEquals(Decision.USE, InitialState.decide(START, START, 0, START));
    }

    @Test
    void aSnapshotInsideTheLogIsUsed() {
        assertEquals(Decision.USE, InitialState.decide(at(3, 1), at(9, 3), 2, at(5, 2)));
    }

    @Test
    void aSnapshotAtTheBaseIsUsed() {
        assertEquals(Decision.USE, InitialState.decide(at(5, 2), at(9, 3), 2, at(5, 2)));
    }

    @Test
    void aLogThatEndsBeforeTheSnapshotIsReset() {
        assertEquals(Decision.RESET_LOG, InitialState.decide(START, at(4, 1), 0, at(5, 2)));
    }

    @Test
    void aLogThatContradictsTheSnapshotIsReset() {
        assertEquals(Decision.RESET_LOG, InitialState.decide(START, at(9, 1), 1, at(5, 2)));
    }

    @Test
    void aLogThatBeginsBehindTheSnapshotDoesNotMeetIt() {
        assertEquals(Decision.GAP, InitialState.decide(at(7, 2), at(9, 3), 0, at(5, 2)));
        assertEquals(Decision.GAP, InitialState.decide(at(7, 2), at(9, 3), 0, START));
    }

    @Test
    void aLogOfALaterTermThanTheNodesIsABrokenInvariant() {
        InitialState initial =
                new InitialState(1, new HardState(2, 0), START, Configuration.EMPTY, 0, START, Limits.DEFAULT);
        initial.load(new LogEntry(1, 3, Entries.noop(0)));
        assertThrows(AssertionError.class, () -> initial.start(Limits.DEFAULT, new SplittableRandom(1), 0));
    }
}
