package dev.huck.log.tool;

import static dev.huck.log.tool.GroupCluster.await;
import static dev.huck.log.tool.GroupCluster.child;
import static dev.huck.log.tool.GroupCluster.eventually;
import static dev.huck.log.tool.GroupCluster.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code huck-log} on the directories of nodes with groups, and follows the documented recovery procedures. */
@Tag("long")
class GroupRecoveryTest {
    @TempDir
    Path root;

    private GroupCluster cluster;

    @BeforeEach
    void createCluster() {
        cluster = new GroupCluster(root);
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    private static HuckLogInvocation run(int code, Object... arguments) {
        HuckLogInvocation run = HuckLogInvocation.of(arguments);
        assertEquals(code, run.code(), run::toString);
        return run;
    }

    private Path groups(String id) {
        return cluster.directory(id).resolve("groups");
    }

    @Test
    void commandsCoverAllGroupsOrTheNamedOne() throws Exception {
        cluster.start("a");
        cluster.create("a", "orders", "default", "a");
        cluster.create("a", "users", "default", "a");
        cluster.close();
        Path node = cluster.directory("a");

        assertTrue(run(0, "info", node).out().contains("orders.2: entries 1 to "));
        assertTrue(run(0, "info", "--json", node).out().contains(",\"groups\":{\"orders.2\":{"));
        assertTrue(run(0, "dump", "--group", "users", node).lastLine().endsWith(" users"));
        assertTrue(run(2, "dump", "--group", "user", node).err().contains("only default, orders.2, users.4"));

        NodeDirectoryFixtures.flipBit(groups("a").resolve("users.4/node"), 20);
        NodeDirectoryFixtures.flipBit(node.resolve("node"), 20);
        assertTrue(run(1, "verify", node).out().contains("group users.4: node: the first"));
        run(0, "verify", "--group", "orders", node);
        run(0, "repair", "--yes", node);
        run(0, "verify", node);
        run(0, "convert", "--to", "lmdb", "--yes", node);
        for (String group : List.of("default", "orders", "users")) {
            assertTrue(run(0, "info", "--group", group, node).out().contains("lmdb"));
        }

        Files.delete(node.resolve("node"));
        run(0, "force-config", "--yes", node);
        cluster.start("a");
        assertEquals("users", cluster.words("a", "users"));
    }

    @Test
    void forcedGroupGetsNewReplicasAndASupersededReplicaIsKept() throws Exception {
        cluster.start("a");
        cluster.join("b", "a");
        cluster.join("c", "a");
        cluster.create("a", "orders", "marking", "a", "b");
        cluster.stop("b", "a");
        String old = child(groups("b"), "orders.*").getFileName().toString();
        Files.delete(child(groups("a"), "orders.*").resolve("node"));

        run(0, "force-config", "--group", "orders", "--yes", cluster.directory("a"));
        cluster.start("a");
        assertEquals("orders restored", cluster.words("c", "orders"));
        await(cluster.node("a").groups().place("orders", List.of("a", "c")));

        cluster.start("b");
        eventually("the renaming", () -> names(groups("b")).equals(List.of(old + ".old")));
        assertEquals("orders restored", cluster.words("b", "orders"));
        assertTrue(
                run(0, "commands", groups("b").resolve(old + ".old")).lastLine().endsWith(" orders"));
    }

    @Test
    void forcedDefaultGroupKeepsTheGroupsOfOtherNodesEvenThoseThatItDoesNotKnow() throws Exception {
        cluster.start("a");
        cluster.join("b", "a");
        cluster.join("c", "a");
        cluster.create("a", "elsewhere", "default", "b");
        await(cluster.node("a").groups().create("everywhere", "default", 3));
        cluster.ask("a", "everywhere", "add", "everywhere");
        cluster.stop("a");
        cluster.create("b", "unknown", "default", "b");
        cluster.close();

        HuckLogInvocation forced = run(0, "force-config", "--yes", cluster.directory("a"));
        assertTrue(forced.out().contains("except the folder groups"), forced::out);
        Path old = Files.move(cluster.directory("b"), root.resolve("b.old"));
        Files.move(
                old.resolve("groups"),
                Files.createDirectory(cluster.directory("b")).resolve("groups"));
        cluster.start("a");
        cluster.join("b", "a");

        assertEquals("elsewhere", cluster.words("a", "elsewhere"));
        assertEquals("everywhere", cluster.words("a", "everywhere"));
        await(cluster.node("a").groups().place("everywhere", List.of("a", "b")));
        eventually("the renaming", () -> names(groups("b")).stream().anyMatch(name -> name.endsWith(".old")));

        // A kept folder can be started as a cluster of its own.
        Files.move(child(groups("b"), "unknown.*old"), cluster.directory("rescued"));
        run(0, "force-config", "--yes", cluster.directory("rescued"));
        cluster.start("rescued", options -> options.id("b"));
        assertEquals("unknown", cluster.words("rescued", "default"));
    }
}
