package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * A Raft group of a {@link TestCluster}:
 *
 * <pre>{@code
 * TestGroup berlin = cluster.createGroup("berlin", "stock");
 * berlin.send("add", "chair", 2);
 * int killed = berlin.killLeader();
 * assertEquals(1, berlin.send("take", "chair", 1).asLong());
 * cluster.restart(killed);
 * }</pre>
 */
public final class TestGroup {
    private final TestCluster cluster;
    private final List<Node> nodes;
    private final String group;

    /** @param nodes a live view of the cluster's nodes */
    TestGroup(TestCluster cluster, List<Node> nodes, String group) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.group = group;
    }

    /**
     * Waits until the group has a leader.
     *
     * @return the number of the leader's node, from 0
     */
    public int leader() {
        int[] found = {-1};
        TestCluster.await("a leader of the group '" + group + "'", () -> {
            found[0] = findLeader().orElse(-1);
            return found[0] >= 0;
        });
        return found[0];
    }

    private OptionalInt findLeader() {
        return IntStream.range(0, nodes.size())
                .filter(number -> leads(nodes.get(number)))
                .findFirst();
    }

    private boolean leads(Node node) {
        return node.status().role() != Role.SHUTDOWN
                && node.groups()
                        .replica(group)
                        .filter(replica -> replica.status().role() == Role.LEADER)
                        .isPresent();
    }

    /**
     * Sends a command to the group's leader, and retries at the next leader if the command was refused because of an
     * election.
     *
     * @param name the command's name
     * @param arguments a {@code byte[]} is sent unchanged, any other object as text
     * @return the reply; {@code UNKNOWN} if the leader failed while it executed the command
     */
    public Result send(String name, Object... arguments) {
        cluster.record(group, Command.of(name, arguments));
        return TestCluster.sendUntilAccepted(() -> clientOn(nodes.get(leader())), name, arguments);
    }

    /**
     * Returns a proxy for the group's {@linkplain Client#as(Class) typed service}, which follows the group's leader.
     *
     * @param service the service's interface
     * @param <T> the service's interface
     * @return the proxy
     */
    public <T> T as(Class<T> service) {
        return client().as(service, TestCluster.TIMEOUT);
    }

    /**
     * Opens a client that sends each command to the node that leads the group at the moment. While no node leads, the
     * client refuses commands with {@code CLUSTERDOWN}; its proxies retry those commands.
     *
     * @return the client
     */
    public Client client() {
        return new LeaderFollowingClient(this::leadingNode, this::clientOn, command -> cluster.record(group, command));
    }

    private Optional<Node> leadingNode() {
        return findLeader().stream().mapToObj(nodes::get).findFirst();
    }

    private Client clientOn(Node node) {
        return node.groups().client(group);
    }

    /**
     * Stops the node of the group's leader at once, with all its replicas, as if its process had died.
     *
     * @return the killed node's number, for {@link TestCluster#restart}
     */
    public int killLeader() {
        int leader = leader();
        cluster.kill(leader);
        return leader;
    }
}
