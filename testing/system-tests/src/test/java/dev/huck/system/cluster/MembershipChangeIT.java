package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.BackgroundKeyWriter;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.TestScale;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests adding, removing and readmitting members, and transferring leadership, with real node processes. */
@Tag("long")
class MembershipChangeIT {
    private static final int KEYS = TestScale.of("huck.it.many.keys", 5_000, 100_000);

    /** Three voters with {@code --redirect try}, shared by the tests that do not change the membership. */
    @AutoClose
    private static ClusterProcesses shared;

    @TempDir
    Path folder;

    @BeforeAll
    static void startCluster(@TempDir Path folder) throws Exception {
        shared = ClusterProcesses.withStableLeader(folder, "--redirect", "try");
        shared.grow(3);
    }

    @Test
    void fourthNodeJoinsBySnapshotAndLeaderRemovesItself() throws Exception {
        String[] options = {"--snapshot-every", "1mb", "--log-tail", "16kb"};
        try (ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(folder, options).grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            KeyAssertions.writeKeys(leader, "base:", KEYS);
            KeyAssertions.compactLog(leader);

            try (BackgroundKeyWriter writer =
                    new BackgroundKeyWriter("live:", () -> cluster.nodes().subList(0, 3))) {
                writer.awaitMore(20);
                NodeProcess fourth = cluster.add();
                cluster.awaitVoters(4);
                assertTrue(
                        Long.parseLong(fourth.stats().getOrDefault("last_snapshot_index", "0")) > 0,
                        "the fourth node caught up without a snapshot: " + fourth.stats());

                cluster.awaitCommittedConfiguration();
                NodeProcess leaving = cluster.awaitLeader();
                assertEquals("OK", leaving.ask("RAFTREMOVEPEER", leaving.address()));
                long removed = System.nanoTime();
                ClusterProcesses.await("a leader without the one that left", () -> {
                    NodeProcess next = cluster.awaitLeader(cluster.others(leaving));
                    return next.stats().getOrDefault("num_peers", "").equals("2") ? next : null;
                });
                writer.awaitAcknowledgedSince(removed);
                writer.stop();

                NodeProcess next = cluster.awaitLeader(cluster.others(leaving));
                KeyAssertions.assertHasKeys(next, "base:", KEYS);
                KeyAssertions.assertHasKeys(next, writer);
                assertEquals(0, leaving.terminate(), leaving.stderr());
                assertEquals(0, fourth.terminate(), fourth.stderr());
                fourth.start();
            }
            // The comparison includes the data that was installed from a snapshot.
            KeyAssertions.assertSameDataOnAllNodes(cluster);
        }
    }

    @Test
    void newNodeGetsItsSnapshotFromALearnerInsteadOfTheLeader() throws Exception {
        String[] options = {"--log-tail", "16kb", "--snapshots-from-members"};
        try (ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(folder, options).grow(1)) {
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess learner = cluster.add("--learner");
            cluster.awaitCaughtUp(); // Otherwise the leader compacts its log before the learner has any entry.
            KeyAssertions.writeKeys(leader, "base:", KEYS);
            cluster.awaitCaughtUp(); // Otherwise the leader keeps the entries that the learner lacks.
            KeyAssertions.compactLog(leader);
            cluster.awaitCaughtUp();
            KeyAssertions.takeSnapshot(learner);
            NodeProcess third = cluster.add();
            ClusterProcesses.await(
                    "two voters",
                    () -> leader.info("raft")
                                    .getOrDefault("raft_num_voting_nodes", "")
                                    .equals("2")
                            ? leader
                            : null);
            assertTrue(Long.parseLong(third.stats().getOrDefault("last_snapshot_index", "0")) > 0, "" + third.stats());
            assertEquals("0", leader.stats().getOrDefault("sent_install_snapshot", "0"));
            assertTrue(
                    Long.parseLong(learner.stats().getOrDefault("sent_install_snapshot", "0")) > 0,
                    "" + learner.stats());
            KeyAssertions.assertSameDataOnAllNodes(cluster);
        }
    }

    @Test
    void joinedNodeRestartsWithUnchangedOptions() throws Exception {
        NodeProcess third = shared.nodes().get(2);
        assertEquals(0, third.terminate(), third.stderr());
        third.start();
        shared.awaitVoters(3);
        shared.awaitCaughtUp();
        assertEquals(6, ((List<?>) third.ask("RAFTPEERS")).size());
    }

    @Test
    void nodeJoinsThroughAFollower() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(2)) {
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess follower = cluster.others(leader).get(0);
            NodeProcess third =
                    new NodeProcess(folder.resolve("third"), Ports.free(), List.of("-j", "" + follower.port()));
            cluster.nodes().add(third.start());
            cluster.awaitVoters(3);
        }
    }

    @Test
    void followerRedirectsCommandsToTheLeader() throws Exception {
        NodeProcess leader = shared.awaitLeader();
        for (NodeProcess follower : shared.others(leader)) {
            assertEquals(new RespTestClient.ErrorReply("TRY " + leader.address()), follower.ask("SET", "k", "v"));
            assertEquals(new RespTestClient.ErrorReply("TRY " + leader.address()), follower.ask("GET", "k"));
            assertInstanceOf(RespTestClient.ErrorReply.class, follower.ask("RAFTREMOVEPEER", leader.address()));
        }
        assertEquals(new RespTestClient.ErrorReply("peer is unknown"), leader.ask("RAFTREMOVEPEER", "127.0.0.1:1"));
    }

    @Test
    void raftTransferMovesLeadershipToTheNamedVoter() throws Exception {
        try (ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(folder).grow(2)) {
            NodeProcess learner = cluster.add("--learner");
            NodeProcess leader = cluster.awaitLeader();
            // The reply has three pairs of address and role.
            ClusterProcesses.await(
                    "the learner among the members",
                    () -> ((List<?>) leader.ask("RAFTPEERS")).size() == 6 ? learner : null);
            NodeProcess transferee =
                    cluster.others(leader).get(cluster.others(leader).get(0) == learner ? 1 : 0);
            assertEquals(new RespTestClient.ErrorReply("TRY " + leader.address()), transferee.ask("RAFT", "TRANSFER"));
            assertEquals(
                    new RespTestClient.ErrorReply("peer is unknown"), leader.ask("RAFT", "TRANSFER", "127.0.0.1:1"));
            assertEquals(
                    new RespTestClient.ErrorReply("ERR " + learner.address() + " is not a voter, so it can't lead"),
                    leader.ask("RAFT", "TRANSFER", learner.address()));
            assertEquals("OK", leader.ask("SET", "k", "v"));
            assertEquals("OK", leader.ask("RAFT", "TRANSFER", transferee.address()));
            assertEquals(transferee, cluster.awaitLeader());
            assertEquals("v", transferee.ask("GET", "k"));
            assertEquals("OK", transferee.ask("RAFT", "TRANSFER"));
            assertEquals(leader, cluster.awaitLeader());
        }
    }

    @Test
    void raftAddPeerRejectsMalformedAddresses() throws Exception {
        for (String address :
                List.of("nonsense", "", "a:b:c", "127.0.0.1:0", "127.0.0.1:65536", "http://127.0.0.1:7481")) {
            assertEquals(
                    new RespTestClient.ErrorReply("ERR invalid address '" + address + "': expected host:port"),
                    shared.awaitLeader().ask("RAFTADDPEER", address));
        }
    }

    @Test
    void raftPeersReportsEveryMembersRoleEvenWithoutALeader() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(3)) {
            for (NodeProcess node : cluster.nodes()) {
                // Any member may answer the status poll too late, so the check is retried.
                ClusterProcesses.await("every member's role at " + node.address(), () -> {
                    NodeProcess leading = cluster.awaitLeader();
                    Map<Object, Object> roles = new TreeMap<>();
                    cluster.nodes()
                            .forEach(member -> roles.put(member.address(), member == leading ? "Leader" : "Follower"));
                    return roles.equals(peers(node)) ? roles : null;
                });
            }
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess killed = cluster.others(leader).get(0);
            NodeProcess left = cluster.others(leader).get(1);
            // The foreign cluster needs data and an operator's consent, or it would stop when members of another
            // cluster connect to its address.
            NodeProcess used = new NodeProcess(folder.resolve("stranger"), Ports.free(), List.of());
            try (used) {
                used.start();
                ClusterProcesses.await(
                        "a write on the foreign node", () -> "OK".equals(used.ask("SET", "k", "v")) ? used : null);
            }
            Files.delete(used.data().resolve("node.created"));
            killed.kill();
            leader.kill();
            try (NodeProcess foreignNode = used.movedToPort(killed.port()).start()) {
                assertTrue(foreignNode.isAlive());
                // The newly started node may answer too late, and the surviving node may have been elected meanwhile.
                Map<Object, Object> states = ClusterProcesses.await("the foreign node's status", () -> {
                    Map<Object, Object> now = peers(left);
                    return "Timeout".equals(now.get(killed.address())) || "Leader".equals(now.get(left.address()))
                            ? null
                            : now;
                });
                assertEquals("Timeout", states.get(leader.address()), states::toString);
                assertEquals("Invalid", states.get(killed.address()), states::toString);
                assertTrue(Set.of("Follower", "Candidate").contains(states.get(left.address())), states::toString);
            }
        }
    }

    private static Map<Object, Object> peers(NodeProcess node) throws IOException {
        List<?> list = (List<?>) node.ask("RAFTPEERS");
        Map<Object, Object> states = new TreeMap<>();
        for (int i = 0; i < list.size(); i += 2) {
            states.put(list.get(i), list.get(i + 1));
        }
        return states;
    }

    @Test
    void wipedVoterIsRefusedUntilItIsStartedWithReadmit() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(3)) {
            KeyAssertions.writeKeys(cluster.awaitLeader(), "base:", 1000);
            NodeProcess wiped = cluster.nodes().get(2); // This node was started with --join.
            wiped.kill();
            wipe(wiped.data());

            wiped.launch();
            assertEquals(1, wiped.awaitExit(), wiped.stderr());
            assertTrue(
                    wiped.stderr().contains("a member with id " + wiped.address() + " exists")
                            && wiped.stderr().contains("--readmit"),
                    wiped.stderr());
            wipe(wiped.data());

            wiped.start("--readmit");
            cluster.awaitCaughtUp(); // Until the wiped node is readmitted, the third voter is its old incarnation.
            cluster.awaitVoters(3);
            cluster.awaitCommittedConfiguration();
            KeyAssertions.assertHasKeys(cluster.awaitLeader(), "base:", 1000);
            KeyAssertions.assertSameDataOnAllNodes(cluster);
            // The readmitted node counts as a voter: it forms a quorum with only one other node.
            cluster.others(wiped).get(0).kill();
            NodeProcess leader = cluster.awaitLeader();
            assertEquals("OK", leader.askWithRetry("SET", "after", "all"));
        }
    }

    @Test
    void nodeStartedFromACopyOfARunningMembersDirectoryIsRefusedAndExits() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(3)) {
            NodeProcess original = cluster.nodes().get(2);
            assertEquals(0, original.terminate(), original.stderr());
            NodeProcess copy = new NodeProcess(folder.resolve("copy"), Ports.free(), List.of());
            copy(original.data(), copy.data());
            original.start();
            KeyAssertions.writeKeys(cluster.awaitLeader(), "base:", 1000);
            cluster.awaitCaughtUp();
            try (copy) {
                copy.launch();
                assertEquals(3, copy.awaitExit(), copy.stderr());
                assertTrue(copy.stderr().contains("this directory is an old copy"), copy.stderr());
            }
            // The cluster must not mistake the copy for the original member at a new address.
            cluster.others(original).get(0).kill();
            NodeProcess leader = cluster.awaitLeader();
            assertEquals("OK", leader.askWithRetry("SET", "after", "all"));
            assertEquals("after", ((List<?>) leader.askWithRetry("KEYS", "after")).get(0));
            assertTrue(original.isAlive());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Path target = to.resolve(from.relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(path, target);
                }
            }
        }
    }

    private static void wipe(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    @Test
    void nodeThatNeverJoinedPrintsAdviceWhenRestartedWithoutJoinOption() throws Exception {
        NodeProcess lost = new NodeProcess(folder.resolve("lost"), Ports.free(), List.of());
        try (lost;
                ClusterProcesses cluster =
                        ClusterProcesses.withStableLeader(folder).grow(1)) {
            lost.launch("-j", "" + Ports.free(), "--join-timeout", "100ms");
            assertEquals(3, lost.awaitExit(), lost.stderr());
            int before = lost.stderrLines().size();
            lost.start();
            List<String> lines = ClusterProcesses.await("the advice", () -> {
                List<String> all = lost.stderrLines().stream()
                        .skip(before)
                        .filter(line -> !line.contains(" * "))
                        .toList();
                return all.toString().contains("--join") ? all : null;
            });
            assertEquals(1, lines.size(), lost.stderr());
            assertTrue(
                    lines.get(0).contains("has never joined a cluster")
                            && lines.get(0).contains("RAFTADDPEER " + lost.address() + " at the leader")
                            && lines.get(0).contains("empty " + lost.data().toRealPath()),
                    lines.get(0));
            // The logged advice offers RAFTADDPEER or a restart with --join. This test uses RAFTADDPEER, which needs no
            // restart.
            assertEquals("OK", cluster.awaitLeader().ask("RAFTADDPEER", lost.address()));
            cluster.awaitVoters(2);
        }
    }
}
