package dev.huck.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.NodeAttributes;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.health.ReplicaState.Condition;
import dev.huck.runtime.process.VersionHold;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the poller of the node {@code a}. The members' addresses equal their ids. */
class HealthPollerTest {
    private static final long MILLI = 1_000_000;
    private static final long RUN = 42;
    private static final List<String> NODES = List.of("a", "b", "c");

    private final ManualEventThread thread = new ManualEventThread();
    private final HealthPoller poller = new HealthPoller(new Node(), thread, 0);
    /** What the nodes reply; a node without an entry does not. */
    private final Map<String, List<ReplicaState>> states = new HashMap<>();

    private final VersionHold hold =
            new VersionHold(Options.builder().holdVersion(true).build());
    private final List<ClusterHealth> results = new ArrayList<>();
    private GroupDirectory directory = GroupDirectory.EMPTY;
    private int sent;

    private final class Node implements HealthPoller.LocalNode {
        @Override
        public long nanoTime() {
            return thread.now();
        }

        @Override
        public long electionTimeoutNanos() {
            return 1000 * MILLI;
        }

        @Override
        public NodeStatus status() {
            List<MemberInfo> members = NODES.stream()
                    .map(id -> new MemberInfo(
                            id,
                            id.charAt(0),
                            id,
                            Voting.VOTER,
                            new MemberInfo.Versions(1, 6),
                            new MemberInfo.Versions(1, 1),
                            OptionalLong.empty()))
                    .toList();
            ConfigurationInfo configuration = new ConfigurationInfo(1, true, false, false, 4, 1);
            return new NodeStatus("a", 'a', 7, Role.FOLLOWER, 1, Optional.empty(), 0, 0, 0, 0, members, configuration);
        }

        @Override
        public String address() {
            return "a";
        }

        @Override
        public GroupDirectory directory() {
            return directory;
        }

        @Override
        public long run() {
            return RUN;
        }

        @Override
        public VersionHold hold() {
            return hold;
        }

        @Override
        public NodeReport report() {
            return NodeReport.of(Objects.requireNonNull(states.get("a")));
        }

        @Override
        public void send(String address, byte[] frame) {
            sent++;
            sendProbe(address, frame);
        }

        @Override
        public void sendProbe(String address, byte[] frame) {
            List<ReplicaState> replicas = states.get(address);
            long poll = Objects.requireNonNull(HealthFrame.decode(frame)).poll();
            if (replicas != null) {
                poller.received(new HealthFrame(
                                7,
                                HealthFrame.Type.REPLY,
                                poll,
                                address.charAt(0),
                                address,
                                null,
                                NodeReport.of(replicas))
                        .encode());
            }
        }

        @Override
        public void polled(ClusterHealth health, GroupDirectory polledDirectory) {
            results.add(health);
        }
    }

    private static ReplicaState replica(Condition condition, String leader) {
        return new ReplicaState(0, "default", condition, 1, leader, 1, NODES);
    }

    private void follow(String leader, String... nodes) {
        states.clear();
        for (String node : nodes) {
            states.put(node, List.of(replica(Condition.HEALTHY, leader)));
        }
    }

    private void useGroupOn(List<String> nodes, Map<String, NodeAttributes> attributes) {
        GroupRecord group = new GroupRecord(
                1,
                "orders",
                "default",
                5,
                true,
                new GroupRecord.Placement(nodes, false, 1),
                new GroupRecord.Leadership(nodes.get(0), 1, nodes.get(0)),
                nodes.stream()
                        .map(node -> new ReplicaRecord(node.charAt(0), node, ReplicaRecord.State.VOTER, 9))
                        .toList());
        directory = new GroupDirectory(
                200,
                new TreeMap<>(Map.of("orders", group)),
                new TreeSet<>(),
                false,
                0,
                GroupDirectory.EMPTY.shards(),
                new TreeMap<>(attributes));
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 50) {
            thread.run();
            thread.advanceTime(50 * MILLI);
        }
        thread.run();
    }

    private ClusterHealth poll() {
        CompletableFuture<ClusterHealth> health = poller.poll().toCompletableFuture();
        for (int step = 0; step < 50 && !health.isDone(); step++) {
            pass(50);
        }
        assertTrue(health.isDone());
        return health.join();
    }

    @Test
    void clusterWithOneGroupPollsRarely() {
        follow("b", "a", "b", "c");
        assertEquals(Optional.of("b"), poll().groups().get(0).leader());
        assertTrue(poller.recent().toCompletableFuture().isDone());
        pass(62_000);
        assertEquals(2 * 13, sent);
        assertNull(poller.latest());
    }

    @Test
    void clusterWithGroupsKeepsPollingAndKnowsAGroupWithoutLivingReplicas() {
        follow("b", "a", "b");
        useGroupOn(List.of("c"), Map.of());
        poller.pollIfDue();
        pass(10_000);
        assertTrue(results.size() >= 7 && results.size() <= 10, results.size() + " polls");
        assertEquals(List.of("orders"), Objects.requireNonNull(poller.latest()).groupsWith(Problem.UNAVAILABLE));
    }

    @Test
    void electionIsAnOutageOnlyIfItLasts() {
        follow("", "a", "b", "c");
        assertEquals(List.of(), poll().groups().get(0).problems());
        pass(2_000);
        assertTrue(results.stream()
                .allMatch(health -> health.groupsWith(Problem.UNAVAILABLE).isEmpty()));
        pass(2_000);
        assertEquals(List.of("default"), results.get(results.size() - 1).groupsWith(Problem.UNAVAILABLE));

        follow("b", "a", "b", "c");
        assertEquals(List.of(), poll().groups().get(0).problems());
        follow("", "a", "b", "c");
        assertEquals(List.of(), poll().groups().get(0).problems());
    }

    @Test
    void leaderWithoutAMajorityIsNoLeader() {
        follow("a", "a");
        assertEquals(List.of("default"), poll().groupsWith(Problem.UNAVAILABLE));
    }

    @Test
    void groupThatTheDirectoryLacksStillNeedsItsNode() {
        follow("b", "a", "b", "c");
        states.put(
                "c",
                List.of(
                        replica(Condition.HEALTHY, "b"),
                        new ReplicaState(4, "orders", Condition.HEALTHY, 1, "c", 1, List.of("c"))));
        assertEquals(
                Optional.of("these groups would have no majority without c: orders (has one voter and needs three to"
                        + " spare one)"),
                poll().objectionToStopping(List.of("c")));
    }

    @Test
    void voterThatCatchesUpIsNoSpareButMayBeNeeded() {
        follow("b", "a", "b");
        states.put("c", List.of(replica(Condition.NOT_READY, "b")));
        assertEquals(List.of("default"), poll().groupsThatNeed(List.of("a")));
        assertEquals(Optional.empty(), poll().objectionToStopping(List.of("c")));
        assertFalse(poll().objectionToStopping(List.of("misspelt")).isEmpty());

        states.remove("b");
        assertEquals(List.of("default"), poll().groupsThatNeed(List.of("c")));
    }

    @Test
    void groupWithItsMajorityInOneZoneIsNotSpread() {
        follow("b", "a", "b", "c");
        NodeAttributes east = new NodeAttributes("east", 1, false);
        useGroupOn(List.of("a", "c"), Map.of("a", east, "b", east, "c", new NodeAttributes("west", 1, false)));
        assertEquals(List.of("default"), poll().groupsWith(Problem.NOT_SPREAD));
    }

    @Test
    void releaseThatWasMeantForAnEarlierProcessLeavesTheHold() {
        release(RUN - 1);
        assertEquals(VersionHold.Reason.UNTIL_RAISED, hold.reason());
        release(RUN);
        assertEquals(VersionHold.Reason.NONE, hold.reason());
    }

    private void release(long run) {
        poller.received(
                new HealthFrame(7, HealthFrame.Type.RELEASE_REQUEST, run, 'b', "b", null, NodeReport.EMPTY).encode());
        thread.run();
    }

    @Test
    void damagedFrameIsDropped() {
        byte[] frame = new HealthFrame(
                        7,
                        HealthFrame.Type.REPLY,
                        1,
                        2,
                        "b",
                        null,
                        NodeReport.of(List.of(replica(Condition.FAILING, "b"))))
                .encode();
        frame[frame.length / 2] ^= 1;
        assertNull(HealthFrame.decode(frame));
    }
}
