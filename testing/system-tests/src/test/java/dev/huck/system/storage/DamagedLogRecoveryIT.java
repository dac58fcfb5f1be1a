package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.TestScale;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that nodes whose logs were damaged while they were down still start, and that the cluster loses no data. */
@Tag("long")
class DamagedLogRecoveryIT {
    private static final String MARK = "a value that is found again in a file";
    private static final int KEYS = 3_000;
    private static final List<String> STORES = List.of("segment", "lmdb", "chronicle");

    @TempDir
    Path folder;

    /** Ways to damage the last file of a log so that the end of the log is unknown. */
    enum LogFileDamage {
        SEGMENT_CUT_OFF("segment", true, "data that had been synced is missing"),
        SEGMENT_MISSING("segment", false, "is missing"),
        LMDB_CUT_OFF("lmdb", true, "goes beyond the end of the file"),
        LMDB_MISSING("lmdb", false, "is missing");

        final String backend;
        final boolean leavesFile;
        final String told;

        LogFileDamage(String backend, boolean leavesFile, String told) {
            this.backend = backend;
            this.leavesFile = leavesFile;
            this.told = told;
        }

        /** Damages the last file of the log, and returns its path. */
        Path applyTo(Path log) throws IOException {
            Path last = files(log).stream()
                    .max(Comparator.comparing(LogFileDamage::number))
                    .orElseThrow();
            if (leavesFile) {
                try (RandomAccessFile file = new RandomAccessFile(last.toFile(), "rw")) {
                    // Truncating keeps LMDB's two meta pages, but none of the pages that they point to.
                    file.setLength(8192);
                }
            } else {
                Files.delete(last);
            }
            return last;
        }

        private static long number(Path file) {
            return Long.parseLong("0" + file.getFileName().toString().replaceFirst("\\D.*", ""));
        }
    }

    /** Returns the files that contain log entries. */
    private static List<Path> files(Path log) throws IOException {
        try (Stream<Path> files = Files.walk(log)) {
            return files.filter(file -> file.toString().matches(".*(\\.log1|data\\.mdb|\\.cq4)"))
                    .toList();
        }
    }

    /**
     * Flips a bit in every occurrence of the value, because LMDB's file also holds old copies of pages that are never
     * read.
     */
    private static void corruptValue(Path log, String value) throws IOException {
        int found = 0;
        try (Stream<Path> files = Files.walk(log)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                found += corruptInFile(file, value.getBytes(StandardCharsets.US_ASCII));
            }
        }
        assertTrue(found > 0, "'" + value + "' is not in " + log);
    }

    private static int corruptInFile(Path file, byte[] mark) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int found = 0;
        for (int at = 0; at + mark.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + mark.length, mark, 0, mark.length)) {
                bytes[at] ^= 1;
                found++;
            }
        }
        if (found > 0) {
            Files.write(file, bytes);
        }
        return found;
    }

    static List<String> storesDamagedEverywhere() {
        return TestScale.of(List.of("segment"), STORES);
    }

    @ParameterizedTest
    @MethodSource("storesDamagedEverywhere")
    void clusterLosesNothingWhenEachNodeHasADifferentCorruptEntry(String backend) throws Exception {
        recoversFromCorruptEntries(Layout.ONE_GROUP, backend);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDS", "OWN_GROUP"})
    void groupsLoseNothingWhenEachNodeHasADifferentCorruptEntry(Layout layout) throws Exception {
        recoversFromCorruptEntries(layout, "segment");
    }

    private static Object ask(Layout layout, NodeProcess node, Object... words) throws IOException {
        try (RespTestClient client = layout.connect(node)) {
            return client.pipelineWithRetry(List.<Object[]>of(words)).get(0);
        }
    }

    /** Returns the files below a folder whose names match. */
    private static List<Path> find(Path folder, String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        } catch (UncheckedIOException e) {
            return find(folder, pattern); // A running node has deleted a file meanwhile.
        }
    }

    /** Waits until each running node has applied the writes so far, and has finished any repair, in all groups. */
    private static void awaitCaughtUp(Layout layout, ClusterProcesses cluster) throws Exception {
        cluster.awaitCaughtUp();
        for (String group : layout.groups()) {
            Await.until("the replicas of " + group + " are alike", () -> {
                Set<String> states = new HashSet<>();
                for (NodeProcess node : cluster.alive()) {
                    try (RespTestClient client = new RespTestClient(node.port())) {
                        if (!"OK".equals(client.call("RAFT", "GROUP", "USE", group))
                                || !String.valueOf(client.call("INFO", "raft")).contains("raft_recovering:no")) {
                            return false;
                        }
                        client.call("RAFT", "READ", "LOW");
                        states.add(String.valueOf(client.call("DBSIZE")));
                    }
                }
                return states.size() == 1;
            });
        }
    }

    private void recoversFromCorruptEntries(Layout layout, String backend) throws Exception {
        try (ClusterProcesses cluster =
                layout.cluster(Engine.HUCK, folder, "--backend", backend).grow(3)) {
            layout.awaitGroups(cluster);
            NodeProcess leader = cluster.awaitLeader();
            for (int i = 1; i <= 3; i++) {
                KeyAssertions.writeKeys(layout, leader, "part " + i + ":", KEYS);
                assertEquals("OK", ask(layout, leader, "SET", "marked " + i, MARK + " number " + i));
            }
            awaitCaughtUp(layout, cluster);
            List<NodeProcess> nodes = cluster.alive();
            for (NodeProcess node : nodes) {
                assertEquals(0, node.terminate(), node.stderr());
            }
            for (int i = 1; i <= 3; i++) {
                corruptValue(nodes.get(i - 1).data(), MARK + " number " + i);
            }
            for (NodeProcess node : nodes) {
                node.start();
            }
            NodeProcess next = cluster.awaitLeader();
            for (int i = 1; i <= 3; i++) {
                KeyAssertions.assertHasKeys(layout, next, "part " + i + ":", KEYS);
                assertEquals(MARK + " number " + i, ask(layout, next, "GET", "marked " + i));
            }
            for (NodeProcess node : nodes) {
                ClusterProcesses.awaitRecovered(node);
                String told = node.stderr();
                assertTrue(told.contains("1 entries are lost here"), told);
                // The salvaged tail is deleted after the repair has finished.
                ClusterProcesses.await(
                        "the salvaged tail to be deleted",
                        () -> find(node.data(), "remnant").isEmpty() ? node : null);
                assertEquals(List.of(), find(node.data(), "log\\.bad"));
            }
        }
    }

    static List<String> unreadableStores() {
        return TestScale.of(List.of("chronicle"), List.of("lmdb", "chronicle"));
    }

    @Test
    void nodeRecoversUnreadableEntriesFromOtherNodes() throws Exception {
        recoversFromReadErrors("segment");
    }

    @ParameterizedTest
    @MethodSource("unreadableStores")
    void lmdbAndChronicleNodesRecoverFromReadErrors(String backend) throws Exception {
        recoversFromReadErrors(backend);
    }

    /** Simulates bad sectors: all reads of the log files fail, except the first two. */
    private void recoversFromReadErrors(String backend) throws Exception {
        if (!RequiredPrograms.exists("strace")) {
            RequiredPrograms.skip("strace is not on the path");
        }
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--backend", backend).grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            KeyAssertions.writeKeys(leader, "before:", KEYS);
            if (backend.equals("segment")) {
                // Makes the log far longer than the two reads that strace lets succeed below.
                KeyAssertions.writeKeys(leader, "more:", KEYS);
            }
            cluster.awaitCaughtUp();
            NodeProcess damaged = cluster.others(leader).get(0);
            assertEquals(0, damaged.terminate(), damaged.stderr());
            List<String> unreadable = new ArrayList<>(List.of("strace", "-D", "-f", "-qq", "-o", "/dev/null"));
            files(damaged.data().resolve("log")).forEach(file -> unreadable.addAll(List.of("-P", file.toString())));
            unreadable.addAll(List.of("-e", "trace=read", "-e", "inject=read:error=EIO:when=3+"));
            damaged.wrapWith(unreadable).start();
            ClusterProcesses.awaitRecovered(damaged);
            cluster.awaitCaughtUp();
            String told = damaged.stderr();
            assertTrue(told.contains("can't be read"), told);
            assertTrue(told.contains("the log of this node is damaged"), told);
            assertEquals(0, damaged.terminate(), damaged.stderr());
            damaged.wrapWith(List.of()).startWithConsistency("low");
            cluster.awaitCaughtUp();
            KeyAssertions.assertHasKeys(damaged, "before:", KEYS);
        }
    }

    static List<LogFileDamage> segmentDamages() {
        return TestScale.of(
                List.of(LogFileDamage.SEGMENT_MISSING),
                List.of(LogFileDamage.SEGMENT_CUT_OFF, LogFileDamage.SEGMENT_MISSING));
    }

    static List<LogFileDamage> lmdbDamages() {
        return TestScale.of(
                List.of(LogFileDamage.LMDB_CUT_OFF), List.of(LogFileDamage.LMDB_CUT_OFF, LogFileDamage.LMDB_MISSING));
    }

    @ParameterizedTest
    @MethodSource("segmentDamages")
    void nodeRecoversFromTruncatedOrMissingSegmentFile(LogFileDamage damage) throws Exception {
        recoversFrom(Layout.ONE_GROUP, damage);
    }

    @ParameterizedTest
    @MethodSource("lmdbDamages")
    void nodeRecoversFromTruncatedOrMissingLmdbFile(LogFileDamage damage) throws Exception {
        recoversFrom(Layout.ONE_GROUP, damage);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDS", "OWN_GROUP"})
    void replicaOfAGroupRecoversFromAMissingSegmentFile(Layout layout) throws Exception {
        recoversFrom(layout, LogFileDamage.SEGMENT_MISSING);
    }

    private void recoversFrom(Layout layout, LogFileDamage damage) throws Exception {
        try (ClusterProcesses cluster =
                layout.cluster(Engine.HUCK, folder, "--backend", damage.backend).grow(3)) {
            layout.awaitGroups(cluster);
            NodeProcess leader = cluster.awaitLeader();
            assertEquals("OK", ask(layout, leader, "SET", "marked", MARK));
            KeyAssertions.writeKeys(layout, leader, "before:", KEYS);
            awaitCaughtUp(layout, cluster);
            NodeProcess damaged = cluster.others(leader).get(0);
            assertEquals(0, damaged.terminate(), damaged.stderr());
            Path replica = layout == Layout.ONE_GROUP
                    ? damaged.data()
                    : find(damaged.data(), layout.groups().get(0) + "\\.\\d+").get(0);
            Path file = damage.applyTo(replica.resolve("log"));
            KeyAssertions.writeKeys(layout, leader, "meanwhile:", KEYS);

            // Simulates a reboot, because otherwise the segment log still knows where it ended.
            damaged.wrapWith(List.of("env", "HUCK_BOOT_ID=another")).start();
            ClusterProcesses.awaitRecovered(damaged);
            awaitCaughtUp(layout, cluster);
            String told = damaged.stderr();
            assertTrue(told.contains("the log of this node is damaged and kept as"), told);
            assertTrue(told.contains(damage.told), told);
            assertTrue(Files.isDirectory(replica.resolve("log.bad")));
            if (damage.leavesFile) {
                assertTrue(Files.exists(replica.resolve("log.bad").resolve(file.getFileName())));
            }

            // The recovered node is a full voter again: after another node is killed, no leader can be elected without
            // its vote.
            NodeProcess gone = cluster.awaitLeader();
            if (gone == damaged) {
                gone = cluster.others(damaged).get(0);
            }
            gone.kill();
            NodeProcess next = cluster.awaitLeader();
            assertEquals(MARK, ask(layout, next, "GET", "marked"));
            KeyAssertions.assertHasKeys(layout, next, "before:", KEYS);
            KeyAssertions.assertHasKeys(layout, next, "meanwhile:", KEYS);

            // The recovered node restarts normally from its repaired log.
            assertEquals(0, damaged.terminate(), damaged.stderr());
            damaged.start();
            awaitCaughtUp(layout, cluster);
            assertEquals("no", damaged.info("raft").get("raft_recovering"));
            assertEquals(
                    told.split("is damaged and kept as", -1).length,
                    damaged.stderr().split("is damaged and kept as", -1).length);
        }
    }
}
