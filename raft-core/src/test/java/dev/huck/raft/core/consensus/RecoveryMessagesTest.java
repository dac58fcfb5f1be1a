package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.FetchEntriesReply;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.PreVoteReply;
import dev.huck.runtime.message.RaftMessage.RecoveryQuery;
import dev.huck.runtime.message.RaftMessage.RecoveryQueryReply;
import dev.huck.runtime.message.RaftMessage.RecoveryTarget;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.VoteReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, message by message, which recovery targets and query replies a node accepts after a power loss. */
class RecoveryMessagesTest extends SingleNodeTestBase {
    private static final Configuration THREE = voters(1, 1, 2, 3);

    /** The nonce of the newest round of queries. */
    private long query;

    private void start() {
        node.loss = DataLossCause.POWER;
        node.start();
    }

    /** Returns the nodes that were queried since the last call. */
    private List<Long> queried() {
        List<RecoveryQuery> queries = sent(RecoveryQuery.class);
        queries.forEach(each -> query = each.nonce());
        return queries.stream().map(RecoveryQuery::to).toList();
    }

    private void reply(long from, boolean recovering, LogPosition last, Configuration configuration) {
        queried();
        receive(new RecoveryQueryReply(from, 1, raft().term(), query, from, recovering, false, last, configuration));
    }

    /** Lets both other voters reply that they are recovering too. */
    private void replyAll(LogPosition last) {
        reply(2, true, last, THREE);
        reply(3, true, last, THREE);
    }

    private List<LogPosition> acceptedLosses() {
        return node.effectsOfType(RaftEffect.DataLossAccepted.class).stream()
                .map(RaftEffect.DataLossAccepted::best)
                .toList();
    }

    private boolean grantsPreVote(LogPosition last) {
        receive(new PreVote(3, 1, raft().term() + 1, last));
        return only(sent(PreVoteReply.class)).granted();
    }

    /** Receives a heartbeat, and returns the nonce in the reply. */
    private long nonceOfTerm(long term) {
        append(term, at(1, 1), 0);
        List<AppendReply> replies = sent(AppendReply.class);
        return replies.get(replies.size() - 1).nonce();
    }

    @Test
    void recoveryTargetFromALeaderThatHasTimedOutIsIgnored() {
        start();
        long nonce = nonceOfTerm(1);
        tickAfter(ELECTION_MAX);
        receive(new RecoveryTarget(2, 1, 1, nonce, 1));
        assertEquals(nonce, nonceOfTerm(1));
        assertEquals(DataLossCause.POWER, raft().loss());
        receive(new RecoveryTarget(2, 1, 1, nonce, 1));
        assertEquals(DataLossCause.NONE, raft().loss());
    }

    @Test
    void firstRecoveryTargetHoldsWhileTheLeadersLogGrows() {
        start();
        long nonce = nonceOfTerm(1);
        receive(new RecoveryTarget(2, 1, 1, nonce, 2));
        receive(new RecoveryTarget(2, 1, 1, nonce, 3));
        assertEquals(DataLossCause.POWER, raft().loss());
        append(1, at(1, 1), 0, entry(2, 1));
        assertEquals(DataLossCause.NONE, raft().loss());
    }

    @Test
    void nonceIsNeverZeroWhichMeansThatANodeIsNotRecovering() {
        RaftStateLoader state = new RaftStateLoader(
                1, new HardState(2, 0), LogPosition.START, THREE, 0, LogPosition.START, cluster.limits);
        state.markRecovering(DataLossCause.POWER);
        node.raft = state.start(cluster.limits, () -> 0, cluster.now);
        append(1, LogPosition.START, 0);
        assertNotEquals(0, only(sent(AppendReply.class)).nonce());
    }

    @Test
    void queryIsRepeatedOnlyToTheVotersThatAreReportedAsSilent() {
        start();
        tickAfter(ELECTION_MAX);
        reply(2, true, at(1, 1), THREE);
        node.recordedEffects.clear();
        tickAfter(ELECTION_MAX);
        assertEquals(List.of(3L), queried());
        assertEquals(
                List.of(new RaftEffect.RecoveryWaiting(DataLossCause.POWER, List.of(3L))),
                node.effectsOfType(RaftEffect.RecoveryWaiting.class));
    }

    @Test
    void learnerQueriesTheVotersToo() {
        configure(configuration(1, VotingStatus.LEARNER, VotingStatus.VOTER, VotingStatus.LEARNER));
        start();
        tickAfter(ELECTION_MAX);
        assertEquals(List.of(2L), queried());
    }

    @Test
    void acceptedLossIsReportedOnceAndAdmitsOnlyTheMostUpToDateLog() {
        start();
        tickAfter(ELECTION_MAX);
        replyAll(at(5, 1));
        assertEquals(List.of(), acceptedLosses());
        replyAll(at(5, 1));
        assertEquals(List.of(at(5, 1)), acceptedLosses());
        tickAfter(ELECTION_MAX);
        replyAll(at(5, 1));
        assertEquals(1, acceptedLosses().size());
        assertFalse(grantsPreVote(at(4, 1)));
        assertTrue(grantsPreVote(at(5, 1)));
    }

    /** The node has one to four replies when it hears from a leader; with the fourth, it has accepted the loss. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void repliesFromBeforeContactWithALeaderDoNotCount(int replies) {
        start();
        tickAfter(ELECTION_MAX);
        for (int i = 0; i < replies; i++) {
            reply(2 + i % 2, true, at(5, 1), THREE);
        }
        append(1, at(1, 1), 0);
        cluster.network.clear();
        tickAfter(ELECTION_MAX);
        assertEquals(List.of(2L, 3L), queried());
        replyAll(at(5, 1));
        assertFalse(grantsPreVote(at(5, 1)));
    }

    @Test
    void voterThatHearsALeaderMakesTheNodeBeginAgain() {
        start();
        tickAfter(ELECTION_MAX);
        replyAll(at(5, 1));
        reply(2, true, at(5, 1), THREE);
        receive(new RecoveryQueryReply(3, 1, 1, query, 3, true, true, at(5, 1), THREE));
        tickAfter(ELECTION_MAX);
        assertEquals(List.of(2L, 3L), queried());
        replyAll(at(5, 1));
        assertEquals(List.of(), acceptedLosses());
    }

    @Test
    void queryReplySaysWhetherTheNodeHasALeader() {
        start();
        receive(new RecoveryQuery(3, 1, 1, 9));
        assertFalse(only(sent(RecoveryQueryReply.class)).hearsLeader());
        append(1, at(1, 1), 0);
        receive(new RecoveryQuery(3, 1, 1, 9));
        assertTrue(only(sent(RecoveryQueryReply.class)).hearsLeader());
    }

    /** Node 4 votes only in a configuration that a newer one replaces, so that it need not reply in the second round. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void voterThatHasNotRepliedInBothRoundsCountsAsIntact(boolean repliesInFirstRound) {
        Configuration withFour = voters(5, 1, 2, 4);
        Configuration newest = voters(9, 1, 2, 3);
        start();
        tickAfter(ELECTION_MAX);
        reply(2, false, at(5, 1), withFour);
        if (repliesInFirstRound) {
            reply(4, true, at(5, 1), withFour);
        }
        reply(3, false, at(9, 1), newest);
        reply(2, false, at(5, 1), withFour);
        reply(3, false, at(9, 1), newest);
        assertEquals(List.of(), acceptedLosses());
    }

    /** Node 4 appended its configuration as the leader of term 2, and has missed that node 2 replaced node 3 in term 3. */
    @Test
    void configurationOfAnEarlierTermAtTheSameIndexDoesNotDecideWhoseLogsCount() {
        Configuration current = voters(5, 1, 2, 4);
        store(2, 3, 3);
        node.disk.add(entry(current, 3));
        start();
        tickAfter(ELECTION_MAX);
        for (int round = 0; round < 2; round++) {
            reply(2, true, at(9, 3), current);
            reply(4, false, at(5, 2), voters(5, 1, 3, 4));
        }
        assertEquals(List.of(at(9, 3)), acceptedLosses());
    }

    /** Lets the node accept the loss of its damaged entry 3, which no other node has, and of entry 4 after it. */
    private void acceptLossOfDamagedEntry() {
        store(1, 1, 1);
        node.damage(3L);
        start();
        for (long other = 2; other <= 3; other++) {
            receive(new FetchEntriesReply(other, 1, 1, at(2, 1), LogPosition.START, List.of()));
        }
        tickAfter(ELECTION_MAX);
        assertFalse(grantsPreVote(at(2, 1)));
        replyAll(at(2, 1));
        replyAll(at(2, 1));
    }

    @Test
    void acceptedLossDoesNotOutlastTheRecovery() {
        acceptLossOfDamagedEntry();
        node.step(new RaftEvent.Recovered());
        assertFalse(grantsPreVote(at(2, 1)));
    }

    @Test
    void nodeThatAcceptsTheLossOfADamagedEntryVotesForALogWithoutIt() {
        acceptLossOfDamagedEntry();
        assertTrue(grantsPreVote(at(2, 1)));
        receive(new RequestVote(3, 1, 2, at(2, 1), false));
        assertTrue(only(sent(VoteReply.class)).granted());
    }

    @Test
    void nodeThatIsOnlyRepairingRefusesALogThatEndsBeforeItsOwnDid() {
        store(1, 1, 1);
        node.damage(3L);
        node.start();
        cluster.now += ELECTION_MIN;
        assertFalse(grantsPreVote(at(3, 1)));
        receive(new RequestVote(3, 1, 2, at(3, 1), false));
        assertFalse(only(sent(VoteReply.class)).granted());
    }
}
