package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.cluster.ConfigurationChange;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests to which voter a leader offers its leadership. */
class TransfereeChoiceTest {
    private final ScriptedPeers peers = new ScriptedPeers(3);

    private long transferTo(long to) {
        peers.node.step(new RaftEvent.TransferLeadership(to));
        return peers.raft.transferee();
    }

    @ParameterizedTest
    @CsvSource({"100, 3", "101, 2"})
    void lastResortLeaderIsChosenOnlyIfTheOtherVoterLagsByMoreThan100Entries(int lag, long chosen) {
        peers.node.step(new RaftEvent.LastResortLeaders(Set.of(2L)));
        for (int i = 0; i < lag; i++) {
            peers.commit(100);
        }
        assertEquals(chosen, transferTo(0));
    }

    @Test
    void lastResortLeaderIsChosenIfEveryVoterIsOne() {
        peers.node.step(new RaftEvent.LastResortLeaders(Set.of(2L, 3L)));
        assertEquals(2, transferTo(0));
    }

    /** The leader has applied index 2. */
    @ParameterizedTest
    @CsvSource({"3, 5, 4, 4, 3", "4, 4, 3, 5, 2", "3, 4, 3, 5, 3", "3, 5, 3, 4, 2", "3, 5, 3, 5, 2", "2, 5, 2, 5, 0"})
    void stalledLeaderPrefersTheHighestAppliedIndexThenTheLongestLog(
            long applied2, long match2, long applied3, long match3, long chosen) {
        peers.node.stuckMachine = true;
        for (int i = 0; i < 3; i++) {
            peers.propose(100);
        }
        long round = peers.replication.newestRound();
        peers.receive(peers.reply(2, round, match2, 0, applied2));
        peers.receive(peers.reply(3, round, match3, 0, applied3));
        assertEquals(chosen, peers.replication.voterAheadOf(2));
    }

    @ParameterizedTest
    @CsvSource({"-1, 3", "0, 0"})
    void voterThatIsSilentForOneMinimumElectionTimeoutIsNotChosen(long nanos, long chosen) {
        peers.pass(600 * MILLIS + nanos, 2);
        assertEquals(chosen, transferTo(3));
    }

    @Test
    void voterThatReportsARecoveryIsNeitherChosenNorCountedForCommits() {
        peers.receive(peers.reply(3, peers.replication.newestRound(), 2, 77, 2));
        assertEquals(0, peers.raft.matchIndexOf(3));
        assertEquals(0, transferTo(3));
    }

    @Test
    void nodeThatIsNoMemberIsNotChosen() {
        assertEquals(0, transferTo(9));
        peers.addLearner(9);
        peers.change(new ConfigurationChange.Remove(9));
        assertEquals(0, transferTo(9), "it still gets entries until its removal is committed");
    }
}
