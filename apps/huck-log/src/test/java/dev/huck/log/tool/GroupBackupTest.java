package dev.huck.log.tool;

import static dev.huck.log.tool.GroupCluster.await;
import static dev.huck.log.tool.GroupCluster.child;
import static dev.huck.log.tool.GroupCluster.eventually;
import static dev.huck.log.tool.GroupCluster.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.raft.api.admin.RestorePoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up clusters with groups, inspects the backups, and restores them. */
@Tag("long")
class GroupBackupTest {
    private static final String CLUSTER_ID = "[0-9a-f]{16}";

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

    private String refusal(String id, UnaryOperator<Options.Builder> options) {
        return assertThrows(HuckException.StartFailed.class, () -> cluster.start(id, options))
                .getMessage();
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> part + " is not in: " + text);
        }
    }

    private static void awaitBackups(Path folder, String... groups) throws Exception {
        for (String group : groups) {
            eventually(
                    "a backup of " + group,
                    () -> HuckLogInvocation.of("verify", "--group", group, folder)
                                    .code()
                            == 0);
        }
    }

    private Instant completeUntil(String group) {
        try (NodeDirectory folder = NodeDirectory.open(backups)) {
            return folder.group(group)
                    .coverage()
                    .map(NodeDirectory.Coverage::completeUntil)
                    .orElse(Instant.EPOCH);
        }
    }

    private Path backUpAll(String id) throws Exception {
        return Path.of(cluster.ask(id, "default", "raft", "group", "backup").asString());
    }

    @Test
    void manualBackupRestoresAllGroupsWhichRegainTheirReplicas() throws Exception {
        cluster.start("a");
        cluster.join("b", "a");
        cluster.create("a", "both", "marking", "a", "b");
        cluster.create("a", "remote", "default", "b");
        cluster.ask("a", "default", "add", "home");
        Path set = backUpAll("a");
        String id = ((Result.Array) cluster.ask("a", "remote", "raft", "snapshot", "now"))
                .elements()
                .get(1)
                .asString();
        Path single = Files.write(
                root.resolve("single"),
                ((Result.Bulk) cluster.ask("a", "remote", "raft", "snapshot", "read", id)).bytes());
        cluster.close();
        assertEquals(List.of("MANIFEST", "both.backup", "default.backup", "remote.backup"), names(set));
        assertEquals(0, HuckLogInvocation.of("verify", set).code());
        assertContains(HuckLogInvocation.of("verify", single).out(), "first=1 ", "corrupt=0");

        cluster.start("x", options -> options.restore(set));
        assertEquals("home", cluster.words("x", "default"));
        assertEquals("both restored", cluster.words("x", "both"));
        assertEquals("remote", cluster.words("x", "remote"));
        cluster.join("y", "x");
        cluster.awaitVoters("x", "both", "x", "y");
        cluster.awaitVoters("x", "remote", "x");
        assertFalse(Files.exists(cluster.directory("x").resolve("snapshots.groups")));
        await(cluster.node("x").groups().place("both", List.of("y")));
        assertEquals("both restored", cluster.words("y", "both"));

        cluster.start("alone", options -> options.restore(single));
        assertEquals("remote", cluster.words("alone", "default"));
    }

    @Test
    void restoredGroupsWaitForTheirNodesAndEachNodeLoadsOnlyItsOwn() throws Exception {
        cluster.start("a", options -> options.backupDirectory(backups));
        List<String> names = List.of("g1", "g2", "g3", "g4");
        for (String group : names) {
            cluster.create("a", group, "marking", "a");
            awaitBackups(backups, group);
            cluster.ask("a", group, "add", "archived");
        }
        cluster.close();

        cluster.start("x", options -> options.restore(backups).restoreNodes(2));
        eventually(
                "the node to wait", () -> cluster.node("x").health().toString().contains("has 2 nodes"));
        assertEquals(List.of(), names(cluster.directory("x").resolve("groups")));
        assertFalse(Files.exists(cluster.directory("x").resolve("snapshots.groups")));
        cluster.close();

        cluster.start("x");
        cluster.join("y", "x");
        for (String group : names) {
            assertEquals(group + " archived restored", cluster.words("x", group));
        }
        assertEquals(2, names(cluster.directory("x").resolve("groups")).size());
        assertEquals(2, names(cluster.directory("y").resolve("groups")).size());

        cluster.start("alone", options -> options.restore(backups).restoreNodes(5));
        cluster.words("alone", "default");
        await(cluster.node("alone").groups().rebalance());
        assertEquals("g4 archived restored", cluster.words("alone", "g4"));
    }

    private String restoreRefusal(String id, Object... words) throws Exception {
        Object[] all = Stream.concat(Stream.of("group", "restore"), Stream.of(words))
                .map(String::valueOf)
                .toArray();
        try (Client client = cluster.node(id).client()) {
            return assertInstanceOf(Result.Error.class, await(client.send("raft", all)))
                    .message();
        }
    }

    @Test
    void lostGroupIsRestoredIntoTheRunningClusterAndItsFormerReplicaIsSetAside() throws Exception {
        cluster.start("a", options -> options.backupDirectory(backups));
        cluster.join("b", "a", options -> options.backupDirectory(backups));
        cluster.join("c", "a", options -> options.backupDirectory(backups));
        cluster.create("a", "orders", "marking", "c");
        cluster.create("a", "cache", "default", "c");
        cluster.create("a", "other", "default", "a", "b");
        awaitBackups(backups, "orders");
        cluster.ask("a", "orders", "add", "archived");
        assertContains(restoreRefusal("a", "orders", "from", backups), "still has a quorum", "REPLACE");
        assertContains(restoreRefusal("a", "default", "empty"), "--restore");
        assertContains(restoreRefusal("a", "orders", "from", backups, "empty"), "either FROM");
        cluster.stop("c");
        Instant lostAt = Instant.now();
        try (Client client = cluster.node("a").client()) {
            String error = assertInstanceOf(Result.Error.class, await(client.send("raft", "group", "backup")))
                    .message();
            assertContains(error, "has all groups except cache, orders: ");
            Path set = Path.of(error.split(" ", -1)[3]);
            assertEquals(List.of("MANIFEST", "default.backup", "other.backup"), names(set));
            assertContains(HuckLogInvocation.of("verify", set).out(), "group cache: ", "group orders: ", "corrupt=2");
        }
        eventually(
                "an idle group's archive to advance",
                () -> completeUntil("other").isAfter(lostAt));
        assertTrue(completeUntil("orders").isBefore(lostAt));
        eventually(
                "the loss",
                () -> restoreRefusal("a", "orders", "from", root.resolve("typo"))
                        .contains("no such file"));

        cluster.ask("b", "default", "raft", "group", "restore", "orders", "from", backups.toString());
        await(cluster.node("a").groups().restore("cache", GroupRestore.empty()));
        assertEquals("orders archived restored", cluster.words("a", "orders"));
        assertEquals("", cluster.words("b", "cache"));
        assertEquals("other", cluster.words("b", "other"));

        cluster.ask("a", "default", "raft", "snapshot", "now");
        cluster.stop("a");
        cluster.start("a");
        cluster.start("c");
        eventually("the former replicas to be set aside", () -> {
            try (Stream<Path> files = Files.walk(cluster.directory("c"), 2)) {
                return files.filter(file -> file.toString().matches(".*(orders|cache)\\.\\d+\\D.*"))
                                .count()
                        == 2;
            }
        });
        assertEquals("orders archived restored", cluster.words("c", "orders"));
    }

    @Test
    void droppedGroupIsRestoredIntoTheRunningClusterAsItWasBeforeATime() throws Exception {
        cluster.start("a", options -> options.backupDirectory(backups));
        cluster.create("a", "orders", "marking", "a");
        awaitBackups(backups, "default", "orders");
        cluster.ask("a", "orders", "add", "mistake");
        await(cluster.node("a").groups().drop("orders"));
        cluster.stop("a");
        HuckLogInvocation drop = HuckLogInvocation.of("commands", "--name", "DROP-NAMESPACE", backups);
        assertContains(drop.out(), "[default] raft directory drop orders");
        assertEquals(drop, HuckLogInvocation.of("commands", "--name", "RAFT GROUP DROP", backups));
        List<String> all = HuckLogInvocation.of("commands", backups).lines();
        assertEquals(drop.lastLine(), all.get(all.size() - 1));
        cluster.start(
                "x",
                options -> options.restore(backups)
                        .restoreBefore(RestorePoint.parse(drop.out().split(" ", -1)[1])));
        assertEquals("orders mistake restored", cluster.words("x", "orders"));
        String time = HuckLogInvocation.of("commands", "--key", "mistake", backups)
                .lastLine()
                .split(" ", -1)[1];

        cluster.start("a");
        cluster.words("a", "default");
        assertContains(restoreRefusal("a", "orders", "from", backups), "no such group at its end", "BEFORE");
        cluster.ask("a", "default", "raft", "group", "restore", "orders", "from", backups.toString(), "before", time);
        assertEquals("orders restored", cluster.words("a", "orders"));
    }

    @Test
    void missingOrDamagedGroupIsRefusedUnlessTheOperatorAsksForAnEmptyOne() throws Exception {
        cluster.start("a");
        cluster.create("a", "kept", "default", "a");
        cluster.create("a", "lost", "default", "a");
        Path set = backUpAll("a");
        cluster.close();

        assertContains(
                refusal("x", options -> options.restore(set.resolve("default.backup"))),
                "also had kept, lost",
                "RAFT GROUP BACKUP");
        NodeDirectoryFixtures.flipBit(set.resolve("lost.backup"), Files.size(set.resolve("lost.backup")) - 12);
        assertContains(refusal("x", options -> options.restore(set)), "the group 'lost'", "damaged");
        Files.delete(set.resolve("lost.backup"));
        assertContains(refusal("x", options -> options.restore(set)), "lost.backup is missing", "NAME.empty");
        assertContains(HuckLogInvocation.of("verify", set).out(), "group lost: ", "corrupt=1");

        Files.createFile(set.resolve("lost.empty"));
        cluster.start("y", options -> options.restore(set));
        assertEquals("kept", cluster.words("y", "kept"));
        assertEquals("", cluster.words("y", "lost"));

        // The refused restores have left a copy of 'kept'. It must not found a new group whose replica gets its number.
        Path pending = cluster.directory("x").resolve("snapshots.groups");
        Files.move(child(pending, ".*"), pending.resolve("2.backup"));
        cluster.start("x");
        cluster.create("x", "fresh", "default", "x");
        assertEquals("fresh", cluster.words("x", "fresh"));
    }

    @Test
    void interruptedRestoreContinuesWithoutTheBackupAndNeverFoundsAnEmptyGroup() throws Exception {
        cluster.start("a", options -> options.kind("own", WordListMachine::new));
        cluster.create("a", "orders", "own", "a");
        Path set = backUpAll("a");
        cluster.close();

        // The first instance checks the backup. Later ones fail, so the node stops before it has founded the group.
        AtomicInteger instances = new AtomicInteger();
        cluster.start(
                "x",
                options -> options.restore(set).kind("own", () -> {
                    if (instances.incrementAndGet() > 1) {
                        throw new IllegalStateException("not now");
                    }
                    return new WordListMachine();
                }));
        eventually("the attempt to found the group", () -> instances.get() > 1);
        cluster.close();
        Files.move(set, root.resolve("gone"));

        Path pending = cluster.directory("x").resolve("snapshots.groups");
        Files.move(pending, root.resolve("pending"));
        Path groups = cluster.directory("x").resolve("groups");
        cluster.start("x", options -> options.kind("own", WordListMachine::new));
        cluster.words("x", "default");
        try (Client client = cluster.node("x").groups().client("orders")) {
            assertTrue(await(client.send("all")).isError());
        }
        cluster.close();

        Files.move(groups, root.resolve("unfounded"));
        Files.move(root.resolve("pending"), pending);
        cluster.start("x", options -> options.kind("own", WordListMachine::new));
        assertEquals("orders", cluster.words("x", "orders"));
    }

    @Test
    void archiveRestoresEveryGroupToItsEndOrToATime() throws Exception {
        cluster.start("a", options -> options.backupDirectory(backups));
        cluster.create("a", "idle", "default", "a");
        cluster.create("a", "orders", "marking", "a");
        awaitBackups(backups, "default", "idle", "orders");
        cluster.ask("a", "orders", "add", "good");
        cluster.ask("a", "orders", "add", "mistake");
        await(cluster.node("a").groups().drop("orders"));
        cluster.create("a", "orders", "default", "a");
        awaitBackups(backups, "orders.5");
        cluster.ask("a", "orders", "add", "again");
        cluster.close();

        assertEquals(0, HuckLogInvocation.of("verify", backups).code());
        assertContains(HuckLogInvocation.of("info", backups).out(), "idle.1: ", "orders.3: ", "orders.5: ");
        assertContains(
                HuckLogInvocation.of("commands", "--group", "orders", backups).err(), "orders.3, orders.5");
        String[] mistake = HuckLogInvocation.of("commands", "--group", "orders.3", "--key", "mistake", backups)
                .lastLine()
                .split(" ", -1);

        cluster.start("x", options -> options.restore(backups));
        assertEquals("orders again", cluster.words("x", "orders"));
        cluster.start("y", options -> options.restore(backups).restoreBefore(RestorePoint.parse(mistake[1])));
        assertEquals("orders good restored", cluster.words("y", "orders"));
        assertEquals("idle", cluster.words("y", "idle"));

        RestorePoint future = new RestorePoint.Time(Instant.now().plusSeconds(60));
        assertContains(
                refusal("z", options -> options.restore(backups).restoreBefore(future)), "after the end of every");
        String position = HuckLogInvocation.of("commands", "--group", "default", backups)
                .lastLine()
                .split(" ", -1)[0];
        assertContains(
                refusal("z", options -> options.restore(backups).restoreBefore(RestorePoint.parse(position))),
                "a position belongs to one group's log");
    }

    @Test
    void folderOfANodeThatAGroupHasLeftIsRefusedUntilTheOtherFolderIsAdded() throws Exception {
        Path other = root.resolve("other");
        cluster.start("a", options -> options.backupDirectory(backups));
        cluster.join("b", "a", options -> options.backupDirectory(other));
        cluster.create("a", "orders", "default", "a");
        awaitBackups(backups, "default", "orders");
        await(cluster.node("a").groups().place("orders", List.of("b")));
        cluster.ask("a", "orders", "add", "moved");
        awaitBackups(other, "orders");
        cluster.stop("b", "a");

        assertContains(refusal("x", options -> options.restore(backups)), "moved to other nodes", "one of the nodes b");
        assertEquals(1, HuckLogInvocation.of("verify", backups).code());
        try (Stream<Path> files = Files.walk(other)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, backups.resolve(other.relativize(file)), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        cluster.start("x", options -> options.restore(backups));
        assertEquals("orders moved", cluster.words("x", "orders"));
    }

    @Test
    void backupsOfADroppedGroupExpireAndAFailingGroupFailsTheCheck() throws Exception {
        Node node = cluster.start(
                "a",
                options -> options.backupDirectory(backups)
                        .backupInterval(Duration.ofSeconds(1))
                        .backupRetention(Duration.ofSeconds(2)));
        cluster.create("a", "dropped", "default", "a");
        cluster.create("a", "idle", "default", "a");
        awaitBackups(backups, "dropped", "idle");
        Path groups = child(backups, CLUSTER_ID).resolve("groups");
        await(node.groups().drop("dropped"));
        eventually("the deletion", () -> names(groups).equals(List.of("idle.3")));
        awaitBackups(backups, "idle");
        eventually("a passed check", () -> backupCheck(node).passed());

        Files.createFile(groups.resolve("blocked.5"));
        cluster.create("a", "blocked", "default", "a");
        eventually("a failed check", () -> backupCheck(node).detail().startsWith("group 'blocked': the log can't"));
        assertFalse(backupCheck(node).passed());
        Files.delete(groups.resolve("blocked.5"));
        eventually("a passed check", () -> backupCheck(node).passed());
    }

    private static Health.Check backupCheck(Node node) {
        return node.health().checks().stream()
                .filter(check -> check.name().equals(Health.BACKUPS))
                .findAny()
                .orElseThrow();
    }
}
