package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimPlacementProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ThirtyNodesSimulationTest {
    private static final int NODES = 30;

    /** The other nodes join after the first groups have been created. */
    @ParameterizedTest
    @ValueSource(ints = {3, NODES})
    void fiveNodesVoteAndAreReplacedWhileTheirZoneIsLost(int initialVoters) {
        Simulation simulation = new Simulation(
                SimulationRunSpec.of(1)
                        .withGroups(true)
                        .withFaults(Set.of(
                                SimFaultKind.GROUP_CHANGE,
                                SimFaultKind.CRASH,
                                SimFaultKind.PARTITION,
                                SimFaultKind.ZONE_OUTAGE)),
                new RaftNodeFactory(),
                null,
                profile -> {
                    profile.voters = initialVoters;
                    profile.spares = NODES - initialVoters;
                    profile.placement =
                            new SimPlacementProfile(List.of("a", "b", "c"), List.of(1, 0, 1, 1, 2), true, true);
                },
                null);

        SimulationResult result = simulation.run();

        assertNull(result.violation());
        assertEquals(1L, result.counts().get("long outages of a zone"));
        List<MemberInfo> members = Objects.requireNonNull(
                        simulation.cluster().groups().homeLeader())
                .status()
                .members();
        assertEquals(NODES, members.size());
        assertEquals(5, members.stream().filter(MemberInfo::voter).count());
    }
}
