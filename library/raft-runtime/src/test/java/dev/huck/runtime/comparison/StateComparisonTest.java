package dev.huck.runtime.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.StateChecksum;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.message.DigestMessage.ChecksumReply;
import dev.huck.runtime.message.DigestMessage.ChecksumReply.Progress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StateComparisonTest {
    private static final long INDEX = 40;
    private static final long DIGEST = 7;
    private static final Map<String, Long> RIGHT = Map.of("stock", 1L);
    private static final Map<String, Long> WRONG = Map.of("stock", 2L);

    /** Returns the comparison on the member 1. */
    private static StateComparison among(int voters, Map<String, Long> own) {
        List<Member> members = LongStream.rangeClosed(1, voters)
                .mapToObj(id -> new Member(
                        id, "n" + id, "host:" + id, Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT))
                .toList();
        StateComparison comparison = new StateComparison(
                1,
                INDEX,
                DIGEST,
                new Configuration(1, members, Configuration.Settings.DEFAULT),
                0,
                (first, second) -> Optional.empty());
        comparison.setOwn(StateChecksum.fromValues(own), 0);
        return comparison;
    }

    private static ChecksumReply done(long member, Map<String, Long> parts) {
        return new ChecksumReply(member, INDEX, Progress.DONE, DIGEST, parts);
    }

    @Test
    void singleMemberAgainstAMajorityIsTheOutlier() {
        StateComparison comparison = among(3, WRONG);
        comparison.add(done(2, RIGHT), 0);
        assertFalse(comparison.isComplete());
        comparison.add(done(3, RIGHT), 0);
        assertTrue(comparison.isComplete());
        assertEquals(new StateDivergence(INDEX, false, 1, Set.of(2L, 3L), "stock"), comparison.divergence());
    }

    @Test
    void eachMemberOutsideTheMajorityIsBlamed() {
        StateComparison comparison = among(5, WRONG);
        comparison.add(done(2, WRONG), 0);
        LongStream.of(3, 4, 5).forEach(member -> comparison.add(done(member, RIGHT), 0));
        assertEquals(new StateDivergence(INDEX, false, 1, Set.of(3L, 4L, 5L), "stock"), comparison.divergence());
        assertTrue(comparison.isConclusive());
    }

    @Test
    void memberThatLacksThePartDoesNotDecideBetweenTheOthers() {
        StateComparison comparison = among(3, WRONG);
        comparison.add(done(2, Map.of("other", 5L)), 0);
        comparison.add(done(3, RIGHT), 0);
        assertEquals(new StateDivergence(INDEX, false, 0, Set.of(3L), "stock"), comparison.divergence());
    }

    @Test
    void memberWithOtherResultsIsNamedButNotBlamed() {
        StateComparison comparison = among(2, RIGHT);
        comparison.add(new ChecksumReply(2, INDEX, Progress.DONE, DIGEST + 1, WRONG), 0);
        assertTrue(comparison.isComplete());
        assertNull(comparison.divergence());
        assertEquals(new StateDivergence(INDEX, false, 0, Set.of(2L), "stock"), comparison.anyDivergence());
        assertFalse(comparison.isConclusive());
    }

    @Test
    void computingMemberIsAwaitedLongerThanASilentOrLaggingOne() {
        StateComparison comparison = among(4, RIGHT);
        long late = StateComparison.TIMEOUT_NANOS - 1;
        comparison.add(new ChecksumReply(2, INDEX, Progress.COMPUTING), late);
        comparison.add(new ChecksumReply(3, INDEX, Progress.BEHIND), late);
        assertEquals(Set.of(2L, 3L, 4L), comparison.awaitedMembers(late));
        assertEquals(Set.of(2L), comparison.awaitedMembers(late + 1));
    }

    @Test
    void lateChecksumDecidesWhoIsWrong() {
        StateComparison comparison = among(3, RIGHT);
        comparison.add(done(2, WRONG), 0);
        comparison.awaitedMembers(StateComparison.TIMEOUT_NANOS);
        assertTrue(comparison.isComplete());
        assertFalse(comparison.isConclusive());
        assertTrue(comparison.add(done(3, RIGHT), StateComparison.TIMEOUT_NANOS));
        assertEquals(new StateDivergence(INDEX, false, 2, Set.of(2L), "stock"), comparison.divergence());
    }
}
