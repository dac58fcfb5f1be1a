package dev.huck.system.crash;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.ClusterProcesses.Place;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Nodes in processes of their own, each with its data on a disk of its own whose power can be cut. */
final class CrashCluster implements AutoCloseable {
    private static final long DISK_BYTES = 256L << 20;

    private final Path folder;
    private final ClusterProcesses nodes;
    private final Map<NodeProcess, NodeDisk> disks = new LinkedHashMap<>();
    private @Nullable Mounts mounts;
    private int boots;

    /**
     * No nodes yet.
     *
     * @param folder for disks, and for what the nodes print
     * @param jvm flags of the nodes' JVMs
     * @param options of each node, beside its address and directory
     */
    CrashCluster(Path folder, String jvm, List<String> options) {
        this.folder = folder;
        this.nodes = new ClusterProcesses(
                folder.resolve("nodes"),
                () -> new Place("127.0.0.1", Ports.free(), nextBoot()),
                options.toArray(String[]::new));
        nodes.jvm(jvm);
    }

    void start(int size) throws Exception {
        Mounts made = Mounts.make(folder);
        mounts = made;
        for (int i = 1; i <= size; i++) {
            NodeDisk disk = NodeDisk.make(made.folder(), i, DISK_BYTES);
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

    /** Starts a node as if the operating system had been started anew, which it can't tell. */
    List<String> nextBoot() {
        return List.of("env", "HUCK_BOOT_ID=" + ProcessHandle.current().pid() + "-" + ++boots);
    }

    ClusterProcesses nodes() {
        return nodes;
    }

    NodeDisk disk(NodeProcess node) {
        return disks.get(node);
    }

    /** Takes the power from these nodes, as good as at once. */
    void cut(List<NodeProcess> victims) throws Exception {
        for (NodeProcess node : victims) {
            node.note("power cut");
        }
        for (NodeProcess node : victims) {
            disk(node).cut();
        }
        kill(victims);
    }

    static void kill(List<NodeProcess> victims) throws Exception {
        victims.forEach(NodeProcess::killSoon); // some may have ended by themselves, without a disk
        for (NodeProcess node : victims) {
            node.awaitExit();
        }
    }

    /** Gives dead nodes their power back and starts them. */
    void restore(List<NodeProcess> dead) throws Exception {
        for (NodeProcess node : dead) {
            disk(node).restore();
            node.through(nextBoot());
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

    /** Ends the nodes and takes their disks away. */
    @Override
    public void close() throws IOException {
        for (NodeDisk disk : disks.values()) {
            disk.thaw(); // who waits for a disk can't be killed
        }
        nodes.close();
        for (NodeDisk disk : disks.values()) {
            disk.close();
        }
        if (mounts != null) {
            mounts.close();
        }
    }
}
