package dev.huck.released;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.CharBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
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
    /** A Ratis member cannot change its address, so this data needs the recorded port. */
    private static final String RATIS = "clone-ratis";

    @TempDir
    Path folder;

    static Stream<Arguments> ofNewest() {
        return recordings((release, name) -> release.isNewest() && !name.equals(RATIS));
    }

    static Stream<Arguments> ofRatisAndOfOlder() {
        return recordings((release, name) -> !release.isNewest() || name.equals(RATIS));
    }

    /** Returns the release and the name of each {@code data/NAME.txt} that the filter accepts. */
    private static Stream<Arguments> recordings(BiPredicate<RecordedReleaseFiles, String> filter) {
        return RecordedReleaseFiles.all().stream()
                .flatMap(release -> release.files("data").stream()
                        .filter(file -> file.toString().endsWith(".txt"))
                        .map(RecordedReleaseFiles::baseName)
                        .filter(name -> !name.startsWith("orders-") && filter.test(release, name))
                        .map(name -> Arguments.of(release, name)));
    }

    @ParameterizedTest
    @MethodSource("ofNewest")
    @Tag("ci")
    void programOpensDataOfTheNewestRelease(RecordedReleaseFiles release, String name) throws Exception {
        open(release, name);
    }

    @ParameterizedTest
    @MethodSource("ofRatisAndOfOlder")
    @Tag("long")
    void programOpensDataOfRatisAndOfOlderReleases(RecordedReleaseFiles release, String name) throws Exception {
        open(release, name);
    }

    /** Opens or restores the named data with the launcher that the name begins with. */
    private void open(RecordedReleaseFiles release, String name) throws Exception {
        NodeProcess node = RecordedReplies.node(folder, name.equals(RATIS) ? RecordedReplies.PORT : Ports.free())
                .launcher(name.substring(0, name.indexOf('-')));
        switch (name) {
            case "clone-backup" ->
                node.withOption(
                        "--restore",
                        release.folder().resolve("data/clone-backup.bin").toString());
            case "clone-archive" -> restore(release, name, "restore-before", node);
            case "clone-shards-archive" -> restore(release, name, "restore-shards-before", node);
            case "clone-bucket" -> {
                release.unpack(name, folder.resolve("bucket"));
                node.withOption("--restore", "file://" + folder.resolve("bucket"));
            }
            default -> release.unpack(name, node.data());
        }
        if (name.equals(RATIS)) {
            node.withOption("--engine", "ratis")
                    .extraJars(RepositoryPaths.resolve("plugins/engine-ratis/target/app/lib"));
        } else if (name.equals("clone-shards")) {
            node.withOption("--shards", "3");
        }
        compareReplies(release, name, node);
    }

    private void restore(RecordedReleaseFiles release, String name, String pointProperty, NodeProcess node)
            throws IOException {
        Path backups = folder.resolve("backups");
        release.unpack(name, backups);
        node.withOption("--restore", backups.toString())
                .withOption("--restore-before", release.property(pointProperty));
    }

    private static void compareReplies(RecordedReleaseFiles release, String name, NodeProcess node) throws Exception {
        try (node) {
            RecordedReplies.start(node);
            RecordedReplies.compare(release, name, node);
            if (release.has("data/" + name + ".stream")) {
                assertFollowerContinues(release, name, node);
            }
            assertEquals(0, node.terminate(), node.stderr());
        }
    }

    /** A follower of the release needs no new dump, and gets the bytes that the release would have sent. */
    private static void assertFollowerContinues(RecordedReleaseFiles release, String name, NodeProcess node)
            throws IOException {
        String stream = Files.readString(release.folder().resolve("data/" + name + ".stream"), ISO_8859_1);
        long next = Long.parseLong(release.property("follower-offset")) + 1;
        try (Socket follower = new Socket(node.host(), node.port())) {
            follower.setSoTimeout(20_000);
            follower.getOutputStream()
                    .write(("PSYNC " + release.property("follower-id") + " " + next + "\r\n").getBytes(ISO_8859_1));
            BufferedReader in = new BufferedReader(new InputStreamReader(follower.getInputStream(), ISO_8859_1));
            // Empty lines keep the connection alive.
            String answer =
                    in.lines().filter(line -> !line.isEmpty()).findFirst().orElseThrow();
            assertTrue(answer.startsWith("+CONTINUE "), answer);
            CharBuffer received = CharBuffer.allocate(stream.length());
            while (received.hasRemaining()) {
                assertTrue(in.read(received) > 0, "the stream ends early");
            }
            assertEquals(stream, received.flip().toString());
        }
    }
}
