package dev.huck.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests which configuration results from a membership change, and which changes are refused. */
class MembershipChangePlanTest {
    private static final Configuration THREE =
            new Configuration(7, List.of(voter(1), voter(2), voter(3)), Configuration.Settings.DEFAULT);

    private static Member member(long id, VotingStatus voting) {
        return new Member(id, "n" + id, "host:" + id, voting, SupportedVersions.CURRENT);
    }

    private static Member voter(long id) {
        return member(id, VotingStatus.VOTER);
    }

    private static ConfigurationChange.Step add(long id) {
        return new ConfigurationChange.Add(member(id, VotingStatus.JOINING));
    }

    private static String votingStatuses(Configuration configuration) {
        return configuration.members().stream()
                .map(m -> m.storeId() + " " + m.votingStatus())
                .collect(Collectors.joining(", "));
    }

    private static String plan(Configuration current, ConfigurationChange.Step... steps) {
        MembershipChangePlan plan = MembershipChangePlan.of(current, ConfigurationChange.of(steps));
        assertNull(plan.refused());
        return votingStatuses(plan.next());
    }

    private static RejectionReason refused(Configuration current, ConfigurationChange.Step... steps) {
        MembershipChangePlan plan = MembershipChangePlan.of(current, ConfigurationChange.of(steps));
        assertEquals(current, plan.next());
        return plan.refused();
    }

    @Test
    void removalsAndDemotionsEnterTheJointConfigurationAtOnce() {
        assertEquals(
                "1 OUTGOING, 2 DEMOTED, 3 VOTER",
                plan(THREE, new ConfigurationChange.Remove(1), new ConfigurationChange.Demote(2)));
    }

    @Test
    void replacingSeveralVotersWaitsUntilAllNewMembersHaveCaughtUp() {
        ConfigurationChange.Step[] steps = {
            new ConfigurationChange.Remove(1), new ConfigurationChange.Demote(2), add(4), add(5)
        };
        assertEquals("1 LEAVING, 2 RETREATING, 3 VOTER, 4 AWAITED, 5 AWAITED", plan(THREE, steps));
        Configuration planned =
                MembershipChangePlan.of(THREE, ConfigurationChange.of(steps)).next();
        assertTrue(planned.isPlanned());
        assertFalse(planned.isJoint());
        assertEquals(
                "1 OUTGOING, 2 DEMOTED, 3 VOTER, 4 INCOMING, 5 INCOMING", votingStatuses(planned.beginPlannedChange()));
        assertEquals(
                "2 LEARNER, 3 VOTER, 4 VOTER, 5 VOTER",
                votingStatuses(planned.beginPlannedChange().afterJoint()));
    }

    @Test
    void plannedChangeDoesNotAffectQuorumsUntilItBegins() {
        Configuration planned = MembershipChangePlan.of(
                        THREE,
                        ConfigurationChange.of(
                                new ConfigurationChange.Remove(1), new ConfigurationChange.Demote(2), add(4), add(5)))
                .next();
        for (int set = 0; set < 64; set++) {
            int in = set;
            assertEquals(
                    THREE.isQuorum(id -> (in >> id & 1) == 1), planned.isQuorum(id -> (in >> id & 1) == 1), "" + set);
        }
    }

    @Test
    void singleNewVoterJoinsWithoutAPlannedChange() {
        assertEquals("1 VOTER, 2 VOTER, 3 VOTER, 4 JOINING", plan(THREE, add(4)));
        Configuration withLearner = THREE.with(member(4, VotingStatus.LEARNER)).at(8);
        assertEquals("1 VOTER, 2 VOTER, 3 VOTER, 4 JOINING", plan(withLearner, new ConfigurationChange.Promote(4)));
    }

    @Test
    void addedLearnerStaysALearnerUntilPromoted() {
        assertEquals(
                "1 VOTER, 2 VOTER, 3 VOTER, 4 LEARNER",
                plan(THREE, new ConfigurationChange.Add(member(4, VotingStatus.LEARNER))));
    }

    @Test
    void removingALearnerOrChangingAnAddressNeedsNoJointConfiguration() {
        Configuration withLearner = THREE.with(member(4, VotingStatus.LEARNER)).at(8);
        assertEquals("1 VOTER, 2 VOTER, 3 VOTER", plan(withLearner, new ConfigurationChange.Remove(4)));
        MembershipChangePlan moved = MembershipChangePlan.of(
                THREE,
                ConfigurationChange.of(new ConfigurationChange.Update(2, "elsewhere:1", SupportedVersions.CURRENT)));
        assertEquals("elsewhere:1", moved.next().member(2).address());
        assertEquals(votingStatuses(THREE), votingStatuses(moved.next()));
    }

    @Test
    void changeThatIsAlreadyInEffectLeavesTheConfigurationUnchanged() {
        assertEquals(
                THREE,
                MembershipChangePlan.of(
                                THREE,
                                ConfigurationChange.of(
                                        new ConfigurationChange.Promote(1), new ConfigurationChange.Add(voter(2))))
                        .next());
    }

    @Test
    void changeBasedOnAnotherConfigurationIsRefused() {
        assertEquals(
                RejectionReason.CONFIGURATION_CHANGED,
                MembershipChangePlan.of(THREE, new ConfigurationChange(6, List.of(new ConfigurationChange.Remove(1))))
                        .refused());
        assertNull(
                MembershipChangePlan.of(THREE, new ConfigurationChange(7, List.of(new ConfigurationChange.Remove(1))))
                        .refused());
    }

    @Test
    void changeThatRemovesTheLastVoterIsRefused() {
        assertEquals(
                RejectionReason.LAST_VOTER,
                refused(
                        THREE,
                        new ConfigurationChange.Remove(1),
                        new ConfigurationChange.Demote(2),
                        new ConfigurationChange.Remove(3)));
        assertEquals(
                "1 LEAVING, 2 LEAVING, 3 LEAVING, 4 AWAITED",
                plan(
                        THREE,
                        new ConfigurationChange.Remove(1),
                        new ConfigurationChange.Remove(2),
                        new ConfigurationChange.Remove(3),
                        add(4)));
    }

    @Test
    void aPlanThatReplacesAllVotersCanBeAbandoned() {
        Configuration planned = MembershipChangePlan.of(
                        THREE,
                        ConfigurationChange.of(
                                new ConfigurationChange.Remove(1),
                                new ConfigurationChange.Demote(2),
                                new ConfigurationChange.Remove(3),
                                add(4)))
                .next();
        assertEquals("1 VOTER, 2 VOTER, 3 VOTER", plan(planned, new ConfigurationChange.Remove(4)));
        assertEquals("1 VOTER, 2 VOTER, 3 VOTER, 4 LEARNER", plan(planned, new ConfigurationChange.Demote(4)));
    }

    @Test
    void changeThatNamesAnUnknownMemberIsRefused() {
        assertEquals(RejectionReason.UNKNOWN_MEMBER, refused(THREE, new ConfigurationChange.Remove(9)));
        assertEquals(RejectionReason.UNKNOWN_MEMBER, refused(THREE, new ConfigurationChange.Promote(9)));
        assertEquals(RejectionReason.UNKNOWN_MEMBER, refused(THREE, new ConfigurationChange.Demote(9)));
        assertEquals(
                RejectionReason.UNKNOWN_MEMBER,
                refused(THREE, new ConfigurationChange.Update(9, "a:1", SupportedVersions.CURRENT)));
    }

    @Test
    void duplicateNodeIdOrAddressIsRefused() {
        Member sameId = new Member(9, "n1", "other:1", VotingStatus.JOINING, SupportedVersions.CURRENT);
        Member sameAddress = new Member(9, "n9", "host:1", VotingStatus.JOINING, SupportedVersions.CURRENT);
        assertEquals(RejectionReason.NAME_TAKEN, refused(THREE, new ConfigurationChange.Add(sameId)));
        assertEquals(RejectionReason.NAME_TAKEN, refused(THREE, new ConfigurationChange.Add(sameAddress)));
        assertEquals(
                RejectionReason.NAME_TAKEN,
                refused(THREE, new ConfigurationChange.Update(2, "host:1", SupportedVersions.CURRENT)));
    }

    @Test
    void removingAnAwaitedMemberAbandonsThePlannedChange() {
        Configuration planned = MembershipChangePlan.of(
                        THREE, ConfigurationChange.of(new ConfigurationChange.Remove(1), add(4), add(5)))
                .next()
                .at(8);
        assertEquals("1 VOTER, 2 VOTER, 3 VOTER, 5 LEARNER", plan(planned, new ConfigurationChange.Remove(4)));
        assertEquals(
                "1 VOTER, 2 VOTER, 3 VOTER, 4 LEARNER, 5 LEARNER", plan(planned, new ConfigurationChange.Demote(4)));
        assertEquals(RejectionReason.CHANGE_IN_PROGRESS, refused(planned, new ConfigurationChange.Remove(2)));
        assertEquals(RejectionReason.CHANGE_IN_PROGRESS, refused(planned, add(6)));
        assertEquals(
                "1 LEAVING, 2 VOTER, 3 VOTER, 4 AWAITED, 5 AWAITED",
                plan(planned, new ConfigurationChange.Update(2, "elsewhere:1", SupportedVersions.CURRENT)));
    }

    @Test
    void awaitedMemberUpdatesItsAddressByAskingToJoinAgain() {
        Configuration planned = MembershipChangePlan.of(
                        THREE, ConfigurationChange.of(new ConfigurationChange.Remove(1), add(4), add(5)))
                .next()
                .at(8);
        Member moved = member(4, VotingStatus.JOINING).at("elsewhere:1", SupportedVersions.CURRENT);
        MembershipChangePlan plan =
                MembershipChangePlan.of(planned, ConfigurationChange.of(new ConfigurationChange.Add(moved)));
        assertNull(plan.refused());
        assertEquals("1 LEAVING, 2 VOTER, 3 VOTER, 4 AWAITED, 5 AWAITED", votingStatuses(plan.next()));
        assertEquals("elsewhere:1", plan.next().member(4).address());
    }

    @Test
    void quorumsOfConsecutiveConfigurationsIntersectForRandomChanges() {
        Random random = new Random(7);
        for (int run = 0; run < 2_000; run++) {
            Configuration current = THREE;
            for (int turn = 0; turn < 12; turn++) {
                List<ConfigurationChange.Step> steps = new ArrayList<>();
                for (int i = random.nextInt(4); i >= 0; i--) {
                    long id = 1L + random.nextInt(6);
                    steps.add(
                            switch (random.nextInt(4)) {
                                case 0 -> add(id);
                                case 1 -> new ConfigurationChange.Remove(id);
                                case 2 -> new ConfigurationChange.Promote(id);
                                default -> new ConfigurationChange.Demote(id);
                            });
                }
                Configuration next = MembershipChangePlan.of(current, new ConfigurationChange(0, steps))
                        .next();
                assertQuorumsIntersect(current, next);
                if (next.isPlanned() && random.nextBoolean()) {
                    assertQuorumsIntersect(next, next.beginPlannedChange());
                    next = next.beginPlannedChange();
                }
                if (next.isJoint()) {
                    assertQuorumsIntersect(next, next.afterJoint());
                    next = next.afterJoint();
                }
                assertTrue(next.isQuorum(id -> true), "there is no voter in " + next);
                current = next.at(current.index() + 1);
            }
        }
    }

    private static void assertQuorumsIntersect(Configuration before, Configuration after) {
        for (int set = 0; set < 128; set++) {
            int in = set;
            assertFalse(
                    before.isQuorum(id -> (in >> id & 1) == 1) && after.isQuorum(id -> (in >> id & 1) == 0),
                    () -> votingStatuses(before) + " and " + votingStatuses(after) + " have disjoint quorums: "
                            + Integer.toBinaryString(in));
        }
    }
}
