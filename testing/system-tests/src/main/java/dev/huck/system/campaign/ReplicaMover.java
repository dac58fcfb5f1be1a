package dev.huck.system.campaign;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An impatient operator, who keeps moving replicas during one cycle with {@code RAFT GROUP PLACE}, {@code DRAIN} and
 * {@code REBALANCE} on random nodes. The operator often does not wait for the reply, so moves overlap and replace each other.
 */
final class ReplicaMover {
    private static final int MIN_WAIT_MILLIS = 300;
    private static final int MAX_WAIT_MILLIS = 2_000;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The errors that are caused by overlapping commands, and by nodes that are down or starting. */
    private static final Pattern EXPECTED_ERROR = Pattern.compile("a later change has placed|was cancelled|is drained"
            + "|does not respond|would be left|ended early|draining can't finish|^LOADING ");

    private final ClusterProcesses cluster;
    private final Random random;
    private final List<String> groups;
    private final Thread thread = new Thread(this::run, "mover");
    private final List<String> violations = new ArrayList<>();

    /** The voters that were last seen, each as a group's name and a node's id. */
    private Set<String> voters = new HashSet<>();

    private int moves;
    private volatile boolean stopped;

    /** A line of {@code RAFT GROUP LIST}. */
    private record ListedGroup(String name, List<?> nodes, List<?> voters) {
        static ListedGroup of(List<?> fields) {
            return new ListedGroup((String) field(fields, "name"), (List<?>) field(fields, "nodes"), (List<?>)
                    field(fields, "voters"));
        }

        boolean isSettled() {
            return nodes.size() == DataLayout.REPLICAS && Set.copyOf(nodes).equals(Set.copyOf(voters));
        }
    }

    /** Starts to move the replicas of a cluster whose nodes are all running. */
    ReplicaMover(ClusterProcesses cluster, long seed) throws Exception {
        this.cluster = cluster;
        this.random = new Random(seed);
        List<ListedGroup> listed = awaitList(cluster);
        this.groups = listed.stream().map(ListedGroup::name).toList();
        countMoves(listed);
        moves = 0;
        thread.setDaemon(true);
        thread.start();
    }

    /** Creates the groups of a layout, and waits until every group or shard has its replicas. */
    static void createGroups(ClusterProcesses cluster, DataLayout layout) throws Exception {
        for (String name : layout.groupNames()) {
            Await.until("the creation of " + name, () -> {
                Object reply = cluster.awaitLeader().ask("RAFT", "GROUP", "CREATE", name);
                if (reply instanceof RespTestClient.ErrorReply error
                        && !error.message().startsWith("EXISTS ")) {
                    if (RespTestClient.isTransient(error.message())) {
                        return false;
                    }
                    throw new IOException("the group " + name + " can't be created: " + error.message());
                }
                return true;
            });
        }
        Await.until("all groups to have " + DataLayout.REPLICAS + " voters", () -> {
            List<ListedGroup> listed = awaitList(cluster);
            return listed.size() >= Math.max(layout.groups(), layout.shards())
                    && listed.stream().allMatch(ListedGroup::isSettled);
        });
    }

    private void run() {
        try {
            while (!stopped) {
                move();
                countMoves(parseList(send("LIST")));
            }
        } catch (RuntimeException e) {
            violations.add("moving replicas failed: " + e);
        }
    }

    private void move() {
        List<String> nodes = new ArrayList<>(
                cluster.nodes().stream().map(NodeProcess::address).toList());
        Collections.shuffle(nodes, random);
        switch (random.nextInt(6)) {
            case 0 -> {
                send("DRAIN", nodes.get(0));
                send("CANCEL");
            }
            case 1 -> send("REBALANCE");
            default -> {
                String group = groups.get(random.nextInt(groups.size()));
                Object reply = send("PLACE", group, String.join(",", nodes.subList(0, DataLayout.REPLICAS)));
                if (reply instanceof RespTestClient.ErrorReply error
                        && error.message().contains("is drained")) {
                    send("CANCEL");
                }
            }
        }
    }

    /** Sends a subcommand of {@code RAFT GROUP} to any node; returns null if there is no reply in time. */
    private Object send(String... arguments) {
        NodeProcess node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        int timeout = random.nextInt(MIN_WAIT_MILLIS, MAX_WAIT_MILLIS);
        Object reply = null;
        try (RespTestClient wire = new RespTestClient(node.host(), node.port(), timeout)) {
            reply = wire.call(Stream.concat(Stream.of("RAFT", "GROUP"), Stream.of(arguments))
                    .toArray());
        } catch (IOException e) {
            LockSupport.parkNanos(RETRY_NANOS); // The node is down, or the move continues without the operator.
        }
        if (reply instanceof RespTestClient.ErrorReply error) {
            if (!RespTestClient.isTransient(error.message())
                    && !EXPECTED_ERROR.matcher(error.message()).find()) {
                violations.add("RAFT GROUP " + String.join(" ", arguments) + " failed: " + error.message());
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
        return reply;
    }

    private void countMoves(List<ListedGroup> listed) {
        if (listed.isEmpty()) {
            return;
        }
        Set<String> before = voters;
        voters = new HashSet<>();
        listed.forEach(group -> group.voters().forEach(node -> voters.add(group.name() + " " + node)));
        moves += (int) voters.stream().filter(voter -> !before.contains(voter)).count();
    }

    /** Stops giving commands. */
    void stop() throws InterruptedException {
        stopped = true;
        thread.join();
    }

    /** After {@link #stop}, waits until all moves have ended and left no folder behind; returns whether they have. */
    boolean awaitSettled() throws Exception {
        try {
            Await.until("all moves to end", () -> {
                List<ListedGroup> listed = awaitList(cluster);
                countMoves(listed);
                return listed.stream().allMatch(ListedGroup::isSettled)
                        && replicaFolders() == (long) DataLayout.REPLICAS * groups.size();
            });
            return true;
        } catch (AssertionError e) {
            violations.add(e.getMessage() + ": " + replicaFolders() + " folders, " + awaitList(cluster));
            return false;
        }
    }

    private long replicaFolders() throws IOException {
        long count = 0;
        for (NodeProcess node : cluster.nodes()) {
            Path ofRatis = node.data().resolve("ratis");
            Path parent = (Files.isDirectory(ofRatis) ? ofRatis : node.data()).resolve("groups");
            if (Files.isDirectory(parent)) {
                try (Stream<Path> folders = Files.list(parent)) {
                    count += folders.count();
                }
            }
        }
        return count;
    }

    /** Returns how many replicas were seen to become voters. Call after {@link #stop}. */
    int moves() {
        return moves;
    }

    /** Call after {@link #stop}. */
    List<String> violations() {
        return violations;
    }

    private static List<ListedGroup> awaitList(ClusterProcesses cluster) throws Exception {
        return parseList(cluster.awaitLeader().askWithRetry("RAFT", "GROUP", "LIST"));
    }

    /** Returns the groups other than the default group; none if the reply is no list. */
    private static List<ListedGroup> parseList(Object reply) {
        return reply instanceof List<?> lines
                ? lines.stream()
                        .map(line -> ListedGroup.of((List<?>) line))
                        .filter(group -> !group.name().equals("default"))
                        .toList()
                : List.of();
    }

    private static Object field(List<?> fields, String name) {
        for (int at = 0; at < fields.size(); at += 2) {
            if (name.equals(fields.get(at))) {
                return fields.get(at + 1);
            }
        }
        throw new IllegalArgumentException("no " + name + " in " + fields);
    }
}
