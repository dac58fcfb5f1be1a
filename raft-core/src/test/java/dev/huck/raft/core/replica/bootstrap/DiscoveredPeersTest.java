package dev.huck.raft.core.replica.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.replica.bootstrap.DiscoveredPeers.DiscoveredPeer;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.BootstrapAnnouncement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiscoveredPeersTest {
    private static final Member SELF = member(1, "a", SupportedVersions.CURRENT);

    private final DiscoveredPeers discovered = new DiscoveredPeers(SELF, 3);

    private static Member member(long store, String name, SupportedVersions versions) {
        return new Member(store, name, name + ":7481", VotingStatus.JOINING, versions);
    }

    private void discover(Member other, int expect, String... known) {
        BootstrapAnnouncement said = new BootstrapAnnouncement(false, "", expect, other, 0, List.of(known));
        discovered.add(other.storeId(), new DiscoveredPeer(other.address(), false, said, 0));
    }

    private void assertObstacle(String part) {
        String obstacle = String.valueOf(discovered.obstacle());
        assertTrue(obstacle.contains(part), obstacle);
    }

    @Test
    void mismatchedExpectOptionIsReportedWithBothValues() {
        discover(member(2, "b", SupportedVersions.CURRENT), 3);
        assertNull(discovered.obstacle());
        discover(member(3, "c", SupportedVersions.CURRENT), 5);
        assertObstacle("this node expects 3 nodes, and c at c:7481 expects 5");
    }

    @Test
    void nodeWithoutExpectOptionNeitherBlocksNorTakesPartInBootstrap() {
        discover(member(2, "b", SupportedVersions.CURRENT), 0);
        assertNull(discovered.obstacle());
        assertEquals(List.of(), discovered.bootstrapStates());
    }

    @Test
    void duplicateNodeIdPreventsBootstrap() {
        discovered.add(
                2,
                new DiscoveredPeer(
                        "b:7481",
                        false,
                        new BootstrapAnnouncement(
                                false,
                                "",
                                3,
                                new Member(2, "a", "b:7481", VotingStatus.JOINING, SupportedVersions.CURRENT),
                                0,
                                List.of()),
                        0));
        assertObstacle("two nodes have the id a, one of them at b:7481");
    }

    @Test
    void incompatibleBuildPreventsBootstrap() {
        discover(member(2, "b", new SupportedVersions(1, 3, 2, 2)), 3);
        assertObstacle("b at b:7481 runs a build that does not understand this one");
    }

    @Test
    void nodeRestartedWithEmptyDirectoryReplacesItsOldRecord() {
        discover(member(2, "b", SupportedVersions.CURRENT), 3);
        discover(member(9, "b", SupportedVersions.CURRENT), 3);
        assertNull(discovered.obstacle());
        assertEquals(1, discovered.bootstrapStates().size());
    }

    @Test
    void silentNodeIsForgottenAfterExpiry() {
        discover(member(2, "b", SupportedVersions.CURRENT), 3, "c:7481");
        assertEquals(Set.of("c:7481"), discovered.gossipedAddresses());
        discovered.removeExpired(TimeUnit.SECONDS.toNanos(6));
        assertEquals(List.of(), discovered.allAddresses());
        assertEquals(Set.of(), discovered.gossipedAddresses());
    }

    @ParameterizedTest
    @CsvSource({"5, 5, 2, 2", "1, 2, 2, 2", "3, 4, 3, 3", "3, 4, 1, 1"})
    void rangeOfVersionsThatLiesAboveOrBelowThisNodesPreventsBootstrap(
            int protocolMin, int protocolMax, int machineMin, int machineMax) {
        DiscoveredPeers narrow = new DiscoveredPeers(member(1, "a", new SupportedVersions(3, 4, 2, 2)), 3);
        Member other = member(2, "b", new SupportedVersions(protocolMin, protocolMax, machineMin, machineMax));
        narrow.add(2, peer(other));
        assertEquals(
                "b at b:7481 runs a build that does not understand this one: start all with the same",
                narrow.obstacle());
    }

    private static DiscoveredPeer peer(Member other) {
        return new DiscoveredPeer(
                other.address(), false, new BootstrapAnnouncement(false, "", 3, other, 0, List.of()), 0);
    }

    @Test
    void nodeThatAdvertisesThisNodesAddressPreventsBootstrap() {
        discover(new Member(2, "b", "a:7481", VotingStatus.JOINING, SupportedVersions.CURRENT), 3);
        assertObstacle("another node says that it is at a:7481 too");
    }

    @Test
    void nodeWithoutAnIdOfItsOwnIsNamedByItsAddress() {
        assertEquals(
                "b:7481",
                peer(new Member(2, "b:7481", "b:7481", VotingStatus.JOINING, SupportedVersions.CURRENT))
                        .toString());
        assertEquals("b:7481", new DiscoveredPeer("b:7481", true, null, 0).toString());
    }

    @Test
    void atMost256NodesAreKept() {
        for (long store = 2; store <= 258; store++) {
            discover(member(store, "n" + store, SupportedVersions.CURRENT), 3);
        }
        assertEquals(256, discovered.candidates().size());
        assertNull(discovered.get(258));
    }
}
