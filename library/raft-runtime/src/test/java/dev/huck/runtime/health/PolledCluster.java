package dev.huck.runtime.health;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.NodeDetails;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.process.VersionHold;
import dev.huck.runtime.testing.ManualEventThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The pollers of several nodes on a network in virtual time. A node's id is one letter, and equals its address. */
final class PolledCluster {
    private static final long MILLI = 1_000_000;
    private static final int MTU = 1_500;

    /** The directions, such as {@code ab}, in which all frames are lost. */
    final Set<String> cut = new HashSet<>();

    /** The directions in which large frames are lost. */
    final Set<String> narrow = new HashSet<>();

    final List<NodeProblem> ownProblems = new ArrayList<>();

    /** The problems in the results of all polls at all nodes. */
    final Set<NodeProblem> everReported = new HashSet<>();

    GroupDirectory directory = GroupDirectory.EMPTY;
    Function<String, List<ReplicaState>> replicas;
    int delayMillis = 1;
    int protocol = 5;
    int electionTimeoutMillis = 1_000;
    long sentBytes;

    private final List<String> ids;
    private final ManualEventThread thread = new ManualEventThread();
    private final Map<String, HealthPoller> pollers = new HashMap<>();

    /** Starts nodes that all vote, and follow the first. */
    PolledCluster(String... nodes) {
        ids = List.of(nodes);
        replicas = id -> List.of(new ReplicaState(0, "default", ReplicaState.Condition.HEALTHY, 1, nodes[0], 1, ids));
        ids.forEach(this::start);
    }

    void start(String id) {
        HealthPoller poller = new HealthPoller(new Node(id), thread, thread.now());
        pollers.put(id, poller);
        poller.start();
    }

    void stop(String id) {
        pollerOf(id).close();
    }

    private HealthPoller pollerOf(String id) {
        return Objects.requireNonNull(pollers.get(id));
    }

    void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            thread.run();
            thread.advanceTime(10 * MILLI);
        }
        thread.run();
    }

    ClusterHealth poll(String id) {
        CompletableFuture<ClusterHealth> health = pollerOf(id).poll().toCompletableFuture();
        for (int step = 0; step < electionTimeoutMillis / 4 && !health.isDone(); step++) {
            pass(10);
        }
        assertTrue(health.isDone());
        return health.join();
    }

    /** Returns what a node has found out without being asked. */
    ClusterHealth last(String id) {
        return Objects.requireNonNull(pollerOf(id).last());
    }

    private final class Node implements HealthPoller.LocalNode {
        private final String id;

        Node(String id) {
            this.id = id;
        }

        @Override
        public long nanoTime() {
            return thread.now();
        }

        @Override
        public long electionTimeoutNanos() {
            return electionTimeoutMillis * MILLI;
        }

        @Override
        public NodeStatus status() {
            List<MemberInfo> members = ids.stream()
                    .map(each -> new MemberInfo(
                            each,
                            each.charAt(0),
                            each,
                            Voting.VOTER,
                            new MemberInfo.Versions(1, protocol),
                            new MemberInfo.Versions(1, 1),
                            OptionalLong.empty()))
                    .toList();
            ConfigurationInfo configuration = new ConfigurationInfo(1, true, false, false, protocol, 1);
            return new NodeStatus(
                    id, id.charAt(0), 7, Role.FOLLOWER, 1, Optional.empty(), 0, 0, 0, 0, members, configuration);
        }

        @Override
        public String address() {
            return id;
        }

        @Override
        public GroupDirectory directory() {
            return directory;
        }

        @Override
        public long run() {
            return 0;
        }

        @Override
        public VersionHold hold() {
            return new VersionHold(Options.builder().build());
        }

        @Override
        public NodeReport report() {
            return new NodeReport(
                    replicas.apply(id),
                    new NodeDetails("version of " + id, Duration.ofSeconds(9), 1, 2, 3, 4, 5),
                    ownProblems.stream()
                            .filter(problem -> problem.node().equals(id))
                            .toList());
        }

        @Override
        public void send(String address, byte[] frame) {
            sentBytes += frame.length;
            if (!cut.contains(id + address) && (frame.length <= MTU || !narrow.contains(id + address))) {
                thread.schedule(delayMillis * MILLI, () -> pollerOf(address).received(frame));
            }
        }

        @Override
        public void sendProbe(String address, byte[] frame) {
            send(address, frame);
        }

        @Override
        public void polled(ClusterHealth health, GroupDirectory polledDirectory) {
            everReported.addAll(health.problems());
        }
    }
}
