package dev.huck.raft.testkit.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaderStepDownCheckTest {
    private final List<String> violations = new ArrayList<>();
    private final LeaderStepDownCheck contact =
            new LeaderStepDownCheck((invariant, message) -> violations.add(invariant), 1_000);

    private record FakeCore(Role role, long term, Configuration configuration) implements StubConsensusView {
        @Override
        public long storeId() {
            return 1;
        }
    }

    private static Configuration voters(long... stores) {
        return new Configuration(
                1,
                LongStream.of(stores)
                        .mapToObj(store -> new Member(
                                store, "n" + store, "h:" + store, VotingStatus.VOTER, SupportedVersions.CURRENT))
                        .toList(),
                Configuration.Settings.DEFAULT);
    }

    private final FakeCore leader = new FakeCore(Role.LEADER, 3, voters(1, 2, 3));

    @Test
    void leaderThatHearsFromMajorityMayKeepLeading() {
        contact.observe(leader, 0);
        contact.heard(2, 900);
        contact.observe(leader, 1_900);
        contact.heard(3, 1_900);
        contact.observe(leader, 2_900);
        assertEquals(List.of(), violations);
    }

    @Test
    void leaderThatHearsFromNoPeerIsDetected() {
        contact.observe(leader, 0);
        contact.heard(2, 500);
        contact.observe(leader, 1_500);
        assertEquals(List.of(), violations);
        contact.observe(leader, 1_501);
        assertEquals(List.of("a leader without a quorum steps down"), violations);
    }

    @Test
    void delayedMessageCountsFromItsSendTime() {
        contact.observe(leader, 0);
        contact.heard(2, 500);
        contact.heard(2, 400);
        contact.observe(leader, 1_500);
        assertEquals(List.of(), violations);
        contact.heard(3, 450);
        contact.observe(leader, 1_501);
        assertEquals(1, violations.size());
    }

    @Test
    void leaderThatHearsOnlyFromLearnersIsDetected() {
        contact.observe(leader, 0);
        contact.heard(7, 900);
        contact.observe(leader, 1_001);
        assertEquals(1, violations.size());
    }

    @Test
    void quorumTimerRestartsAfterElectionPauseOrChangeOfVoters() {
        contact.observe(leader, 0);
        contact.observe(new FakeCore(Role.FOLLOWER, 4, leader.configuration()), 900);
        contact.observe(new FakeCore(Role.LEADER, 5, leader.configuration()), 1_800);
        FakeCore changed = new FakeCore(Role.LEADER, 5, voters(1, 4, 5));
        contact.observe(changed, 2_700);
        contact.onProcessResumed(3_600);
        contact.observe(changed, 4_600);
        assertEquals(List.of(), violations);
        contact.observe(changed, 4_601);
        assertEquals(1, violations.size());
    }

    @Test
    void onlyVoterNeedsNoContactWithPeers() {
        FakeCore sole = new FakeCore(Role.LEADER, 3, voters(1));
        contact.observe(sole, 0);
        contact.observe(sole, 9_000);
        assertEquals(List.of(), violations);
    }
}
