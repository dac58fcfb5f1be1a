package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A folder with the name of the temporary file makes a write fail. {@code DiskFullIT} fills real disks. */
@Tag("ci")
class RatisMetadataFilesTest {
    @TempDir
    Path folder;

    @Test
    void failedWriteIsReportedAndRatisReadsThePreviousVote() throws IOException {
        RaftStorageMetadata vote = RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("1@[::1]:7481 \\ Zürich=#"));
        List<IOException> failures = new ArrayList<>();
        try (RaftStorage storage = openStorage()) {
            RatisMetadataFiles.install(storage, failures::add);
            storage.getMetadataFile().persist(vote);
            Files.createDirectory(find("current").resolve("raft-meta.tmp"));

            IOException failure = assertThrows(
                    IOException.class, () -> storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(8, null)));
            assertEquals(List.of(failure), failures);
            assertEquals(vote, storage.getMetadataFile().getMetadata());
        }
        try (RaftStorage storage = openStorage()) {
            assertEquals(vote, storage.getMetadataFile().getMetadata());
        }
    }

    @Test
    @Timeout(100)
    void nodeThatCannotStoreItsConfigurationStopsAndStartsAgain() throws Exception {
        Options options = RatisTestNodes.options(folder).build();
        try (Node node = open(options)) {
            sendCommand(node, "add");
        }
        Path blocker = Files.createDirectory(find("current").resolve("raft-meta.conf.copy.tmp"));
        HuckException failure = assertThrows(HuckException.class, () -> {
            try (Node node = Node.open(options, RatisNodeTest.CounterState::machine)) {
                node.awaitClose();
            }
        });
        assertTrue(failure.getMessage().contains("raft-meta.conf"), failure::toString);

        Files.delete(blocker);
        Files.write(find("raft-meta.conf"), new byte[0]);
        try (Node node = open(options)) {
            assertEquals(1, sendCommand(node, "count"));
        }
    }

    @Test
    void emptyConfigurationIsTakenFromItsCopyOrTheLogOrIsRefused() throws Exception {
        Options options = RatisTestNodes.options(folder).build();
        try (Node node = open(options)) {
            sendCommand(node, "add");
            node.snapshot().toCompletableFuture().join();
        }
        for (String lost : List.of("raft-meta.conf.copy", "log_")) {
            emptyConfigurationAndDelete(lost);
            try (Node node = open(options)) {
                assertEquals(1, sendCommand(node, "count"));
                node.snapshot().toCompletableFuture().join();
            }
        }
        emptyConfigurationAndDelete("raft-meta.conf.copy");
        emptyConfigurationAndDelete("log_");

        HuckException refusal = assertThrows(
                HuckException.StartFailed.class, () -> open(options).close());
        assertTrue(refusal.getMessage().contains("is damaged, and the log does not name"), refusal::toString);

        Files.delete(find("raft-meta.conf"));
        refusal = assertThrows(
                HuckException.StartFailed.class, () -> open(options).close());
        assertTrue(refusal.getMessage().contains("is missing, and the log does not name"), refusal::toString);
    }

    @Test
    void outdatedConfigurationIsReplacedWithItsCopy() throws Exception {
        Options options = RatisTestNodes.options(folder).build();
        try (Node node = open(options)) {
            sendCommand(node, "add");
        }
        Path file = find("raft-meta.conf");
        byte[] ofFirstTerm = Files.readAllBytes(file);
        try (Node node = open(options)) {
            sendCommand(node, "add");
        }
        byte[] ofSecondTerm = Files.readAllBytes(file);
        assertFalse(Arrays.equals(ofFirstTerm, ofSecondTerm));
        Files.write(file, ofFirstTerm);

        String cluster = file.getName(file.getNameCount() - 3).toString();
        RatisMetadataFiles.recoverConfiguration(folder.resolve("ratis"), UUID.fromString(cluster));
        assertArrayEquals(ofSecondTerm, Files.readAllBytes(file));
    }

    @Test
    void joinerThatReachedNoMemberCreatesNoCluster() {
        Options.Builder options = RatisTestNodes.options(folder);
        Node.open(
                        options.build().toBuilder()
                                .join("127.0.0.1:" + FreeRatisPorts.next())
                                .build(),
                        RatisNodeTest.CounterState::machine)
                .close();

        HuckException refusal = assertThrows(
                HuckException.StartFailed.class, () -> open(options.build()).close());
        assertTrue(refusal.getMessage().contains("start it with --join again"), refusal::toString);
    }

    private void emptyConfigurationAndDelete(String prefix) throws IOException {
        Files.write(find("raft-meta.conf"), new byte[0]);
        try (Stream<Path> files = Files.list(find("current"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith(prefix)) {
                    Files.delete(file);
                }
            }
        }
    }

    private static Node open(Options options) throws InterruptedException {
        Node node = Node.open(options, RatisNodeTest.CounterState::machine);
        assertTrue(node.awaitLeader(RatisTestNodes.TIMEOUT).isPresent());
        return node;
    }

    private RaftStorage openStorage() throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(folder.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setLogCorruptionPolicy(RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        return storage;
    }

    private Path find(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.endsWith(name)).findAny().orElseThrow();
        }
    }
}
