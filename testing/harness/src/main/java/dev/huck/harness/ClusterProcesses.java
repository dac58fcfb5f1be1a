package dev.huck.harness;

import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cluster of node processes on this machine, with methods that wait for a leader, for voters and for replication. */
public final class ClusterProcesses implements AutoCloseable {
    /** The timeout of every wait; equal to {@link Await#TIMEOUT}. */
    public static final Duration TIMEOUT = Await.TIMEOUT;

    /**
     * Election timeouts so long that a busy machine neither triggers an election nor aborts a leadership transfer or a
     * membership change.
     */
    public static final List<String> LONG_TIMEOUTS =
            List.of("--election-timeout-min", "5s", "--election-timeout-max", "8s");

    private final Path folder;
    private final NodeLocator locator;
    private final List<String> options;
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
    private int createdNodes;
    private String launcher = "clone";
    private String jvmFlags = NodeProcess.FAST_START_JVM_FLAGS;
    private NodeProcess.ConnectionFactory dialer = NodeProcess.ConnectionFactory.PLAIN;
    private Consumer<NodeProcess> customizer = node -> {};

    /**
     * Creates an empty cluster whose nodes will listen on the loopback interface.
     *
     * @param folder the parent of the nodes' folders
     * @param options the command-line options of every node
     */
    public ClusterProcesses(Path folder, String... options) {
        this(folder, () -> new NodeLocation("127.0.0.1", Ports.free(), List.of()), options);
    }

    /** Creates an empty cluster whose nodes get their addresses from the given locator. */
    public ClusterProcesses(Path folder, NodeLocator locator, String... options) {
        this.folder = folder;
        this.locator = locator;
        this.options = List.of(options);
    }

    /**
     * Creates an empty cluster for a test that kills no leader: the leader changes only by a transfer, and commands
     * wait for the new leader.
     */
    public static ClusterProcesses withStableLeader(Path folder, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(LONG_TIMEOUTS);
        all.addAll(List.of("--leader-patience", "15s"));
        return new ClusterProcesses(folder, all.toArray(String[]::new));
    }

    /**
     * The address at which a node runs, and the command that starts the node there.
     *
     * @param host the address on which the node listens
     * @param port the port on which the node listens
     * @param commandPrefix a command that wraps the launcher, such as {@code ip netns exec}; may be empty
     */
    public record NodeLocation(String host, int port, List<String> commandPrefix) {}

    /** Allocates the address of each new node. */
    @FunctionalInterface
    public interface NodeLocator {
        NodeLocation next() throws Exception;
    }

    /**
     * Starts all missing nodes at once, and waits until the cluster has {@code size} members that have caught up. The
     * first node of a new cluster creates the cluster and leads; the other nodes join through the first, in any order.
     */
    public ClusterProcesses grow(int size) throws Exception {
        return closeOnFailure(() -> {
            List<NodeProcess> added = new ArrayList<>();
            while (nodes.size() < size) {
                NodeProcess node = prepareJoining();
                node.launch();
                added.add(node);
            }
            for (NodeProcess node : added) {
                node.awaitListening();
            }
            return awaitComplete(size);
        });
    }

    /**
     * Like {@link #grow}, but each node has joined before the next starts, so the members are in the order of
     * {@link #nodes}.
     */
    public ClusterProcesses growOneByOne(int size) throws Exception {
        do {
            grow(Math.min(size, nodes.size() + 1));
        } while (nodes.size() < size);
        return this;
    }

    private ClusterProcesses awaitComplete(int size) throws Exception {
        awaitMembers(size);
        awaitCommittedConfiguration();
        awaitCaughtUp();
        return this;
    }

    /**
     * Kills all nodes if the start fails, because {@code try (var cluster = new ClusterProcesses(…).grow(3))} would not
     * close the cluster then.
     */
    private ClusterProcesses closeOnFailure(Callable<ClusterProcesses> start) throws Exception {
        try {
            return start.call();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Starts one more node, which joins through the first live node. Does not wait until the new node is a voter. */
    public NodeProcess add(String... extraOptions) throws Exception {
        return prepareJoining(extraOptions).start();
    }

    private NodeProcess prepareJoining(String... extraOptions) throws Exception {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of(extraOptions));
        List<NodeProcess> alive = alive();
        if (!alive.isEmpty() && !all.contains("--discover")) {
            all.addAll(List.of("-j", alive.get(0).address()));
        }
        return prepare(all);
    }

    /** Adds a node with exactly the given options, without starting its process. */
    public NodeProcess prepare(List<String> all) throws Exception {
        NodeLocation place = locator.next();
        NodeProcess node = new NodeProcess(folder.resolve("node" + ++createdNodes), place.host(), place.port(), all);
        nodes.add(node.launcher(launcher)
                .wrapWith(place.commandPrefix())
                .jvm(jvmFlags)
                .connectWith(dialer));
        customizer.accept(node);
        return node;
    }

    /** Sets the launcher in {@code bin} for nodes that are added later; the default is {@code clone}. */
    public ClusterProcesses launcher(String name) {
        launcher = name;
        return this;
    }

    /** Sets the JVM flags for nodes that are added later; they replace the launcher's flags. */
    public void jvm(String flags) {
        jvmFlags = flags;
    }

    /** Sets how the test connects to nodes that are added later. */
    public ClusterProcesses connectWith(NodeProcess.ConnectionFactory other) {
        dialer = other;
        return this;
    }

    /** Sets what is done to each node that is added later, before its first start. */
    public void customizeWith(Consumer<NodeProcess> other) {
        customizer = other;
    }

    /** Returns the command-line options that all nodes share. */
    public List<String> options() {
        return options;
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    public List<NodeProcess> alive() {
        return nodes.stream().filter(NodeProcess::isAlive).toList();
    }

    public List<NodeProcess> others(NodeProcess one) {
        return alive().stream().filter(node -> node != one).toList();
    }

    /** Waits for a node that reports itself as leader and that a majority of the live nodes name as leader. */
    public NodeProcess awaitLeader() throws Exception {
        return awaitLeader(alive());
    }

    public NodeProcess awaitLeader(List<NodeProcess> among) throws Exception {
        return await("a leader", () -> {
            for (NodeProcess node : among) {
                if (node.stats().getOrDefault("state", "").equals("Leader")
                        && 2
                                        * among.stream()
                                                .filter(other -> follows(other, node))
                                                .count()
                                > among.size()) {
                    return node;
                }
            }
            return null;
        });
    }

    private static boolean follows(NodeProcess node, NodeProcess leader) {
        try {
            return leader.address().equals(node.ask("RAFTLEADER"));
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits until the cluster has exactly {@code count} members, all of them voters. */
    public void awaitVoters(int count) throws Exception {
        await(count + " voters", () -> {
            for (NodeProcess node : alive()) {
                Map<String, String> raft = node.info("raft");
                if (raft.getOrDefault("raft_role", "").equals("leader")) {
                    boolean whole =
                            raft.getOrDefault("raft_num_voting_nodes", "").equals("" + count)
                                    && raft.getOrDefault("raft_num_nodes", "").equals("" + count);
                    return whole ? node : null;
                }
            }
            return null;
        });
    }

    /**
     * Waits until the cluster has exactly {@code count} members, and none is still becoming a voter. With groups, a cluster of
     * more than five nodes makes the others learners.
     */
    public void awaitMembers(int count) throws Exception {
        Await.until(count + " members", () -> {
            for (NodeProcess node : alive()) {
                Map<String, String> raft = node.info("raft");
                if (raft.getOrDefault("raft_role", "").equals("leader")) {
                    int voters = Integer.parseInt(raft.getOrDefault("raft_num_voting_nodes", "0"));
                    // Ratis reports a joining node as a learner.
                    return raft.getOrDefault("raft_num_nodes", "").equals("" + count)
                            && voters >= Math.min(count, 3)
                            && (voters == count
                                    || (node.ask("RAFT", "CONFIG") instanceof List<?> config
                                            && !config.toString().contains("joining")));
                }
            }
            return false;
        });
    }

    /**
     * Waits until the last membership change is committed. A new voter is counted before the commit, but until then
     * further changes are refused, and the old voters still need a quorum of their own.
     */
    public void awaitCommittedConfiguration() throws Exception {
        await("a settled configuration", () -> {
            return awaitLeader().ask("RAFT", "CONFIG") instanceof List<?> config
                            && config.get(config.indexOf("state") + 1).equals("settled")
                            && config.get(config.indexOf("committed") + 1).equals("yes")
                    ? config
                    : null;
        });
    }

    /**
     * Waits until every live node has applied the leader's current last log entry. The commit index would not do as a
     * target: a new leader learns it only when the first entry of its term is committed.
     */
    public void awaitCaughtUp() throws Exception {
        NodeProcess leader = awaitLeader();
        long goal = Long.parseLong(leader.stats().getOrDefault("last_log_index", "0"));
        await("all nodes to apply index " + goal, () -> {
            for (NodeProcess node : alive()) {
                if (Long.parseLong(node.stats().getOrDefault("applied_index", "-1")) < goal) {
                    return null;
                }
            }
            return leader;
        });
    }

    /** Waits until the named field of the leader's {@code RAFT CONFIG} has the wanted value. */
    public void awaitConfig(String name, Object wanted) throws Exception {
        await(name + " " + wanted, () -> {
            return awaitLeader().ask("RAFT", "CONFIG") instanceof List<?> config
                            && wanted.equals(config.get(config.indexOf(name) + 1))
                    ? config
                    : null;
        });
    }

    /** Waits until a node has recovered the log entries that it may have lost. */
    public static void awaitRecovered(NodeProcess node) throws Exception {
        await(
                "the node to recover",
                () -> node.info("raft").getOrDefault("raft_recovering", "").equals("no") ? node : null);
    }

    /** Polls until the condition returns a non-null value; see {@link Await#value}. */
    public static <T> T await(String what, Callable<@Nullable T> condition) throws Exception {
        return Await.value(what, condition);
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
    }
}
