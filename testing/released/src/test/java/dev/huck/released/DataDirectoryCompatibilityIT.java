package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a node that opens a data directory or a backup written by a release gives the same replies as that release
 * did. Half of the data is replayed from the log. {@link FirstReleaseDataDirectoryIT} checks the first release, which
 * has no recorded replies, and {@link TypedServiceCompatibilityIT} checks the typed service.
 */
class DataDirectoryCompatibilityIT {
    /** The port on which {@code testing/released/make} ran its nodes. A Ratis member cannot change its address. */
    private static final int RATIS_PORT = 7591;

    private static final String RATIS = "clone-ratis";
    /** The directories that are checked one tier earlier than the other data of their release. */
    private static final List<String> MAIN = List.of("clone-segment", "coordinator-segment");

    @TempDir
    Path folder;

    static Stream<Arguments> mainOfNewest() {
        return recordings((release, name) -> release.isNewest() && MAIN.contains(name));
    }

    static Stream<Arguments> otherOfNewestAndMainOfOlder() {
        return recordings((release, name) -> release.isNewest() != MAIN.contains(name) && !name.equals(RATIS));
    }

    static Stream<Arguments> ratisAndOtherOfOlder() {
        return recordings((release, name) -> name.equals(RATIS) || (!release.isNewest() && !MAIN.contains(name)));
    }

    static List<RecordedReleaseFiles> allReleases() {
        return RecordedReleaseFiles.all();
    }

    /** Returns the release and the name of each {@code data/NAME.txt} that the filter accepts. */
    private static Stream<Arguments> recordings(BiPredicate<RecordedReleaseFiles, String> filter) {
        return RecordedReleaseFiles.all().stream().flatMap(release -> release.files("data").stream()
                .filter(file -> file.toString().endsWith(".txt"))
                .map(RecordedReleaseFiles::baseName)
                .filter(name -> !name.startsWith("orders-") && filter.test(release, name))
                .map(name -> Arguments.of(release, name)));
    }

    @ParameterizedTest
    @MethodSource("mainOfNewest")
    void cloneAndCoordinatorOpenTheNewestReleasesDirectories(RecordedReleaseFiles release, String name)
            throws Exception {
        open(release, name);
    }

    @ParameterizedTest
    @MethodSource("otherOfNewestAndMainOfOlder")
    @Tag("ci")
    void programOpensReleasedData(RecordedReleaseFiles release, String name) throws Exception {
        open(release, name);
    }

    @ParameterizedTest
    @MethodSource("ratisAndOtherOfOlder")
    @Tag("long")
    void programOpensDataOfRatisAndOfOlderReleases(RecordedReleaseFiles release, String name) throws Exception {
        open(release, name);
    }

    @ParameterizedTest
    @MethodSource("allReleases")
    @Tag("ci")
    void releasedProgramAndPlugInsRunOnTheCurrentEngine(RecordedReleaseFiles release) throws Exception {
        try (NodeProcess node =
                RecordedReplies.node(folder, Ports.free()).program(release.cloneCommandOnCurrentEngine())) {
            if (release.has("data/clone-segment.zip")) {
                release.unpack("clone-segment", node.data());
                compareReplies(release, "clone-segment", node);
            } else {
                assertEquals("OK", node.start().askWithRetry("SET", "greeting", "hello"));
                assertEquals("hello", node.ask("GET", "greeting"));
            }
        }
    }

    /** Opens or restores the named data with the launcher that the name begins with. */
    private void open(RecordedReleaseFiles release, String name) throws Exception {
        NodeProcess node = RecordedReplies.node(folder, name.equals(RATIS) ? RATIS_PORT : Ports.free())
                .launcher(name.substring(0, name.indexOf('-')));
        switch (name) {
            case "clone-backup" ->
                node.withOption(
                        "--restore",
                        release.folder().resolve("data/clone-backup.bin").toString());
            case "clone-archive" -> {
                Path backups = folder.resolve("backups");
                release.unpack(name, backups);
                node.withOption("--restore", backups.toString())
                        .withOption("--restore-before", release.property("restore-before"));
            }
            default -> release.unpack(name, node.data());
        }
        if (name.equals(RATIS)) {
            node.withOption("--engine", "ratis")
                    .extraJars(RepositoryPaths.resolve("modules/engine-ratis/target/app/lib"));
        } else if (name.equals("clone-shards")) {
            node.withOption("--shards", "3");
        }
        compareReplies(release, name, node);
    }

    private static void compareReplies(RecordedReleaseFiles release, String name, NodeProcess node) throws Exception {
        try (node) {
            RecordedReplies.start(node);
            RecordedReplies.compare(release, name, node);
            assertEquals(0, node.terminate(), node.stderr());
        }
    }
}
