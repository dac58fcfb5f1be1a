package dev.huck.log.tool;

import static dev.huck.log.tool.GroupCluster.child;
import static dev.huck.log.tool.GroupCluster.eventually;
import static dev.huck.log.tool.GroupCluster.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a backup folder that outlives a history of its cluster, or the cluster itself. */
@Tag("ci")
class BackupHistoriesTest {
    @TempDir
    Path root;

    private GroupCluster cluster;
    private Path backups;

    @BeforeEach
    void createCluster() {
        cluster = new GroupCluster(root);
        backups = root.resolve("backups");
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    private void start() {
        cluster.start("a", options -> options.backupDirectory(backups));
    }

    private void awaitVerified(String note) throws Exception {
        eventually("verify to pass with the note '" + note + "'", () -> {
            HuckLogInvocation verify = HuckLogInvocation.of("verify", backups);
            return verify.code() == 0 && verify.err().contains(note);
        });
    }

    @Test
    void archiveThatEndsLongerAgoThanTheMaximumAgeFails() throws Exception {
        start();
        awaitVerified("");
        cluster.stop("a");

        assertEquals(
                0,
                HuckLogInvocation.of("verify", "--newest", "--max-age", "1h", backups)
                        .code());
        HuckLogInvocation old = HuckLogInvocation.of("verify", "--max-age", "0s", backups);
        assertTrue(old.code() == 1 && old.out().contains("older than --max-age"), old.out());
        assertTrue(HuckLogInvocation.of("verify", "--max-age", "soon", backups)
                .err()
                .contains("such as 90s"));
    }

    @Test
    void rolledBackClusterBeginsANewHistoryWithAllGroupsAndBothCanBeRestored() throws Exception {
        start();
        cluster.create("a", "busy", "default", "a");
        cluster.create("a", "idle", "default", "a");
        eventually(
                "the first backups",
                () -> Stream.of("default", "busy", "idle")
                        .allMatch(group -> HuckLogInvocation.of("verify", "--group", group, backups)
                                        .code()
                                == 0));
        cluster.stop("a");
        Path volume = root.resolve("volume");
        try (Stream<Path> files = Files.walk(cluster.directory("a"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        volume.resolve(cluster.directory("a").relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        start();
        cluster.ask("a", "busy", "add", "undone");
        cluster.stop("a");
        Path abandoned = child(backups, "[0-9a-f]{16}");

        Files.move(cluster.directory("a"), root.resolve("discarded"));
        Files.move(volume, cluster.directory("a"));
        start();
        cluster.ask("a", "idle", "add", "new");
        cluster.ask("a", "busy", "add", "new");
        awaitVerified("has the current history: the cluster was rolled back");
        cluster.stop("a");
        assertEquals(2, names(backups).size());

        cluster.start("current", options -> options.restore(backups));
        assertEquals("busy new", cluster.words("current", "busy"));
        assertEquals("idle new", cluster.words("current", "idle"));
        assertTrue(HuckLogInvocation.of("verify", abandoned).err().contains("has an abandoned history"));
        cluster.start("old", options -> options.restore(abandoned));
        assertEquals("busy undone", cluster.words("old", "busy"));
        assertEquals("idle", cluster.words("old", "idle"));
    }

    @Test
    void clusterThatBeginsEmptyInAnotherClustersFolderNeverBecomesTheCurrentOne() throws Exception {
        start();
        awaitVerified("");
        cluster.stop("a");
        Path former = child(backups, "[0-9a-f]{16}");
        Node empty = cluster.start("b", options -> options.backupDirectory(backups));
        Path own = backups.resolve(
                String.format(Locale.ROOT, "%016x", empty.status().clusterId()));
        eventually("the new cluster to notice the other", () -> Files.exists(own.resolve("NEWCOMER")));
        cluster.stop("b");

        HuckLogInvocation verify = HuckLogInvocation.of("verify", backups);
        assertTrue(verify.code() != 0 && verify.err().contains("several clusters"), verify.err());
        assertEquals(0, HuckLogInvocation.of("verify", own).code());
        start();
        awaitVerified(former + " is the current cluster's folder");
    }

    @Test
    void verifyTakesTheClusterThatIsAtWorkButARestoreAsksWhichIsMeant() throws Exception {
        start();
        awaitVerified("");
        cluster.stop("a");
        Path former = child(backups, "[0-9a-f]{16}");
        Node restored = cluster.start(
                "b", options -> options.restore(backups).restoreRelease(true).backupDirectory(backups));
        awaitVerified("is the current cluster's folder. For another cluster, name one of [" + former);
        String current = String.format(Locale.ROOT, "%016x", restored.status().clusterId());
        assertTrue(HuckLogInvocation.of("info", backups).lines().get(0).endsWith(current));
        String refusal = String.valueOf(assertThrows(
                        HuckException.StartFailed.class, () -> cluster.start("c", options -> options.restore(backups)))
                .getMessage());
        assertTrue(refusal.contains(current + " (the current cluster"), refusal);

        cluster.stop("b");
        start();
        awaitVerified(former + " is the current cluster's folder");
    }
}
