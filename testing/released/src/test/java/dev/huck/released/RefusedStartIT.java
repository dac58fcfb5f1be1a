package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.huck.harness.NodeProcess;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that what a release has recorded still stops a changed program, or the restore of an incomplete archive. A node starts
 * without complaint if it can't read outcomes, a schema file or an archive's progress, so only a refusal shows that it reads them.
 */
class RefusedStartIT {
    private static final String SCHEMA_FILE = "node.schema";
    private static final String OTHER_SCHEMA = "The method cancel has another version than before";
    private static final String OTHER_OUTCOME = "was accepted when it was first applied, but this program refuses it";

    @TempDir
    Path folder;

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> recordsOfTheNewestReleaseAreChecked() {
        return cases(RecordedReleaseFiles.newest());
    }

    @Test
    @Tag("ci")
    void recordedChecksumStopsAProgramWithEqualResultsAndAnotherState() throws Exception {
        RecordedReleaseFiles release = RecordedReleaseFiles.newest();
        NodeProcess node = orders(release, "other-state");
        release.unpack("orders-2", node.data());
        assertStops(node, "history");
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> recordsOfOlderReleasesAreChecked() {
        return RecordedReleaseFiles.olderThanNewest().stream()
                .filter(release -> release.property("complete-until") != null)
                .flatMap(this::cases);
    }

    private Stream<DynamicTest> cases(RecordedReleaseFiles release) {
        return Stream.of(
                dynamicTest(release + ": outcomes in a directory", () -> replayWithAnotherOutcomeStops(release)),
                dynamicTest(release + ": outcomes in an archive", () -> restoreWithAnotherOutcomeStops(release)),
                dynamicTest(release + ": schema in a snapshot", () -> otherSchemaIsRefused(release, "orders-2")),
                dynamicTest(release + ": schema in a log", () -> otherSchemaIsRefused(release, "orders-upgraded")),
                dynamicTest(release + ": schema in its own file", () -> schemaFileAloneRefusesOtherSchema(release)),
                dynamicTest(release + ": progress of an archive", () -> archiveThatLacksItsEndIsRefused(release)));
    }

    private void replayWithAnotherOutcomeStops(RecordedReleaseFiles release) throws Exception {
        NodeProcess node = orders(release, "other-outcome");
        release.unpack("orders-2", node.data());
        assertStops(node, OTHER_OUTCOME);
    }

    private void restoreWithAnotherOutcomeStops(RecordedReleaseFiles release) throws Exception {
        Path backups = unpack(release, "orders-archive");
        assertStops(orders(release, "other-outcome").withOption("--restore", backups.toString()), OTHER_OUTCOME);
    }

    /** The snapshot of {@code orders-upgraded} has the schema of version 1, which the changed program does not contradict. */
    private void otherSchemaIsRefused(RecordedReleaseFiles release, String name) throws Exception {
        NodeProcess node = orders(release, "other-schema");
        release.unpack(name, node.data());
        Files.delete(node.data().resolve(SCHEMA_FILE));
        assertStops(node, OTHER_SCHEMA);
    }

    /** The file of version 2 is put into a directory whose snapshot and log have only version 1. */
    private void schemaFileAloneRefusesOtherSchema(RecordedReleaseFiles release) throws Exception {
        NodeProcess node = orders(release, "other-schema");
        release.unpack("orders-1", node.data());
        Files.copy(
                unpack(release, "orders-2").resolve(SCHEMA_FILE),
                node.data().resolve(SCHEMA_FILE),
                StandardCopyOption.REPLACE_EXISTING);
        assertStops(node, OTHER_SCHEMA);
    }

    /** Without the recorded progress, a group that has lost its archived log would look as if it had been idle. */
    private void archiveThatLacksItsEndIsRefused(RecordedReleaseFiles release) throws Exception {
        Path backups = unpack(release, "clone-archive");
        assertEquals(
                Optional.of(new NodeDirectory.Coverage(Instant.parse(release.property("complete-until")), true)),
                NodeDirectory.open(backups).coverage());

        List<Path> segments;
        try (Stream<Path> files = Files.walk(backups)) {
            segments = files.filter(file -> backups.relativize(file).toString().matches(".*/groups/orders.*\\.log"))
                    .toList();
        }
        assertFalse(segments.isEmpty());
        for (Path segment : segments) {
            Files.delete(segment);
        }
        assertStops(node().withOption("--restore", backups.toString()), "were archived, but are missing");
    }

    private Path unpack(RecordedReleaseFiles release, String name) throws IOException {
        Path unpacked = Files.createTempDirectory(folder, name);
        release.unpack(name, unpacked);
        return unpacked;
    }

    private NodeProcess node() throws IOException {
        return RecordedReplies.node(Files.createTempDirectory(folder, "node"), Ports.free());
    }

    private NodeProcess orders(RecordedReleaseFiles release, String variant) throws IOException {
        return node().program(TypedServiceCompatibilityIT.onCurrentBuild(release, variant));
    }

    private static void assertStops(NodeProcess node, String reason) throws Exception {
        try (node) {
            node.launch();
            assertNotEquals(0, node.awaitExit(), node.stderr());
            assertTrue(node.stderr().contains(reason), node.stderr());
        }
    }
}
