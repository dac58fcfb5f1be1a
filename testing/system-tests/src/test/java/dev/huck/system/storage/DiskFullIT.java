package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node with a full disk exits with a clear message and loses no acknowledged write. */
@Tag("ci")
class DiskFullIT {
    private static final String VALUE = "v".repeat(32 * 1024);
    /** The maximum number of writes; many times the capacity of the small disk. */
    private static final int WRITES = 10_000;

    @TempDir
    Path folder;

    @Test
    void nodeWithFullDiskExitsWithClearMessageAndKeepsAcknowledgedWrites() throws Exception {
        check("segment");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lmdb", "chronicle"})
    @Tag("long")
    void lmdbAndChronicleNodesKeepAcknowledgedWritesWhenDiskIsFull(String backend) throws Exception {
        check(backend);
    }

    private void check(String backend) throws Exception {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        if (run("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", disk.toString()) != 0) {
            RequiredPrograms.skip("a small file system can't be mounted: that needs root");
        }
        int acknowledged;
        Path larger = folder.resolve("larger");
        try (NodeProcess node = new NodeProcess(
                folder.resolve("small"), Ports.free(), List.of("-l", "warning", "--backend", backend))) {
            node.start("-d", disk.resolve("data").toString());
            acknowledged = writeUntilNodeExits(node);
            assertEquals(3, node.awaitExit(), node.stderr());
            assertOneClearLine(node);
            copy(disk.resolve("data"), larger);
        } finally {
            assertEquals(0, run("umount", disk.toString()));
        }
        assertTrue(acknowledged > 50, "only " + acknowledged + " writes: too few for a meaningful test");
        try (NodeProcess node = new NodeProcess(folder.resolve("again"), Ports.free(), List.of())) {
            node.start("-d", larger.toString());
            ClusterProcesses.await(
                    "a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
            for (int i = 0; i < acknowledged; i++) {
                assertEquals(VALUE + i, node.ask("GET", "k" + i), "k" + i + " was acknowledged");
            }
            assertEquals("OK", node.ask("SET", "after", "value"));
        }
    }

    /** Writes numbered keys until the node fails, and returns how many writes were acknowledged. */
    private static int writeUntilNodeExits(NodeProcess node) throws Exception {
        ClusterProcesses.await("a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
        int acknowledged = 0;
        try (RespTestClient wire = new RespTestClient(node.port())) {
            while (acknowledged < WRITES && "OK".equals(wire.call("SET", "k" + acknowledged, VALUE + acknowledged))) {
                acknowledged++;
            }
        } catch (IOException e) {
            return acknowledged; // the connection closed before the reply, so the last write's outcome is unknown
        }
        assertTrue(acknowledged < WRITES, "the disk is never full");
        return acknowledged;
    }

    private static void assertOneClearLine(NodeProcess node) throws IOException {
        String complained = node.stderr();
        List<String> lines = node.stderrLines();
        // Stderr must hold two lines: one log line and the process's exit message.
        assertEquals(2, lines.size(), complained);
        assertTrue(lines.get(0).contains("this node stops: "), complained);
        assertTrue(lines.get(1).matches("clone: stopped: .*disk full: .*/disk/data/.* failed: .*"), complained);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }
}
