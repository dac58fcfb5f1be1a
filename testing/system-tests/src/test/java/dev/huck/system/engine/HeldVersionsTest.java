package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes a cluster that {@code protocolMax} or {@code holdVersion} holds at version 2 of a program with three versions. Version 2 is neither the
 * oldest nor the newest, so a node can't guess it. {@code HeldRollingUpgradeIT} does the same with the released builds.
 */
@Tag("ci")
class HeldVersionsTest {
    private static final int HELD = 2;
    private static final VersionRange OLD = new VersionRange(1, HELD);
    private static final VersionRange NEW = new VersionRange(1, 3);

    @TempDir
    Path folder;

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Path> directories = new TreeMap<>();
    private int protocol;

    /** Counts its commands. */
    private static final class Counter implements Machine {
        private final VersionRange versions;
        private long count;

        Counter(VersionRange versions) {
            this.versions = versions;
        }

        @Override
        public void command(Applier applier, Command command) {
            applier.writeOrWait((context, any, reply) -> reply.integer(++count), command);
        }

        @Override
        public VersionRange versions() {
            return versions;
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    @AfterEach
    void killAll() {
        List.copyOf(nodes.keySet()).forEach(this::kill);
    }

    @Test
    void nodesJoinAndAreReadmittedWithoutRaisingTheVersions() throws Exception {
        startHeldNode();
        join("b", NEW, protocol);
        join("unheld", NEW, 0);
        awaitVoters(3);
        assertHeld("b", Groups.DEFAULT, 1);

        kill("b");
        start(
                "b",
                "empty",
                NEW,
                options ->
                        options.protocolMax(protocol).join(node("a").address()).readmit(true));
        Await.until("the readmission", () -> isVoter(node("b")));
        assertHeld("b", Groups.DEFAULT, 2);

        // Only the readmitted node holds the versions now.
        restart("a", NEW, 0);
        Await.until("the offer of a", () -> member(node("b"), "a").machine().newest() == NEW.newest());
        assertHeld("b", Groups.DEFAULT, 3);
        restart("b", NEW, 0);
        Await.until(
                "the newest version", () -> node("a").status().configuration().machine() == NEW.newest());
    }

    @Test
    void groupsAreCreatedAndMovedWithoutRaisingTheVersions() throws Exception {
        startHeldNode();
        join("b", NEW, protocol);
        join("unheld", NEW, 0);
        awaitVoters(3);
        done(node("a").groups().create("g", Groups.DEFAULT, List.of("a")));
        assertHeld("a", "g", 1);
        done(node("a").groups().place("g", List.of("b")));
        assertHeld("b", "g", 2);
        done(node("a").groups().place("g", List.of("unheld")));
        assertHeld("unheld", "g", 3);
        Path backup = backUp("a");
        done(node("unheld").groups().restore("g", GroupRestore.from(backup).replacing()));
        assertHeld("unheld", "g", 4);
    }

    @Test
    void restoredClusterKeepsTheVersionsAndTakesNewNodes() throws Exception {
        startHeldNode();
        assertHeld("a", Groups.DEFAULT, 1);
        Path backup = backUp("a");
        kill("a");
        start("a", "restored", NEW, options -> options.protocolMax(protocol).restore(backup));
        assertHeld("a", Groups.DEFAULT, 2);
        join("b", NEW, protocol);
        awaitVoters(2);
        assertHeld("b", Groups.DEFAULT, 3);
    }

    @Test
    void readmissionOfAnUnfitProgramRemovesNoMember() throws Exception {
        startHeldNode();
        join("b", NEW, protocol);
        join("c", NEW, protocol);
        awaitVoters(3);
        kill("c");
        Node unfit = start(
                "c",
                "empty",
                VersionRange.ONE,
                options -> options.join(node("a").address()).readmit(true));
        Await.until("the refusal", () -> unfit.status().role() == Role.SHUTDOWN);
        String error = String.valueOf(
                assertThrows(HuckException.class, unfit::awaitClose).getMessage());
        assertTrue(error.contains("does not support the protocol and machine versions"), error);
        assertEquals(3, node("a").status().members().size());
    }

    @Test
    void holdKeepsTheProtocolTooWhenItsNodesAreReplacedOrRestored() throws Exception {
        startHeldNode();
        assertRaiseRefused("node a has the option --protocol-max");
        restart("a", NEW, options -> options.holdVersion(true));
        assertHeld("a", Groups.DEFAULT, 1);
        Path backup = backUp("a");
        kill("a");
        start("a", "restored", NEW, options -> options.holdVersion(true).restore(backup));
        assertHeld("a", Groups.DEFAULT, 2);

        start("b", "b", NEW, options -> options.holdVersion(true).join(node("a").address()));
        awaitVoters(2);
        Await.until(
                "b to hold the protocol",
                () -> member(node("a"), "b").protocol().newest() == protocol);
        restart("a", NEW, 0);
        Await.until("the offer of a", () -> member(node("b"), "a").machine().newest() == NEW.newest());
        assertHeld("b", Groups.DEFAULT, 3);
        int newest = SupportedVersions.NEWEST_PROTOCOL;
        assertEquals(
                new VersionStatus(HELD, 3, protocol, newest, List.of("b"), List.of(Groups.DEFAULT)),
                done(node("a").clusterHealth()).versions());
        String info = send("a", Groups.DEFAULT, "INFO", "raft").asString();
        assertTrue(info.contains("raft_version_in_use:2\r\nraft_version_supported:3\r\nraft_version_held:yes"), info);

        assertEquals("OK", send("a", Groups.DEFAULT, "RAFT", "VERSION", "RAISE").asString());
        assertEquals(
                new VersionStatus(3, 3, newest, newest, List.of(), List.of()),
                done(node("b").clusterHealth()).versions());
    }

    @Test
    void newHeldClusterHasTheNewestVersionAndHoldsEachUpgrade() throws Exception {
        protocol = SupportedVersions.NEWEST_PROTOCOL;
        start("a", "a", OLD, options -> options.holdVersion(true));
        assertHeld("a", Groups.DEFAULT, 1);
        assertEquals(HELD, done(node("a").raiseVersion()).inUse());
        restart("a", NEW, options -> options.holdVersion(true));
        assertHeld("a", Groups.DEFAULT, 2);
        assertEquals(3, done(node("a").raiseVersion()).inUse());
    }

    private void assertRaiseRefused(String reason) {
        String error = String.valueOf(assertThrows(
                        CompletionException.class,
                        () -> node("a").raiseVersion().toCompletableFuture().join())
                .getMessage());
        assertTrue(error.contains(reason), error);
    }

    /** Creates the cluster with the old program, and upgrades its only node. */
    private void startHeldNode() throws Exception {
        protocol = SupportedVersions.OLDEST_PROTOCOL;
        start("a", "a", OLD, options -> {});
        restart("a", NEW, protocol);
        Await.until(
                "the held protocol", () -> node("a").status().configuration().protocol() == protocol);
    }

    private void join(String id, VersionRange versions, int protocolMax) throws Exception {
        Node joined = start(
                id,
                id,
                versions,
                options -> options.protocolMax(protocolMax).join(node("a").address()));
        Await.until(id + " to vote", () -> isVoter(joined));
    }

    private void restart(String id, VersionRange versions, int protocolMax) {
        restart(id, versions, options -> options.protocolMax(protocolMax));
    }

    private void restart(String id, VersionRange versions, Consumer<Options.Builder> more) {
        String address = node(id).address();
        Path directory = Objects.requireNonNull(directories.get(id));
        node(id).close();
        start(id, id, versions, options -> more.accept(options.address(address).directory(directory)));
    }

    private Node start(String id, String directory, VersionRange versions, Consumer<Options.Builder> more) {
        Options.Builder options = Options.builder()
                .id(id)
                .address("127.0.0.1:0")
                .directory(folder.resolve(directory))
                .heartbeat(Duration.ofMillis(50))
                .electionTimeoutMin(Duration.ofMillis(500))
                .electionTimeoutMax(Duration.ofMillis(1000));
        more.accept(options);
        directories.put(id, options.build().directory());
        nodes.put(id, Node.open(options.build(), () -> new Counter(versions)));
        return node(id);
    }

    private void kill(String id) {
        ((RaftNode) node(id)).kill();
        node(id).close();
        nodes.remove(id);
    }

    private Node node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private static MemberInfo member(Node node, String id) {
        return node.status().members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isVoter(Node node) {
        return node.status().members().stream()
                .anyMatch(member -> member.storeId() == node.status().storeId() && member.voter());
    }

    private void awaitVoters(int count) throws Exception {
        Await.until(
                count + " voters",
                () -> nodes.values().stream()
                        .map(Node::status)
                        .allMatch(status -> status.members().stream()
                                                .filter(MemberInfo::voter)
                                                .count()
                                        == count
                                && !status.configuration().joint()
                                && status.configuration().committed()));
    }

    private Path backUp(String id) throws Exception {
        return Path.of(send(id, Groups.DEFAULT, "RAFT", "GROUP", "BACKUP").asString());
    }

    /** Counts once more in a group. A rise of its version would precede that write, so the versions are checked afterwards. */
    private void assertHeld(String id, String group, long count) throws Exception {
        assertEquals(count, send(id, group, "count").asLong());
        Node replica = group.equals(Groups.DEFAULT)
                ? node(id)
                : node(id).groups().replica(group).orElseThrow();
        ConfigurationInfo inUse = replica.status().configuration();
        assertEquals(List.of(protocol, HELD), List.of(inUse.protocol(), inUse.machine()));
    }

    private Result send(String id, String group, String name, Object... arguments) throws Exception {
        Result[] reply = new Result[1];
        Await.until("a reply to " + name, () -> {
            try (Client client = node(id).groups().client(group)) {
                reply[0] = done(client.send(name, arguments));
            }
            return !(reply[0] instanceof Result.Error error
                    && error.message().matches("(?s)(TRY|CLUSTERDOWN|BUSY) .*"));
        });
        return reply[0].orThrow();
    }
}
