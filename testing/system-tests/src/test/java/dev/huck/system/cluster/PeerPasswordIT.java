package dev.huck.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes without a peer secret prove a password to each other. The nodes run in this process, and use the real transport. */
@Timeout(300)
@Tag("long")
class PeerPasswordIT {
    private static final String OLD = "the old password";
    private static final String NEW = "the new password";
    private static final List<String> ALL = List.of("a", "b", "c");
    private static final UnaryOperator<Options.Builder> NO_PASSWORD = UnaryOperator.identity();

    @TempDir
    Path folder;

    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private int strangers;

    static final class Counter {
        private long last;

        static Machine machine() {
            return Machines.json(
                    new Counter(), commands -> commands.write("ticket", (state, context, command) -> ++state.last));
        }
    }

    @AfterEach
    void stopAll() {
        nodes.values().forEach(Node::close);
        nodes.clear();
    }

    @Test
    void onlyTheRightPasswordJoinsAndItsHashDoesNot() throws Exception {
        start("a", password(OLD));
        assertTrue(requiresProof("a"));
        assertCannotJoin(NO_PASSWORD);
        assertCannotJoin(password(NEW));
        Path backup = Files.createDirectory(folder.resolve("stranger" + strangers));
        Files.writeString(backup.resolve("node.passwords"), "NONE\n" + hash(OLD));
        assertCannotJoin(NO_PASSWORD);
        start("b", password(OLD));
        assertTrue(requiresProof("b"));
        assertReplicates();
    }

    @Test
    void onlyAUserWhoMayChangeUsersCanJoin() throws Exception {
        start("a", NO_PASSWORD);
        assertFalse(requiresProof("a"));
        run("acl", "setuser", "reader", "on", ">" + OLD, "~*", "&*", "+@all", "-@admin");
        run("acl", "setuser", "admin", "on", ">" + NEW, "~*", "+@all");
        run("acl", "setuser", "default", "off");
        assertCannotJoin(password(OLD));
        start("b", password(NEW));
        assertReplicates();
    }

    @Test
    void passwordOfTheAclIsIntroducedAndChangedWhileANodeIsDown() throws Exception {
        startAll(NO_PASSWORD);
        stop("c");
        run("acl", "setuser", "default", ">" + OLD);
        restart("b", NO_PASSWORD);
        assertReplicates();
        start("c", NO_PASSWORD);
        awaitProofRequired();

        stop("c");
        run("acl", "setuser", "default", "resetpass", ">" + NEW);
        restart("a", NO_PASSWORD);
        restart("b", NO_PASSWORD);
        assertReplicates();
        start("c", NO_PASSWORD);
        assertReplicates();
        awaitForgotten(OLD);
        assertCannotJoin(password(OLD));

        stopAll();
        start("a", NO_PASSWORD);
        assertTrue(requiresProof("a"), "a node without a leader has not applied its users");
        start("b", NO_PASSWORD);
        assertReplicates();
    }

    @Test
    void rollingRestartsIntroduceChangeAndRemoveTheStartupPassword() throws Exception {
        startAll(NO_PASSWORD);
        roll(password(OLD));
        awaitProofRequired();
        roll(password(NEW));
        awaitForgotten(OLD);
        assertCannotJoin(password(OLD));
        roll(NO_PASSWORD);
        assertFalse(requiresProof("a"));
    }

    @Test
    void nodesWithDifferentCurrentPasswordsFormACluster() throws Exception {
        start("a", password(OLD));
        run("acl", "setuser", "default", ">" + NEW);
        start("b", password(NEW));
        start("c", password(OLD));
        assertReplicates();
        stop("c");
        restart("a", password(NEW));
        run("acl", "setuser", "default", "resetpass");
        start("c", password(OLD));
        assertReplicates();
        restart("c", password(NEW));
        awaitForgotten(OLD);
        assertReplicates();
    }

    @Test
    void proofIsRequiredOnceNoMemberCanGoBackToAnOlderRelease() throws Exception {
        startAll(options -> options.password(OLD).protocolMax(6));
        restart("a", password(OLD));
        restart("b", password(OLD));
        assertReplicates();
        assertFalse(requiresProof("a"));
        restart("c", password(OLD));
        awaitProofRequired();
        assertReplicates();
    }

    @Test
    void linkWithoutAProofIsClosedWhenAPasswordIsSet() throws Exception {
        start("a", NO_PASSWORD);
        try (Socket link = greet("a")) {
            run("acl", "setuser", "default", ">" + OLD);
            link.getInputStream().readAllBytes(); // Times out if the link stays open.
        }
    }

    private static UnaryOperator<Options.Builder> password(String password) {
        return options -> options.password(password);
    }

    private Options.Builder options(String name) {
        Options.Builder options = Options.builder()
                .id(name)
                .directory(folder.resolve(name))
                .address(addresses.getOrDefault(name, "127.0.0.1:0"));
        return name.equals("a") ? options : options.join(address("a"));
    }

    private void start(String name, UnaryOperator<Options.Builder> settings) throws Exception {
        Node node = Node.open(settings.apply(options(name)).build(), Counter::machine);
        nodes.put(name, node);
        if (addresses.put(name, node.address()) == null) {
            Await.until(
                    name + " is a voter",
                    () -> node.status().members().stream()
                            .anyMatch(member -> member.id().equals(name) && member.voter()));
            assertReplicates();
        }
    }

    private void startAll(UnaryOperator<Options.Builder> settings) throws Exception {
        for (String name : ALL) {
            start(name, settings);
        }
    }

    private void stop(String name) {
        Objects.requireNonNull(nodes.remove(name)).close();
    }

    private void restart(String name, UnaryOperator<Options.Builder> settings) throws Exception {
        stop(name);
        start(name, settings);
    }

    private void roll(UnaryOperator<Options.Builder> settings) throws Exception {
        for (String name : ALL) {
            restart(name, settings);
            assertReplicates();
        }
    }

    private String address(String name) {
        return Objects.requireNonNull(addresses.get(name));
    }

    private Node first() {
        return Objects.requireNonNull(nodes.get("a"));
    }

    private void run(String name, Object... arguments) throws Exception {
        Await.until(name + " succeeds", () -> succeeds(first(), name, arguments));
    }

    private static boolean succeeds(Node node, String name, Object... arguments) {
        try (Client client = node.client()) {
            return !(client.send(name, arguments).toCompletableFuture().join() instanceof Result.Error);
        }
    }

    /** Waits until each running node has applied a write that was sent to it. */
    private void assertReplicates() throws Exception {
        for (Node node : nodes.values()) {
            long before = node.status().appliedIndex();
            Await.until(node.address() + " writes", () -> succeeds(node, "ticket"));
            Await.until(node.address() + " applies", () -> node.status().appliedIndex() > before);
        }
    }

    private void assertCannotJoin(UnaryOperator<Options.Builder> settings) {
        int members = first().status().members().size();
        Options options = settings.apply(options("stranger" + strangers++))
                .joinTimeout(Duration.ofSeconds(2))
                .build();
        assertThrows(HuckException.class, () -> {
            try (Node stranger = Node.open(options, Counter::machine)) {
                stranger.awaitLeader(Duration.ofSeconds(3));
            }
        });
        assertEquals(members, first().status().members().size());
    }

    /** Opens a link as a node without a password does. */
    private Socket greet(String name) throws IOException {
        Socket link = new Socket("127.0.0.1", Integer.parseInt(address(name).replaceFirst(".*:", "")));
        link.setSoTimeout((int) Await.TIMEOUT.toMillis());
        link.getOutputStream().write(new byte[] {(byte) 0xF5, 'H', 'K', 1});
        return link;
    }

    private boolean requiresProof(String name) throws IOException {
        try (Socket link = greet(name)) {
            link.shutdownOutput();
            return new String(link.getInputStream().readAllBytes(), UTF_8).contains("--auth-file");
        }
    }

    private void awaitProofRequired() throws Exception {
        for (String name : ALL) {
            Await.until(name + " requires a proof", () -> requiresProof(name));
        }
    }

    private void awaitForgotten(String password) throws Exception {
        for (String name : ALL) {
            Path file = folder.resolve(name).resolve("node.passwords");
            Await.until(
                    name + " forgets " + password, () -> !Files.readString(file).contains(hash(password)));
        }
    }

    private static String hash(String password) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password.getBytes(UTF_8)));
    }
}
