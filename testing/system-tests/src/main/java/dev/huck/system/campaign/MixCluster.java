package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.ClusterProcesses.NodeLocation;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Starts the nodes that a mix describes, and any further server or tool, from one built checkout. */
final class MixCluster implements AutoCloseable {

    static final int MAX_ELECTION_TIMEOUT_MILLIS = 2_000;

    /** Built by {@code testing/released/build-release}. */
    private static final String RELEASE_JARS = "testing/released/target/231f4034/jars";

    /** The clone's jars within a checkout. */
    static final String CLONE_JARS = "example-clone/target/app/lib";

    private final Mix mix;
    private final Path checkout;
    private final Path folder;
    private final PartitionableNetwork network;
    private final ClusterProcesses cluster;
    private final Map<NodeProcess, Integer> clusterPorts = new ConcurrentHashMap<>();
    private final Map<NodeProcess, LogReader> logReaders = new HashMap<>();
    private final List<NodeProcess> singleNodes = new ArrayList<>();
    private int configured;

    /** @param clocks null if all nodes have the machine's clock */
    MixCluster(Mix mix, Path checkout, Path folder, PartitionableNetwork network, WallClocks clocks) {
        this.mix = mix;
        this.checkout = checkout;
        this.folder = folder;
        this.network = network;
        // The log is short, so that a node that was away needs a snapshot.
        List<String> options = new ArrayList<>(
                List.of("--follower-reads", "--check-invariants", "--snapshot-every", "8mb", "--log-tail", "2mb"));
        // With the default timeouts, a busy machine would spend its time on elections.
        options.addAll(List.of("--heartbeat", "250ms", "--election-timeout-min", "1s"));
        options.addAll(List.of("--election-timeout-max", MAX_ELECTION_TIMEOUT_MILLIS + "ms"));
        options.addAll(mix.layout().nodeOptions());
        cluster = new ClusterProcesses(
                folder,
                () -> clocks == null ? network.next() : clocks.attachTo(network.next()),
                options.toArray(String[]::new));
        cluster.jvm(jvmFlags(mix.heapMegabytes()));
    }

    private static String jvmFlags(int heapMegabytes) {
        return NodeProcess.FAST_START_JVM_FLAGS + " -Xms96m -Xmx" + heapMegabytes + "m";
    }

    /** Starts the cluster. One with held versions is created by its release, and then upgraded node by node. */
    void start() throws Exception {
        if (mix.backups()) {
            Files.createDirectories(backupFolder());
        }
        if (mix.heldProtocol() != 0) {
            List<String> release = releaseCommand();
            cluster.customizeWith(node -> node.program(release));
            grow();
            for (NodeProcess node : cluster.nodes()) {
                node.terminate();
                configure(node);
                awaitReady(node.start());
            }
        }
        cluster.customizeWith(this::configure);
        grow();
    }

    /** Restarts the nodes of a cluster with held versions, so that it uses the newest. */
    void endHold() throws Exception {
        if (mix.heldProtocol() != 0) {
            for (NodeProcess node : cluster.nodes()) {
                node.terminate();
                awaitReady(node.withoutOption("--protocol-max").start());
            }
        }
    }

    private void grow() throws Exception {
        cluster.growOneByOne(mix.nodes());
        if (mix.shards() > 0) {
            ReplicaMover.createGroups(cluster, mix.layout());
        }
    }

    private void configure(NodeProcess node) {
        node.program(List.of(launcher("clone")));
        if (mix.heldProtocol() != 0) {
            node.withOption("--protocol-max", "" + mix.heldProtocol());
        }
        if (mix.zones()) {
            node.withOption("--zone", "zone-" + configured++ % 3);
        }
        if (mix.clusterPorts()) {
            int first = Ports.freeRange(mix.shards());
            clusterPorts.put(node, first);
            node.withOption("--cluster-port", first + "-" + (first + mix.shards() - 1));
        }
        if (mix.backups()) {
            node.withOption("--backup-dir", backupFolder().toString())
                    .withOption("--backup-interval", "20s")
                    .withOption("--backup-retention", "1d");
        }
        if (mix.faults().contains(CampaignFaultKind.STALL_LOG)) {
            node.startedBy(logReaders.computeIfAbsent(node, none -> new LogReader()));
        }
    }

    /** Returns the command that starts the release's clone. */
    private List<String> releaseCommand() throws IOException {
        Path jars = RepositoryPaths.resolve(RELEASE_JARS);
        if (!Files.isDirectory(jars)) {
            throw new IOException("first run testing/released/build-release 231f4034");
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(jvmFlags(mix.heapMegabytes()).split(" ")));
        command.addAll(List.of("-cp", jars + "/*", "dev.huck.example.clone.Clone"));
        return command;
    }

    /** Starts a cluster of one node beside the mix's cluster, and waits until it is ready. */
    NodeProcess startSingleNode(String name, List<String> options) throws Exception {
        NodeLocation place = network.next();
        NodeProcess node = new NodeProcess(folder.resolve(name), place.host(), place.port(), options)
                .wrapWith(place.commandPrefix())
                .program(List.of(launcher("clone")))
                .jvm(jvmFlags(384));
        singleNodes.add(node);
        awaitReady(node.start());
        return node;
    }

    /** Waits until a node and all its replicas are ready. */
    static void awaitReady(NodeProcess node) throws Exception {
        Polling.until(node.address() + " is not ready", () -> {
            if (!node.isAlive()) {
                throw new AssertionError(node.address() + " has exited:\n" + node.stderr());
            }
            Object reply = node.ask("RAFT", "READY", "GROUPS");
            return "OK".equals(reply) ? null : "" + reply;
        });
    }

    /** Runs a program of the checkout to its end. */
    ProgramResult runTool(String name, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("env", "HUCK_JVM=" + jvmFlags(384), launcher(name)));
        command.addAll(List.of(arguments));
        return ProgramResult.of(Files.createDirectories(folder.resolve("tool")), command);
    }

    String launcher(String name) {
        return checkout.resolve("bin").resolve(name).toString();
    }

    ClusterProcesses processes() {
        return cluster;
    }

    Path backupFolder() {
        return folder.resolve("backups");
    }

    /** Returns the port of a node's first shard, or its usual port if the mix has no cluster ports. */
    int clusterPort(NodeProcess node) {
        return clusterPorts.getOrDefault(node, node.port());
    }

    String clusterAddress(NodeProcess node) {
        return node.host() + ":" + clusterPort(node);
    }

    LogReader logReader(NodeProcess node) {
        return logReaders.get(node);
    }

    @Override
    public void close() {
        singleNodes.forEach(NodeProcess::close);
        cluster.close();
    }
}
