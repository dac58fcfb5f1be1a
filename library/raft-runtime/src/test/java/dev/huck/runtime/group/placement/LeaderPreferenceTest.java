package dev.huck.runtime.group.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Node 1 leads. Time is counted in tenths of an election timeout. */
class LeaderPreferenceTest {
    private static final long TIMEOUT = 10;

    private final Set<Long> silent = new HashSet<>();
    private final Set<Long> lagging = new HashSet<>();
    private final Map<String, Integer> priorities = new HashMap<>(Map.of("1", 1, "2", 1, "3", 1));
    private final LeaderPreference preference = new LeaderPreference(silent::contains);
    private String preferred = "";
    private long term = 1;
    private long now;

    private NodeStatus status() {
        MemberInfo.Versions versions = new MemberInfo.Versions(1, 1);
        List<MemberInfo> members = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new MemberInfo(
                        "" + id,
                        id,
                        "host:" + id,
                        Voting.VOTER,
                        versions,
                        versions,
                        OptionalLong.of(lagging.contains(id) ? 0 : now)))
                .toList();
        ConfigurationInfo configuration = new ConfigurationInfo(1, true, false, false, 5, 1);
        return new NodeStatus(
                "1", 1, 7, Role.LEADER, term, Optional.of("host:1"), now, now, now, 0, members, configuration);
    }

    /** Returns the first hand-over within some election timeouts, and when it is made. */
    private String run(int timeouts) {
        for (long start = now; now - start < timeouts * TIMEOUT; ) {
            MemberInfo next =
                    preference.next(status(), id -> priorities.getOrDefault(id, 1), preferred, ++now, TIMEOUT);
            if (next != null) {
                preference.onTransfer(next, now);
                return next.id() + " after " + (now - start) / TIMEOUT;
            }
        }
        return "none";
    }

    @Test
    void leaderStaysAmongEqualOrLowerPriorities() {
        priorities.put("2", 0);
        preferred = "2";
        assertEquals("none", run(100));
    }

    @Test
    void returnedVoterTakesOverOnlyAfterItHasKeptUpForLong() {
        priorities.put("2", 5);
        silent.add(2L);
        assertEquals("none", run(100));
        silent.clear();
        lagging.add(2L);
        assertEquals("none", run(100));
        lagging.clear();
        assertEquals("none", run(20));
        silent.add(2L);
        assertEquals("none", run(1));
        silent.clear();
        assertEquals("2 after 25", run(100));
    }

    @Test
    void steadyVoterTakesOverSoonAfterItIsChosen() {
        assertEquals("none", run(1));
        preferred = "3";
        assertEquals("3 after 2", run(100));
    }

    @Test
    void lastResortLeaderHandsOverSoonToTheBestVoterThatResponds() {
        priorities.putAll(Map.of("1", 0, "3", 9));
        silent.add(3L);
        assertEquals("2 after 2", run(100));
    }

    @Test
    void handOverThatFailsOrDoesNotLastIsRepeatedEverMoreRarely() {
        priorities.put("2", 5);
        assertEquals("2 after 25", run(500));
        assertEquals("2 after 25", run(500));
        term += 2;
        assertEquals("2 after 50", run(500));
        assertEquals("2 after 100", run(500));

        now += 100 * TIMEOUT;
        term += 2;
        assertEquals("2 after 25", run(500));
    }
}
