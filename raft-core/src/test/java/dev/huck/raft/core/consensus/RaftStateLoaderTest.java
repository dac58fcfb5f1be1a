package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftStateLoader.LogStartupAction;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests what a starting node does with each combination of log and snapshot that a crash can leave. */
class RaftStateLoaderTest {
    private static final LogPosition START = LogPosition.START;

    private static LogPosition at(long index, long term) {
        return new LogPosition(index, term);
    }

    @Test
    void completeLogWithoutASnapshotIsUsed() {
        assertEquals(LogStartupAction.USE, RaftStateLoader.decide(START, at(9, 3), 0, START));
    }

    @Test
    void emptyLogWithoutASnapshotIsUsed() {
        assertEquals(LogStartupAction.USE, RaftStateLoader.decide(START, START, 0, START));
    }

    @Test
    void logThatContainsTheSnapshotsPositionIsUsed() {
        assertEquals(LogStartupAction.USE, RaftStateLoader.decide(at(3, 1), at(9, 3), 2, at(5, 2)));
    }

    @Test
    void logThatBeginsRightAfterTheSnapshotIsUsed() {
        assertEquals(LogStartupAction.USE, RaftStateLoader.decide(at(5, 2), at(9, 3), 2, at(5, 2)));
    }

    @Test
    void aLogThatEndsBeforeTheSnapshotIsReset() {
        assertEquals(LogStartupAction.RESET_LOG, RaftStateLoader.decide(START, at(4, 1), 0, at(5, 2)));
    }

    @Test
    void aLogThatContradictsTheSnapshotIsReset() {
        assertEquals(LogStartupAction.RESET_LOG, RaftStateLoader.decide(START, at(9, 1), 1, at(5, 2)));
    }

    @Test
    void logThatBeginsAfterTheSnapshotsEndIsReportedAsAGap() {
        assertEquals(LogStartupAction.GAP, RaftStateLoader.decide(at(7, 2), at(9, 3), 0, at(5, 2)));
        assertEquals(LogStartupAction.GAP, RaftStateLoader.decide(at(7, 2), at(9, 3), 0, START));
    }

    @Test
    void logWithALaterTermThanTheHardStateFailsTheStart() {
        RaftStateLoader initial = new RaftStateLoader(
                1, new HardState(2, 0), START, Configuration.EMPTY, 0, START, ConsensusLimits.DEFAULT);
        initial.load(new LogEntry(1, 3, LogEntryCodec.noop(0)));
        assertThrows(AssertionError.class, () -> initial.start(ConsensusLimits.DEFAULT, new SplittableRandom(1), 0));
    }

    @Test
    void logThatEndsAtTheSnapshotIsUsed() {
        assertEquals(LogStartupAction.USE, RaftStateLoader.decide(at(3, 1), at(5, 2), 2, at(5, 2)));
    }

    @Test
    void configurationEntriesThatTheSnapshotCoversAreNotLoadedAgain() {
        Configuration before = configuration(1, 2, 3);
        Configuration covered = configuration(2, 2);
        RaftStateLoader initial =
                new RaftStateLoader(3, new HardState(1, 0), at(2, 1), covered, 0, START, ConsensusLimits.DEFAULT);
        initial.load(new LogEntry(1, 1, LogEntryCodec.configuration(0, before)));
        initial.load(new LogEntry(2, 1, LogEntryCodec.configuration(0, covered)));
        assertSame(
                covered,
                initial.start(ConsensusLimits.DEFAULT, new SplittableRandom(1), 0)
                        .configuration());
    }

    private static Configuration configuration(long index, long... voters) {
        List<Member> members = LongStream.of(voters)
                .mapToObj(id -> ScriptedRaftCluster.member(id, VotingStatus.VOTER))
                .toList();
        return new Configuration(index, members, ScriptedRaftCluster.SETTINGS);
    }
}
