package dev.huck.system.crash;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.ClusterProcesses.NodeLocation;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of node processes, each with its data on its own loop device, on which a power failure can be simulated.
 */
final class PowerFailureCluster implements AutoCloseable {
    private static final long DISK_BYTES = 256L << 20;

    private final Path folder;
    private final ClusterProcesses nodes;
    private final Map<NodeProcess, LoopDeviceDisk> disks = new LinkedHashMap<>();
    private @Nullable SharedMountFolder mounts;
    private int boots;

    /**
     * Prepares a cluster without starting any node.
     *
     * @param folder the folder for the disk images and the nodes' output
     * @param jvm the JVM flags of the nodes
     * @param options the command-line options of every node, other than its address and data directory
     */
    PowerFailureCluster(Path folder, String jvm, List<String> options) {
        this.folder = folder;
        this.nodes = new ClusterProcesses(
                folder.resolve("nodes"),
                () -> new NodeLocation("127.0.0.1", Ports.free(), newBootIdPrefix()),
                options.toArray(String[]::new));
        nodes.jvm(jvm);
    }

    void start(int size) throws Exception {
        SharedMountFolder made = SharedMountFolder.create(folder);
        mounts = made;
        for (int i = 1; i <= size; i++) {
            LoopDeviceDisk disk = LoopDeviceDisk.create(made.folder(), i, DISK_BYTES);
            try {
                disks.put(nodes.add("-d", disk.data().toString()), disk);
            } catch (Exception | AssertionError e) {
                nodes.close();
                disk.close();
                throw e;
            }
        }
        nodes.awaitVoters(size);
    }

    /**
     * Returns a command prefix that gives a node a new boot id, so that the node believes that the machine has
     * rebooted.
     */
    List<String> newBootIdPrefix() {
        return List.of("env", "HUCK_BOOT_ID=" + ProcessHandle.current().pid() + "-" + ++boots);
    }

    ClusterProcesses nodes() {
        return nodes;
    }

    LoopDeviceDisk disk(NodeProcess node) {
        return disks.get(node);
    }

    /** Simulates a power failure of the given nodes at almost the same time. */
    void cutPower(List<NodeProcess> victims) throws Exception {
        for (NodeProcess node : victims) {
            node.markStderr("power cut");
        }
        for (NodeProcess node : victims) {
            disk(node).cutPower();
        }
        kill(victims);
    }

    static void kill(List<NodeProcess> victims) throws Exception {
        victims.forEach(NodeProcess::killWithoutWaiting); // some nodes may have exited already, after losing their disk
        for (NodeProcess node : victims) {
            node.awaitExit();
        }
    }

    /** Remounts the disks of dead nodes and restarts the nodes. */
    void restorePower(List<NodeProcess> dead) throws Exception {
        for (NodeProcess node : dead) {
            disk(node).restorePower();
            node.wrapWith(newBootIdPrefix());
        }
        start(dead);
    }

    static void start(List<NodeProcess> dead) throws Exception {
        for (NodeProcess node : dead) {
            node.launch();
        }
        for (NodeProcess node : dead) {
            node.awaitListening();
        }
    }

    /** Kills the nodes and deletes their disks. */
    @Override
    public void close() throws IOException {
        for (LoopDeviceDisk disk : disks.values()) {
            disk.thaw(); // a process that is blocked on a frozen disk cannot be killed
        }
        nodes.close();
        for (LoopDeviceDisk disk : disks.values()) {
            disk.close();
        }
        if (mounts != null) {
            mounts.close();
        }
    }
}
