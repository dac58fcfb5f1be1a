package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import dev.huck.runtime.message.RaftMessage.VoteReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whom a node asks for votes, which replies it counts, and when it grants its own vote. */
class ElectionTest extends SingleNodeTestBase {
    private boolean grantsPreVote(long term, LogPosition last) {
        receive(new PreVote(3, 1, term, last));
        return only(sent(PreVoteReply.class)).granted();
    }

    private boolean grantsVote(long candidate, long term, LogPosition last, boolean transfer) {
        receive(new RequestVote(candidate, 1, term, last, transfer));
        return sent(VoteReply.class).stream().anyMatch(VoteReply::granted);
    }

    @Test
    void candidateAsksOnlyTheOtherVoters() {
        configure(configuration(1, VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.LEARNER));
        node.start();
        tickAfter(ELECTION_MAX);
        assertEquals(List.of(new PreVote(1, 2, 2, at(1, 1))), sent(PreVote.class));
        receive(new PreVoteReply(2, 1, 2, true, LogPosition.START));
        assertEquals(List.of(new RequestVote(1, 2, 2, at(1, 1), false)), sent(RequestVote.class));
    }

    @Test
    void followerAndCandidateCampaignExactlyWhenTheirTimeoutExpires() {
        node.start();
        for (int attempt = 0; attempt < 2; attempt++) {
            long timeout = raft().deadline() - cluster.now;
            assertTrue(timeout >= ELECTION_MIN && timeout <= ELECTION_MAX, "timeout " + timeout);
            tickAfter(timeout - 1);
            assertEquals(List.of(), sent(PreVote.class));
            tickAfter(1);
            assertEquals(2, sent(PreVote.class).size());
        }
    }

    @Test
    void candidatesOwnVoteCountsOnlyOnceItIsDurable() {
        node.start();
        node.slowDisk = true;
        append(1, at(1, 1), 0, entry(2, 1));
        receive(new TimeoutNow(2, 1, 1));
        node.step(new RaftEvent.Persisted(node.unwritten.getFirst().sequence()));
        receive(new VoteReply(3, 1, 2, true));
        assertEquals(Role.CANDIDATE, raft().role());
        node.write();
        assertEquals(Role.LEADER, raft().role());
    }

    @Test
    void nodeHelpsNoCandidateUntilItsLeaderHasBeenSilentForTheMinimumElectionTimeout() {
        node.start();
        cluster.now += ELECTION_MIN;
        append(1, at(1, 1), 0);
        cluster.now += ELECTION_MIN - 1;
        assertFalse(grantsPreVote(2, at(1, 1)));
        assertFalse(grantsVote(3, 2, at(1, 1), false));
        assertEquals(1, raft().term());
        cluster.now++;
        assertTrue(grantsPreVote(2, at(1, 1)));
        assertFalse(grantsPreVote(1, at(1, 1)), "the term has begun already");
        assertTrue(grantsVote(3, 2, at(1, 1), false));
    }

    @Test
    void voteIsStoredAndRepeatedOnlyToTheSameCandidate() {
        node.start();
        assertTrue(grantsVote(3, 2, at(1, 1), true));
        assertEquals(new HardState(2, 3), node.hardState);
        assertTrue(grantsVote(3, 2, at(1, 1), false));
        assertFalse(grantsVote(2, 2, at(1, 1), true));
    }

    @Test
    void nodeThatKnowsTheLeaderOfATermVotesForNoOtherNodeInIt() {
        node.start();
        append(2, at(1, 1), 0);
        assertFalse(grantsVote(3, 2, at(1, 1), true));
        assertTrue(grantsVote(2, 2, at(1, 1), true));
    }

    @Test
    void nodeThatGrantsAVoteGivesUpItsOwnPreVote() {
        node.start();
        tickAfter(ELECTION_MAX);
        assertEquals(Role.CANDIDATE, raft().role());
        assertTrue(grantsVote(3, 1, at(1, 1), false));
        assertEquals(Role.FOLLOWER, raft().role());
    }

    @Test
    void soleVoterThatHasJustStartedHasNoLeaderToProtect() {
        configure(voters(1, 1));
        node.slowDisk = true;
        node.start();
        receive(new PreVote(3, 1, 3, at(9, 2)));
        node.write();
        assertTrue(only(sent(PreVoteReply.class)).granted());
    }

    @Test
    void soleVoterOfADamagedLogMayHaveALeaderThatTheLostEntriesAdded() {
        configure(voters(1, 1));
        store(1, 1);
        node.damage(2L);
        node.start();
        assertFalse(grantsPreVote(2, at(3, 1)));
        cluster.now += ELECTION_MIN;
        assertTrue(grantsPreVote(2, at(3, 1)));
    }

    @Test
    void preVoteReplyNamesTheLastCommittedEntryThatTheCandidateMayHave() {
        store(1, 2, 2, 2);
        compact(2);
        node.start();
        append(2, at(5, 2), 4);
        for (LogPosition last : List.of(at(5, 2), at(3, 2), at(1, 1))) {
            receive(new PreVote(3, 1, 3, last));
        }
        assertEquals(
                List.of(at(4, 2), at(3, 2), LogPosition.START),
                sent(PreVoteReply.class).stream().map(PreVoteReply::committed).toList());
    }

    @ParameterizedTest
    @CsvSource({"1, 1, false", "2, 2, false", "3, 1, false", "2, 1, true"})
    void removedNodeCampaignsUntilAReplyProvesThatItsRemovalIsCommitted(long index, long term, boolean proves) {
        node.disk.add(entry(voters(2, 2, 3), 1));
        node.start();
        tickAfter(ELECTION_MAX);
        receive(new PreVoteReply(2, 1, 1, false, at(index, term)));
        assertEquals(proves ? Role.FOLLOWER : Role.CANDIDATE, raft().role());
        assertEquals(proves, raft().wasRemoved());
    }

    @ParameterizedTest
    @CsvSource({"VOTER, 2, 2, true", "VOTER, 3, 2, false", "VOTER, 2, 1, false", "LEARNER, 2, 2, false"})
    void onlyAVoterObeysTimeoutNowAndOnlyFromItsCurrentLeader(
            VotingStatus status, long from, long term, boolean obeys) {
        configure(configuration(1, status, VotingStatus.VOTER, VotingStatus.VOTER));
        node.start();
        append(2, at(1, 1), 0);
        receive(new TimeoutNow(from, 1, term));
        assertEquals(obeys ? 3 : 2, raft().term());
    }

    @Test
    void nodeWithADamagedLogIgnoresTimeoutNowAndKeepsItsLeader() {
        store(1, 1);
        node.damage(2L);
        node.start();
        append(1, at(1, 1), 0);
        receive(new TimeoutNow(2, 1, 1));
        assertEquals(2, raft().leader());
    }
}
