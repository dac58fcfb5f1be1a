package dev.huck.log.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Corrupts a part of the data directory of stopped nodes. Each node must start and recover all data from its peers,
 * even if every node is damaged in a different place.
 */
@Tag("long")
class ClusterCorruptionRecoveryTest {
    private static final List<String> SEGMENT_BYTES =
            List.of("huck.log.segment.bytes", "huck.log.chronicle.segment-bytes");
    private static final int NODES = 3;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The directories of a stopped three-node cluster, by log store. */
    private static final Map<String, StoppedCluster> FIXTURES = new HashMap<>();

    @TempDir
    private static Path folder;

    @TempDir
    private Path testFolder;

    private record StoppedCluster(Path directory, List<String> addresses, String words) {}

    @BeforeAll
    static void keepFilesSmall() {
        SEGMENT_BYTES.forEach(property -> System.setProperty(property, "1048576"));
    }

    @AfterAll
    static void resetFixtures() {
        SEGMENT_BYTES.forEach(System::clearProperty);
        FIXTURES.clear();
    }

    /**
     * Combines each directory part with each log store, on one node and on all nodes. The kinds of corruption rotate,
     * so that each part and each store meets all of them; {@code -Dhuck.log.full=true} tests every combination.
     */
    static List<Arguments> combinations() {
        List<Arguments> cells = new ArrayList<>();
        DiskCorruption[] harms = DiskCorruption.values();
        int perPlace = Boolean.getBoolean("huck.log.full") ? harms.length : 1;
        int first = 0;
        for (CorruptionTarget part : CorruptionTarget.values()) {
            int turn = first++;
            for (String backend : List.of("segment", "lmdb", "chronicle")) {
                for (int nodes : List.of(1, NODES)) {
                    for (int i = 0; i < perPlace; i++) {
                        cells.add(Arguments.of(backend, part, harms[turn++ % harms.length], nodes));
                    }
                }
            }
        }
        return cells;
    }

    @ParameterizedTest(name = "{0}: {1} {2} on {3}")
    @MethodSource("combinations")
    void clusterRecoversAllDataFromDamagedDirectories(
            String backend, CorruptionTarget part, DiskCorruption harm, int nodes) throws Exception {
        StoppedCluster fixture = fixture(backend);
        for (int node = 1; node <= NODES; node++) {
            copy(fixture.directory.resolve("n" + node), data(testFolder, node));
            if (node <= nodes) {
                part.corrupt(data(testFolder, node), node, harm);
                boolean isDetected = part != CorruptionTarget.INDEX || backend.equals("lmdb");
                assertEquals(
                        isDetected ? 1 : 0,
                        HuckLogInvocation.of("verify", data(testFolder, node)).code(),
                        "exit code of verify before the restart");
            }
        }
        try (InProcessCluster cluster = new InProcessCluster(testFolder, backend, fixture.addresses)) {
            assertEquals(fixture.words, cluster.words());
            cluster.awaitFullyRecovered();
        }
        for (int node = 1; node <= NODES; node++) {
            HuckLogInvocation verified = HuckLogInvocation.of("verify", data(testFolder, node));
            assertEquals(0, verified.code(), verified.out());
        }
    }

    private static Path data(Path folder, int node) {
        return folder.resolve("n" + node);
    }

    private static StoppedCluster fixture(String backend) throws Exception {
        StoppedCluster fixture = FIXTURES.get(backend);
        if (fixture == null) {
            fixture = createFixture(Files.createDirectory(folder.resolve(backend)), backend);
            FIXTURES.put(backend, fixture);
        }
        return fixture;
    }

    /** Runs a cluster until it has two snapshots and many later log entries, and stops it. */
    private static StoppedCluster createFixture(Path directory, String backend) throws Exception {
        List<String> addresses = Stream.generate(() -> "127.0.0.1:" + Ports.free())
                .distinct()
                .limit(NODES)
                .toList();
        String words;
        try (InProcessCluster cluster = new InProcessCluster(directory, backend, addresses)) {
            for (int snapshot = 0; snapshot < 2; snapshot++) {
                cluster.add("early" + snapshot, 150);
                cluster.snapshot();
            }
            for (String name : List.of("entry", "tail")) {
                cluster.add("before-" + name, 150);
                for (int node = 1; node <= NODES; node++) {
                    cluster.add(CorruptionTarget.word("filler", node));
                    cluster.add(CorruptionTarget.word(name, node));
                }
            }
            words = cluster.words();
            cluster.awaitFullyRecovered();
        }
        return new StoppedCluster(directory, addresses, words);
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.walkFileTree(from, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
                Files.createDirectories(to.resolve(from.relativize(folder)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.copy(file, to.resolve(from.relativize(file)));
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** A cluster of three nodes in the test's process. */
    private static final class InProcessCluster implements AutoCloseable {
        private final Path directory;
        private final List<Node> nodes = new ArrayList<>();

        InProcessCluster(Path directory, String backend, List<String> addresses) {
            this.directory = directory;
            for (int node = 1; node <= NODES; node++) {
                Options.Builder options = Options.builder()
                        .directory(data(directory, node))
                        .address(addresses.get(node - 1))
                        .backend(backend)
                        .heartbeat(Duration.ofMillis(30))
                        .electionTimeoutMin(Duration.ofMillis(150))
                        .electionTimeoutMax(Duration.ofMillis(300));
                if (node > 1) {
                    options.join(addresses.get(0));
                }
                nodes.add(Node.open(options.build(), WordListMachine::new));
            }
        }

        /** Waits for a leader and returns it. */
        private Node leader() throws Exception {
            long deadline = System.nanoTime() + TIMEOUT_NANOS;
            while (true) {
                for (Node node : nodes) {
                    if (node.status().leader().equals(Optional.of(node.address()))) {
                        return node;
                    }
                }
                assertTrue(
                        System.nanoTime() < deadline,
                        () -> "no leader: " + nodes.stream().map(Node::status).toList());
                Thread.sleep(10);
            }
        }

        void add(String name, int count) throws Exception {
            for (int i = 0; i < count; i++) {
                add(name + "-" + i);
            }
        }

        void add(String word) throws Exception {
            NodeDirectoryFixtures.ask(leader(), "add", word);
        }

        String words() throws Exception {
            return NodeDirectoryFixtures.ask(leader(), "all").asString();
        }

        void snapshot() throws Exception {
            awaitFullyRecovered();
            for (Node node : nodes) {
                NodeDirectoryFixtures.snapshot(node);
            }
        }

        /** Waits until every node has applied the leader's whole log and has no salvaged tail left. */
        void awaitFullyRecovered() throws Exception {
            long deadline = System.nanoTime() + TIMEOUT_NANOS;
            while (!isFullyRecovered(leader().status().lastIndex())) {
                assertTrue(
                        System.nanoTime() < deadline,
                        () -> "a node has not recovered: "
                                + nodes.stream().map(Node::status).toList());
                Thread.sleep(10);
            }
        }

        private boolean isFullyRecovered(long last) {
            for (int node = 1; node <= nodes.size(); node++) {
                if (nodes.get(node - 1).status().appliedIndex() < last
                        || Files.exists(data(directory, node).resolve("remnant"))) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void close() {
            nodes.forEach(Node::close);
        }
    }
}
