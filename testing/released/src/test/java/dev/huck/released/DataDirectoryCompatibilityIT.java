package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.huck.harness.Await;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a node that opens a data directory written by a release gives the same replies as that release did. Half
 * of the data is replayed from the log.
 */
class DataDirectoryCompatibilityIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The port on which {@code testing/released/make} ran its nodes. A Ratis member cannot change its address. */
    private static final int RATIS_PORT = 7591;

    @TempDir
    Path folder;

    /**
     * Returns the releases with recorded replies, which are all but the first; {@link FirstReleaseDataDirectoryIT} checks the first.
     */
    static List<RecordedReleaseFiles> releases() {
        return RecordedReleaseFiles.all().subList(1, RecordedReleaseFiles.all().size());
    }

    static List<RecordedReleaseFiles> allReleases() {
        return RecordedReleaseFiles.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void cloneOpensReleasedSegmentLog(RecordedReleaseFiles release) throws Exception {
        open(release, "clone-segment", node("clone"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void coordinatorOpensReleasedDirectory(RecordedReleaseFiles release) throws Exception {
        open(release, "coordinator-segment", node("coordinator"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("ci")
    void cloneOpensReleasedLmdbAndChronicleLogs(RecordedReleaseFiles release) throws Exception {
        open(release, "clone-lmdb", node("clone"));
        open(release, "clone-chronicle", node("clone"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("ci")
    void exampleServersOpenReleasedDirectories(RecordedReleaseFiles release) throws Exception {
        open(release, "ticket-segment", node("ticket"));
        open(release, "timeseries-segment", node("timeseries"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("long")
    void cloneOpensReleasedRatisDirectory(RecordedReleaseFiles release) throws Exception {
        NodeProcess node = node("clone", RATIS_PORT).withOption("--engine", "ratis");
        open(release, "clone-ratis", node.extraJars(RepositoryPaths.resolve("modules/engine-ratis/target/app/lib")));
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("ci")
    void cloneRestoresReleasedBackup(RecordedReleaseFiles release) throws Exception {
        Path backup = release.folder().resolve("data/clone-backup.bin");
        compareReplies(release, "clone-backup", node("clone").withOption("--restore", backup.toString()));
    }

    @ParameterizedTest
    @MethodSource("allReleases")
    @Tag("ci")
    void releasedProgramAndPlugInsRunOnTheCurrentEngine(RecordedReleaseFiles release) throws Exception {
        try (NodeProcess node = node("clone").program(release.cloneCommandOnCurrentEngine())) {
            if (release.has("data/clone-segment.zip")) {
                open(release, "clone-segment", node);
            } else {
                assertEquals("OK", node.start().askWithRetry("SET", "greeting", "hello"));
                assertEquals("hello", node.ask("GET", "greeting"));
            }
        }
    }

    private NodeProcess node(String launcher) throws Exception {
        return node(launcher, Ports.free());
    }

    private NodeProcess node(String launcher, int port) {
        List<String> options = List.of("-n", "a", "--session-expiry", "87600h");
        return new NodeProcess(folder.resolve("node" + port), port, options).launcher(launcher);
    }

    private static void open(RecordedReleaseFiles release, String name, NodeProcess node) throws Exception {
        release.unpack(name, node.data());
        compareReplies(release, name, node);
    }

    private static void compareReplies(RecordedReleaseFiles release, String name, NodeProcess node) throws Exception {
        List<String> lines = release.lines("data/" + name + ".txt");
        assertFalse(lines.isEmpty(), name);
        try (node) {
            node.start();
            Await.until("the node to be ready", () -> "OK".equals(node.ask("RAFT", "READY")));
            for (int i = 0; i < lines.size(); i += 2) {
                Object[] command = lines.get(i).substring("> ".length()).split(" ");
                assertEquals(
                        withoutTimeLeft(JSON.readTree(lines.get(i + 1)).toString()),
                        withoutTimeLeft(JSON.writeValueAsString(node.ask(command))),
                        name + " " + lines.get(i));
            }
            assertEquals(0, node.terminate(), node.stderr());
        }
    }

    /**
     * Removes the remaining seconds of coordinator sessions from a reply, because they count down while the test runs.
     */
    private static String withoutTimeLeft(String reply) {
        return reply.replaceAll("\"left\",\\d+", "\"left\"");
    }
}
