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
import org.jspecify.annotations.Nullable;

/** Nodes in processes of their own on this machine, and what one wants to know of them. */
public final class ClusterProcesses implements AutoCloseable {
    /** The same as {@link Await#TIMEOUT}. */
    public static final Duration PATIENCE = Await.TIMEOUT;

    /** Options with which a busy machine neither causes an election nor makes a hand-over or a change of members give up. */
    public static final List<String> LONG_TIMEOUTS =
            List.of("--election-timeout-min", "5s", "--election-timeout-max", "8s");

    private final Path folder;
    private final Places places;
    private final List<String> options;
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
    private int made;
    private String launcher = "clone";
    private String jvmFlags = NodeProcess.QUICK_JVM;
    private NodeProcess.Dialer dialer = NodeProcess.Dialer.PLAIN;

    /**
     * No nodes yet.
     *
     * @param folder takes a folder for each
     * @param options for each
     */
    public ClusterProcesses(Path folder, String... options) {
        this(folder, () -> new Place("127.0.0.1", Ports.free(), List.of()), options);
    }

    /** The same, on other addresses than loopback's. */
    public ClusterProcesses(Path folder, Places places, String... options) {
        this.folder = folder;
        this.places = places;
        this.options = List.of(options);
    }

    /** No nodes yet, for a test in which no leader dies: one leads until it hands over, and commands wait for the next. */
    public static ClusterProcesses steady(Path folder, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(LONG_TIMEOUTS);
        all.addAll(List.of("--leader-patience", "15s"));
        return new ClusterProcesses(folder, all.toArray(String[]::new));
    }

    /**
     * Where a node is to run.
     *
     * @param host the address on which it listens
     * @param port the port
     * @param through the program that starts it there; empty if none is needed
     */
    public record Place(String host, int port, List<String> through) {}

    /** Finds a place for one more node. */
    @FunctionalInterface
    public interface Places {
        Place next() throws Exception;
    }

    /**
     * Starts all missing nodes at once, and waits until that many vote and know it. The first node of a new cluster creates it
     * and leads; the others join through it, in any order.
     */
    public ClusterProcesses grow(int size) throws Exception {
        return orClose(() -> {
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

    /** The same, but each node votes before the next one starts, so the members are in the order of {@link #nodes}. */
    public ClusterProcesses growOneByOne(int size) throws Exception {
        do {
            grow(Math.min(size, nodes.size() + 1));
        } while (nodes.size() < size);
        return this;
    }

    private ClusterProcesses awaitComplete(int size) throws Exception {
        awaitVoters(size);
        awaitSettled();
        awaitCaughtUp();
        return this;
    }

    /** Kills all nodes after a failure: in {@code try (var cluster = new ClusterProcesses(…).grow(3))} nobody else can. */
    private ClusterProcesses orClose(Callable<ClusterProcesses> start) throws Exception {
        try {
            return start.call();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Starts one more node, which joins through the first that is alive, and does not wait until it votes. */
    public NodeProcess add(String... more) throws Exception {
        return prepareJoining(more).start();
    }

    private NodeProcess prepareJoining(String... more) throws Exception {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of(more));
        List<NodeProcess> alive = alive();
        if (!alive.isEmpty() && !all.contains("--discover")) {
            all.addAll(List.of("-j", alive.get(0).address()));
        }
        return prepare(all);
    }

    /** One more node, not started yet, with all its options. */
    public NodeProcess prepare(List<String> all) throws Exception {
        Place place = places.next();
        NodeProcess node = new NodeProcess(folder.resolve("node" + ++made), place.host(), place.port(), all);
        nodes.add(node.launcher(launcher).through(place.through()).jvm(jvmFlags).askedBy(dialer));
        return node;
    }

    /** From now on starts nodes with that launcher of {@code bin} in place of {@code clone}. */
    public ClusterProcesses launcher(String name) {
        launcher = name;
        return this;
    }

    /** From now on starts nodes with these flags for the JVM in place of the launcher's. */
    public void jvm(String flags) {
        jvmFlags = flags;
    }

    /** Nodes that are started from now on are asked through such connections. */
    public ClusterProcesses askedBy(NodeProcess.Dialer other) {
        dialer = other;
        return this;
    }

    /** What every node is started with. */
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

    /** The node that leads, in its own opinion and in that of most others. */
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

    /** Waits until that many vote, and nobody else belongs to the cluster. */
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
     * Waits until the last change of members is committed. A new voter counts as one before that, but other changes are refused,
     * and the old voters still need a quorum of their own.
     */
    public void awaitSettled() throws Exception {
        await("a settled configuration", () -> {
            return awaitLeader().ask("RAFT", "CONFIG") instanceof List<?> config
                            && config.get(config.indexOf("state") + 1).equals("settled")
                            && config.get(config.indexOf("committed") + 1).equals("yes")
                    ? config
                    : null;
        });
    }

    /**
     * Waits until every live node has applied what the leader's log holds by now. What is committed would say too little:
     * who has just become leader learns that only when the entry that opens its term is committed.
     */
    public void awaitCaughtUp() throws Exception {
        NodeProcess leader = awaitLeader();
        long goal = Long.parseLong(leader.stats().getOrDefault("last_log_index", "0"));
        await("everybody at index " + goal, () -> {
            for (NodeProcess node : alive()) {
                if (Long.parseLong(node.stats().getOrDefault("applied_index", "-1")) < goal) {
                    return null;
                }
            }
            return leader;
        });
    }

    /** Waits until the leader's {@code RAFT CONFIG} has that value under that name. */
    public void awaitConfig(String name, Object wanted) throws Exception {
        await(name + " " + wanted, () -> {
            return awaitLeader().ask("RAFT", "CONFIG") instanceof List<?> config
                            && wanted.equals(config.get(config.indexOf(name) + 1))
                    ? config
                    : null;
        });
    }

    /** Waits until a node has got back what it may have forgotten. */
    public static void awaitRecovered(NodeProcess node) throws Exception {
        await(
                "the node recovered",
                () -> node.info("raft").getOrDefault("raft_recovering", "").equals("no") ? node : null);
    }

    /** The same as {@link Await#value}. */
    public static <T> T await(String what, Callable<@Nullable T> condition) throws Exception {
        return Await.value(what, condition);
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
    }
}
