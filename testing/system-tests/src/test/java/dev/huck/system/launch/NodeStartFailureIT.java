package dev.huck.system.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node that cannot start prints one clear line, exits with the matching code, and damages no files. */
@Tag("long")
class NodeStartFailureIT {
    @TempDir
    Path folder;

    @Test
    void startFailsIfPortIsInUse() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String line = assertStartFails(1, taken.getLocalPort());
            assertTrue(line.contains("127.0.0.1:" + taken.getLocalPort()), line);
        }
    }

    @Test
    void startFailsIfDirectoryIsUsedByARunningNode() throws Exception {
        NodeProcess first = new NodeProcess(folder.resolve("first"), Ports.free(), List.of("-l", "quiet"));
        try (first) {
            first.start();
            String line = assertStartFails(1, Ports.free(), "-d", first.data().toString());
            assertTrue(line.contains("in use by another process"), line);
            assertEquals("PONG", first.ask("PING"));
        }
    }

    @Test
    void startFailsIfDirectoryHoldsUnrelatedFiles() throws Exception {
        Path photos = Files.createDirectories(folder.resolve("photos"));
        Files.writeString(photos.resolve("cat.jpg"), "meow");
        String line = assertStartFails(1, Ports.free(), "-d", photos.toString());
        assertTrue(line.contains(photos.toString()), line);
        assertEquals("meow", Files.readString(photos.resolve("cat.jpg")));
        try (var files = Files.list(photos)) {
            assertEquals(1, files.count(), "the failed start left files behind");
        }
    }

    @Test
    void startFailsIfDataDirectoryIsAFile() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "text");
        String line = assertStartFails(1, Ports.free(), "-d", file.toString());
        assertTrue(line.contains("is not a directory"), line);
        assertEquals("text", Files.readString(file));
    }

    /**
     * Each case is a path in the data directory (empty for the directory itself) and the permissions that the path
     * gets.
     */
    @Test
    void startFailureNamesTheInaccessibleFileAndChangesNothing() throws Exception {
        NodeProcess node = new NodeProcess(
                        folder.resolve("node"), Ports.free(), List.of("-l", "quiet", "--backend", "lmdb"))
                .wrapWith(FilePermissionEnforcer.commandPrefix(folder));
        try (node) {
            node.start();
            ClusterProcesses.await("a leader", () -> "OK".equals(node.ask("SET", "k", "v")) ? node : null);
            assertEquals("OK", node.ask("RAFTSNAPSHOT"));
            assertEquals(0, node.terminate(), node.stderr());
            Map<String, String> before = contents(node.data());
            for (String closed : List.of(
                    " ---------",
                    " -wx------",
                    " r-x------",
                    "LOCK r--------",
                    "node -w-------",
                    "node r--------",
                    "log ---------",
                    "log rw-------",
                    "log r-x------",
                    "log/data.mdb -w-------",
                    "log/data.mdb r--------",
                    "log/lock.mdb r--------",
                    "log/last-commit r--------",
                    "snapshots ---------",
                    "snapshots r-x------",
                    "snapshots/* -w-------")) {
                int space = closed.indexOf(' ');
                assertRefused(node, closed.substring(0, space), closed.substring(space + 1));
                assertEquals(before, contents(node.data()), "files changed by a failed start, with " + closed);
            }
            node.start();
            ClusterProcesses.await("a leader", () -> "v".equals(node.ask("GET", "k")) ? node : null);
        }
    }

    private void assertRefused(NodeProcess node, String name, String mode) throws Exception {
        Path path = name.endsWith("*")
                ? onlyFile(node.data().resolve("snapshots"))
                : node.data().resolve(name);
        String open = FilePermissionEnforcer.set(path, mode);
        try {
            String line = assertStartFails(1, node, "-d", node.data().toString());
            assertTrue(
                    line.startsWith("clone: can't start: " + path.toRealPath()
                                    + " can't be read and written by the user '")
                            && line.endsWith("': change its owner or its mode"),
                    mode + " " + path + ": " + line);
        } finally {
            FilePermissionEnforcer.set(path, open);
        }
    }

    private static Path onlyFile(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.reduce((one, other) -> {
                        throw new AssertionError("more than one file in " + folder);
                    })
                    .orElseThrow();
        }
    }

    /** Returns the hashes of all files except the two lock files, which even a failed start writes. */
    private static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) all.filter(Files::isRegularFile)::iterator) {
                String name = directory.relativize(path).toString();
                if (!name.equals("LOCK") && !name.equals("log/lock.mdb")) {
                    contents.put(name, HexFormat.of().formatHex(digest(Files.readAllBytes(path))));
                }
            }
        }
        return contents;
    }

    private static byte[] digest(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void startFailsWithUnknownBackend() throws Exception {
        String line = assertStartFails(2, Ports.free(), "--backend", "bolt");
        assertEquals("clone: --backend 'bolt': allowed are chronicle, lmdb, memory, segment", line);
    }

    @Test
    void startOnNonLoopbackAddressFailsWithoutInsecureOption() throws Exception {
        String line = assertStartFails(1, Ports.free(), "-a", "0.0.0.0");
        assertTrue(line.contains("insecure"), line);
    }

    @Test
    void startOnWildcardAddressFailsWithoutAdvertiseOption() throws Exception {
        int port = Ports.free();
        String line = assertStartFails(1, port, "-a", "0.0.0.0", "--insecure");
        assertEquals(
                "clone: can't start: other nodes can't connect to 0.0.0.0:" + port
                        + ": set --advertise to the address at which they reach this node",
                line);
        NodeProcess node = new NodeProcess(folder.resolve("reachable"), port, List.of("-l", "quiet"));
        try (node) {
            node.launch("-a", "0.0.0.0", "--insecure", "--advertise", node.address());
            node.awaitListening();
        }
    }

    @Test
    void startFailsIfNodeIdDiffersFromTheDirectorys() throws Exception {
        NodeProcess node = new NodeProcess(folder.resolve("node"), Ports.free(), List.of("-l", "quiet"));
        try (node) {
            node.start();
            assertEquals(0, node.terminate(), node.stderr());
            String line = assertStartFails(1, node.port(), "-d", node.data().toString(), "-n", "someone-else");
            assertTrue(line.contains("someone-else"), line);
            line = assertStartFails(
                    2, node.port(), "--check-config", "-d", node.data().toString(), "-n", "someone-else");
            assertTrue(line.contains("someone-else"), line);
            line = assertStartFails(
                    2, node.port(), "--check-config", "-d", node.data().toString(), "--restore", folder.toString());
            assertTrue(line.contains("already has data"), line);
            node.start();
        }
    }

    @Test
    void startFailsIfJoinAddressIsUnreachable() throws Exception {
        int unusedPort = Ports.free();
        String line = assertStartFails(3, Ports.free(), "-j", "" + unusedPort, "--join-timeout", "100ms");
        assertTrue(line.contains("127.0.0.1:" + unusedPort), line);
    }

    @Test
    void failedJoinLogsTheAttemptAndEndsWithOneError() throws Exception {
        int unusedPort = Ports.free();
        int port = Ports.free();
        NodeProcess node = new NodeProcess(folder.resolve("newcomer"), port, List.of());
        try (node) {
            node.launch("-j", "" + unusedPort, "--join-timeout", "2s");
            assertEquals(3, node.awaitExit(), node.stderr());
            assertEquals("listening on " + node.address() + "\n", node.stdout());
            List<String> lines = node.stderrLines();
            assertTrue(
                    lines.get(0)
                            .endsWith(" * joining the cluster at 127.0.0.1:" + unusedPort + ", for at most 2000 ms"),
                    lines.get(0));
            assertEquals(
                    List.of("clone: can't start: could not join the cluster at 127.0.0.1:" + unusedPort
                            + ": no answer. Check that a member runs there and that it can reach " + node.address()
                            + ", and that this node has the cluster's password (--auth-file) and peer secret, if any"),
                    lines.stream()
                            .filter(line -> line.contains("could not join"))
                            .toList());
            assertTrue(lines.get(lines.size() - 1).startsWith("clone: "), node.stderr());
        }
    }

    @Test
    void refusedJoinPrintsTheClustersReasonOnce() throws Exception {
        NodeProcess member = new NodeProcess(folder.resolve("member"), Ports.free(), List.of("-l", "quiet"));
        try (member) {
            member.start("-n", "a");
            ClusterProcesses.await("a leader", () -> "OK".equals(member.ask("SET", "k", "v")) ? member : null);
            String line = assertStartFails(1, Ports.free(), "-n", "a", "-j", member.address());
            assertTrue(line.startsWith("clone: can't start: the cluster refused this node: "), line);
            assertTrue(!line.contains("ERR"), line);
        }
    }

    /** Starts a node that must fail with the given exit code, and returns its single line of error output. */
    private String assertStartFails(int code, int port, String... options) throws Exception {
        try (NodeProcess node = new NodeProcess(folder.resolve("refused"), port, List.of("-l", "quiet"))) {
            return assertStartFails(code, node, options);
        }
    }

    private static String assertStartFails(int code, NodeProcess node, String... options) throws Exception {
        String before = node.stderr();
        node.launch(options);
        assertEquals(code, node.awaitExit(), node.stderr());
        String complained = node.stderr().substring(before.length());
        List<String> lines = complained.lines().toList();
        assertEquals(1, lines.size(), complained);
        assertTrue(lines.get(0).startsWith("clone: "), lines.get(0));
        return lines.get(0);
    }
}
