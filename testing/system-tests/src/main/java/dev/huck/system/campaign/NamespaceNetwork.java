package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses.NodeLocation;
import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts each node in its own Linux network namespace, on one bridge to which this process is also attached. The names
 * contain this process's pid, so that a later run can recognise the leftovers of a dead run.
 *
 * <p>A link is cut by giving the sender a nonexistent MAC address for its neighbour: packets are silently lost, in one
 * direction if desired, and no connection is reset. Large packets are lost in a queue of length zero at the
 * receiver's port of the bridge. Both need only iproute2.
 */
final class NamespaceNetwork implements PartitionableNetwork {
    private static final String BLACK_HOLE_MAC = "02:00:00:00:00:00";
    private static final String BRIDGE_MAC = "02:00:00:00:00:01";
    private static final int PORT = 7481;
    private static final Pattern NAMESPACE = Pattern.compile("huck-(\\d+)-\\d+\\b.*");
    private static final Pattern BRIDGE = Pattern.compile("\\d+: hukb(\\d+)[:@].*");
    /** RFC 2544 reserves this address range for network tests, so it is not routed. */
    private static final String ADDRESS_PREFIX = "198.18.";
    /** Counts across networks, because the kernel frees the name of a deleted namespace's link only later. */
    private static final AtomicInteger CREATED_NAMESPACES = new AtomicInteger();

    private final long pid = ProcessHandle.current().pid();
    private final String bridge = "hukb" + pid;
    private final String net;
    private final Map<String, String> namespaces = new TreeMap<>(); // by host address
    private final Map<String, String> bridgePorts = new TreeMap<>(); // by host address
    private final Set<String> lossyPorts = new TreeSet<>();
    // This maps each sender to the hosts that it cannot reach.
    private final Map<String, Set<String>> cuts = new TreeMap<>();

    private NamespaceNetwork(String net) {
        this.net = net;
    }

    /** Returns why network namespaces cannot be created on this machine; null if they can. */
    static String unavailableReason() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return "only root may make network namespaces";
        }
        try {
            deleteOrphans();
            String probe = "huck-" + ProcessHandle.current().pid() + "-0";
            ip("netns", "add", probe);
            ip("netns", "delete", probe);
            return null;
        } catch (IOException e) {
            return "" + e.getMessage();
        }
    }

    static NamespaceNetwork open() throws IOException {
        deleteOrphans();
        String taken = ip("-o", "address", "show");
        int third = 0;
        while (taken.contains(ADDRESS_PREFIX + third + ".")) {
            third++;
        }
        NamespaceNetwork network = new NamespaceNetwork(ADDRESS_PREFIX + third + ".");
        try {
            // A bridge without an address of its own changes it as ports are added, which interrupts the clients.
            ip("link", "add", network.bridge, "address", BRIDGE_MAC, "type", "bridge");
            ip("address", "add", network.net + "1/24", "dev", network.bridge);
            ip("link", "set", network.bridge, "up");
        } catch (IOException e) {
            network.close();
            throw e;
        }
        return network;
    }

    @Override
    public NodeLocation next() throws IOException {
        int number = CREATED_NAMESPACES.incrementAndGet();
        String namespace = "huck-" + pid + "-" + number;
        String outside = "huk" + pid + "." + number;
        // An address is reused only after 250 nodes, when its first node is long gone.
        String host = net + (2 + number % 250);
        ip("netns", "add", namespace);
        namespaces.put(host, namespace);
        ip("link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", namespace);
        bridgePorts.put(host, outside);
        ip("link", "set", outside, "master", bridge, "up");
        ip("-n", namespace, "address", "add", host + "/24", "dev", "eth0");
        ip("-n", namespace, "link", "set", "eth0", "up");
        ip("-n", namespace, "link", "set", "lo", "up");
        return new NodeLocation(host, PORT, List.of("ip", "netns", "exec", namespace));
    }

    @Override
    public boolean supportsPartitions() {
        return true;
    }

    @Override
    public void cut(Set<NodeProcess> these, Set<NodeProcess> those) throws IOException {
        for (NodeProcess one : these) {
            for (NodeProcess other : those) {
                cuts.computeIfAbsent(one.host(), none -> new TreeSet<>()).add(other.host());
                cuts.computeIfAbsent(other.host(), none -> new TreeSet<>()).add(one.host());
            }
        }
        updateCutNeighbours("replace", "lladdr " + BLACK_HOLE_MAC + " nud permanent");
    }

    @Override
    public void loseLargePackets(NodeProcess one, NodeProcess other) throws IOException {
        dropLargePackets(one.host(), bridgePorts.get(other.host()));
        dropLargePackets(other.host(), bridgePorts.get(one.host()));
    }

    private void dropLargePackets(String sender, String port) throws IOException {
        if (lossyPorts.add(port)) {
            tc("qdisc add dev " + port + " root handle 1: htb");
            tc("class add dev " + port + " parent 1: classid 1:1 htb rate 1gbit quantum 1514");
            tc("qdisc add dev " + port + " parent 1:1 pfifo limit 0");
        }
        // A filter can only mask, so there is one for each high bit of the length in the IP header.
        for (int bit = 1 << 10; bit < 1 << 16; bit <<= 1) {
            tc(String.format(
                    "filter add dev %s parent 1: protocol ip u32 match ip src %s match u16 %#x %#x at 2 flowid 1:1",
                    port, sender, bit, bit));
        }
    }

    @Override
    public void heal() throws IOException {
        for (String port : lossyPorts) {
            tc("qdisc delete dev " + port + " root");
        }
        lossyPorts.clear();
        updateCutNeighbours("delete", "");
        cuts.clear();
    }

    /** Changes the neighbour entries of all cut links, in all namespaces at about the same time. */
    private void updateCutNeighbours(String change, String to) throws IOException {
        List<Process> running = new ArrayList<>();
        for (Map.Entry<String, Set<String>> cut : cuts.entrySet()) {
            Process process = new ProcessBuilder("ip", "-n", namespaces.get(cut.getKey()), "-batch", "-")
                    .redirectErrorStream(true)
                    .start();
            running.add(process);
            try (Writer commands = process.outputWriter()) {
                for (String host : cut.getValue()) {
                    commands.write("neighbour " + change + " " + host + " dev eth0 " + to + "\n");
                }
            }
        }
        for (Process process : running) {
            finish(process, "ip -batch");
        }
    }

    /** Deletes the namespaces and the bridge. The nodes must have exited. */
    @Override
    public void close() throws IOException {
        for (String namespace : namespaces.values()) {
            ip("netns", "delete", namespace);
        }
        namespaces.clear();
        if (ip("-o", "link", "show").contains(" " + bridge + ":")) {
            ip("link", "delete", bridge);
        }
    }

    /** Kills the processes and deletes the namespaces and bridges that killed campaigns left behind. */
    private static void deleteOrphans() throws IOException {
        for (String line : ip("netns", "list").lines().toList()) {
            Matcher matcher = NAMESPACE.matcher(line);
            if (matcher.matches() && isProcessDead(matcher.group(1))) {
                String namespace = line.split(" ")[0];
                for (String left : ip("netns", "pids", namespace).lines().toList()) {
                    ProcessHandle.of(Long.parseLong(left)).ifPresent(ProcessHandle::destroyForcibly);
                }
                ip("netns", "delete", namespace);
            }
        }
        for (String line : ip("-o", "link", "show", "type", "bridge").lines().toList()) {
            Matcher matcher = BRIDGE.matcher(line);
            if (matcher.matches() && isProcessDead(matcher.group(1))) {
                ip("link", "delete", "hukb" + matcher.group(1));
            }
        }
    }

    private static boolean isProcessDead(String pid) {
        return ProcessHandle.of(Long.parseLong(pid)).isEmpty();
    }

    private static void tc(String arguments) throws IOException {
        run("tc", arguments.split(" "));
    }

    private static String ip(String... arguments) throws IOException {
        return run("ip", arguments);
    }

    private static String run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments));
        return finish(new ProcessBuilder(command).redirectErrorStream(true).start(), String.join(" ", command));
    }

    /** Waits for a program to exit and returns its output. */
    private static String finish(Process process, String what) throws IOException {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException(what + ": " + output.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return output;
    }
}
