package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests, message by message, when a membership request ends and with which result. */
class MembershipOutcomeTest extends SingleNodeTestBase {
    @BeforeEach
    void lead() {
        node.start();
        elect();
        acknowledge(2, 3);
    }

    private void request(long number, ConfigurationChange.Step... steps) {
        node.step(new RaftEvent.ChangeMembers(number, ConfigurationChange.of(steps)));
    }

    private static ConfigurationChange.Step add(long store, VotingStatus status) {
        return new ConfigurationChange.Add(ScriptedRaftCluster.member(store, status));
    }

    private List<RaftEffect.MembershipChangeEnded> ended() {
        return node.effectsOfType(RaftEffect.MembershipChangeEnded.class);
    }

    private static RaftEffect.MembershipChangeEnded result(long request, @Nullable RejectionReason reason) {
        return new RaftEffect.MembershipChangeEnded(request, reason, true);
    }

    @Test
    void requestForAVoterIsSupersededWhenTheMemberIsMadeALearner() {
        request(1, add(4, VotingStatus.VOTER));
        acknowledge(2);
        assertEquals(List.of(), ended());
        request(2, new ConfigurationChange.Demote(4));
        acknowledge(2);
        assertEquals(List.of(result(1, RejectionReason.SUPERSEDED), result(2, null)), ended());
    }

    @Test
    void requestThatChangesNothingEndsAtOnceWithoutAnEntry() {
        LogPosition last = raft().last();
        request(1, new ConfigurationChange.Promote(2));
        assertEquals(List.of(result(1, null)), ended());
        assertEquals(last, raft().last());
    }

    @Test
    void changeWaitsForItsHeartbeatRoundForExactlyOneElectionTimeout() {
        request(1, new ConfigurationChange.Remove(3));
        cluster.now += ELECTION_MIN - 1;
        acknowledge(3);
        assertEquals(List.of(), ended());
        tickAfter(1);
        assertEquals(RejectionReason.UNFIT_VOTERS, only(ended()).reason());
    }

    @Test
    void removedLeaderHandsOverToTheMostUpToDateVoter() {
        request(1, new ConfigurationChange.Remove(1));
        for (int step = 0; step < 3; step++) {
            acknowledge(2, 3);
        }
        assertEquals(List.of(new TimeoutNow(1, 2, 2)), sent(TimeoutNow.class));
        assertEquals(List.of(result(1, null)), ended());
    }

    @Test
    void removedLeaderStepsDownEvenIfNoVoterMayTakeOver() {
        request(1, new ConfigurationChange.Remove(1));
        acknowledge(2, 3);
        acknowledge(2, 3);
        cluster.now += ELECTION_MIN; // The last acknowledgements answer no new heartbeat round.
        acknowledge(2, 3);
        assertEquals(Role.FOLLOWER, raft().role());
        assertEquals(List.of(), sent(TimeoutNow.class));
    }

    @Test
    void outcomeOfAProposedChangeIsUnknownWhenTheLeaderIsDeposed() {
        request(1, add(4, VotingStatus.LEARNER));
        append(3, at(1, 1), 0);
        assertEquals(List.of(new RaftEffect.MembershipChangeEnded(1, null, false)), ended());
    }

    @Test
    void promotionAsksAgainAfterExactlyOneElectionTimeout() {
        request(1, add(4, VotingStatus.VOTER));
        acknowledge(2, 4);
        long round = newestRound();
        cluster.now += ELECTION_MIN - 1;
        acknowledge(4);
        assertEquals(round, newestRound());
        cluster.now++;
        acknowledge(4);
        assertEquals(round + 1, newestRound());
    }

    @Test
    void machineVersionIsRaisedAsSoonAsTheLeadersOwnWriteCommitsTheLastUpgrade() {
        SupportedVersions newer = new SupportedVersions(1, SupportedVersions.NEWEST_PROTOCOL, 1, 2);
        node.slowDisk = true;
        request(
                1,
                LongStream.of(1, 2, 3)
                        .mapToObj(store -> new ConfigurationChange.Update(store, "host:" + store, newer))
                        .toArray(ConfigurationChange.Step[]::new));
        acknowledge(2);
        assertEquals(1, raft().configuration().machine());
        node.write();
        assertEquals(2, raft().configuration().machine());
    }
}
