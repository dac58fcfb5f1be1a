package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests ACL permissions for every command of the engine, the transport and the clone, on nodes of every role. */
@Tag("ci")
class AclPermissionsTest {
    private static final String PASSWORD = "a long password";

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(2, CloneMachine::new)
            .options(options -> options.password(PASSWORD)
                    .forward(true)
                    .electionTimeoutMin(Duration.ofSeconds(1)) // long timeouts keep the roles stable on a busy host
                    .electionTimeoutMax(Duration.ofSeconds(2)));

    @TempDir
    static Path folder;

    private static Node learner;
    private static List<CommandInfoEntry> commands;

    @BeforeAll
    static void addLearner() throws Exception {
        learner = Node.open(
                Options.builder()
                        .address("127.0.0.1:0")
                        .directory(folder.resolve("learner"))
                        .join(CLUSTER.node(0).address())
                        .learner(true)
                        .password(PASSWORD)
                        .forward(true)
                        .build(),
                CloneMachine::new);
        // The learner joins in the background, and refuses writes until it has joined.
        ClusterProcesses.await("the learner to join", () -> learner.status().role() == Role.LEARNER ? learner : null);
        try (RespTestClient leader = owner(CLUSTER.node(CLUSTER.leader()))) {
            commands = CommandInfoEntry.of(leader);
        }
        Result set = CLUSTER.send("ACL", "SETUSER", "nobody", "on", ">nothing", "~*", "&*");
        assertEquals("OK", set.asString());
    }

    @AfterAll
    static void close() {
        learner.close();
    }

    private static RespTestClient connect(Node node) throws IOException {
        String address = node.address();
        return new RespTestClient(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    private static RespTestClient owner(Node node) throws IOException {
        RespTestClient wire = connect(node);
        assertEquals("OK", wire.call("AUTH", PASSWORD));
        return wire;
    }

    private static Map<String, Node> roles() {
        int leader = CLUSTER.leader();
        return new TreeMap<>(
                Map.of("leader", CLUSTER.node(leader), "follower", CLUSTER.node(1 - leader), "learner", learner));
    }

    /**
     * Sends every command that requires authentication and returns the errors. The commands are pipelined, because none
     * of them may take effect.
     */
    private static Map<String, String> refusals(RespTestClient wire) throws IOException {
        List<CommandInfoEntry> closed = commands.stream()
                .filter(command -> !command.flags().contains("no_auth"))
                // After a refused selection, the other commands get another error.
                .sorted(Comparator.comparing(
                        command -> List.of("select", "raft|group|use").indexOf(command.name())))
                .toList();
        assertTrue(closed.size() > 150, closed.size() + " commands");
        List<Object> replies =
                wire.pipeline(closed.stream().map(CommandInfoEntry::shortest).toList());
        Map<String, String> errors = new TreeMap<>();
        for (int i = 0; i < closed.size(); i++) {
            errors.put(
                    closed.get(i).name(),
                    replies.get(i) instanceof ErrorReply failure
                            ? failure.message()
                            : "not refused: " + replies.get(i));
        }
        return errors;
    }

    @Test
    void unauthenticatedClientIsRefusedEveryCommandOnEveryNode() throws IOException {
        for (Map.Entry<String, Node> role : roles().entrySet()) {
            try (RespTestClient unauthenticated = connect(role.getValue())) {
                Map<String, String> others = refusals(unauthenticated);
                others.values().removeIf("NOAUTH Authentication required."::equals);
                assertEquals(Map.of(), others, role.getKey());
            }
        }
    }

    @Test
    void userWithoutPermissionsIsRefusedEveryCommandOnEveryNode() throws IOException {
        for (Map.Entry<String, Node> role : roles().entrySet()) {
            try (RespTestClient nobody = connect(role.getValue())) {
                awaitLogin(nobody, "nobody", "nothing");
                Map<String, String> others = refusals(nobody);
                others.entrySet()
                        .removeIf(each -> each.getValue()
                                .equals("NOPERM User nobody has no permissions to run the '" + each.getKey()
                                        + "' command"));
                assertEquals(Map.of(), others, role.getKey());
            }
        }
    }

    /** Retries a login, because a node knows a new user only after it has applied the log entry. */
    private static void awaitLogin(RespTestClient wire, String user, String password) throws IOException {
        long end = System.nanoTime() + 10_000_000_000L;
        Object reply = wire.call("AUTH", user, password);
        while (!"OK".equals(reply) && System.nanoTime() < end) {
            reply = wire.call("AUTH", user, password);
        }
        assertEquals("OK", reply);
    }

    @Test
    void clientWithTheNodePasswordMayRunEveryCommandOnEveryNode() throws IOException {
        // These commands get only a dry run, because they change the connection, block, or stop a client or the node.
        Set<String> left =
                Set.of("client|reply", "client|kill", "multi", "wait", "monitor", "shutdown", "client|pause");
        for (Map.Entry<String, Node> role : roles().entrySet()) {
            List<String> refused = new ArrayList<>();
            try (RespTestClient owner = owner(role.getValue())) {
                for (CommandInfoEntry command : commands) {
                    boolean isHarmless = !command.flags().contains("admin")
                            && !command.flags().contains("no_auth")
                            && !command.flags().contains("blocking")
                            && !command.flags().contains("pubsub")
                            && !left.contains(command.name());
                    List<Object> words = new ArrayList<>(isHarmless ? List.of() : List.of("ACL", "DRYRUN", "default"));
                    words.addAll(Arrays.asList(command.shortest()));
                    Object reply = owner.call(words.toArray());
                    boolean isRefused = isHarmless
                            ? reply instanceof ErrorReply failure
                                    && failure.message().matches("NO(AUTH|PERM).*")
                            : !"OK".equals(reply);
                    if (isRefused) {
                        refused.add(command.name() + ": " + reply);
                    }
                }
            }
            assertEquals(List.of(), refused, role.getKey());
        }
    }

    @Test
    void usersCanBeChangedOnAnyNodeAndAreTheSameOnAll() throws IOException {
        Map<String, Node> roles = roles();
        for (String role : roles.keySet()) {
            try (RespTestClient owner = owner(roles.get(role))) {
                assertEquals("OK", owner.call("ACL", "SETUSER", "by-" + role, "on", ">" + role, "+ping"), role);
            }
            for (Node node : roles.values()) {
                try (RespTestClient wire = connect(node)) {
                    awaitLogin(wire, "by-" + role, role);
                    assertEquals("PONG", wire.call("PING"));
                }
            }
        }
    }

    @Test
    void authAndHelloAuthenticateAsInRedis() throws IOException {
        Node leader = CLUSTER.node(CLUSTER.leader());
        try (RespTestClient wire = connect(leader)) {
            assertTrue(((ErrorReply) wire.call("HELLO", 2)).message().startsWith("NOAUTH HELLO must be called with"));
            assertEquals(
                    new ErrorReply("WRONGPASS invalid username-password pair or user is disabled."),
                    wire.call("HELLO", 2, "AUTH", "default", "guess"));
            assertEquals(14, ((List<?>) wire.call("HELLO", 2, "AUTH", "default", PASSWORD, "SETNAME", "me")).size());
            assertEquals("default", wire.call("ACL", "WHOAMI"));
            assertEquals("RESET", wire.call("RESET"));
            assertEquals(new ErrorReply("NOAUTH Authentication required."), wire.call("MULTI"));
            awaitLogin(wire, "nobody", "nothing");
            wire.call("AUTH", PASSWORD);
            awaitLogin(wire, "nobody", "nothing");
            assertEquals("RESET", wire.call("RESET"));
        }
    }

    @Test
    void unauthenticatedClientMaySendOnlyShortCommands() throws IOException {
        Node leader = CLUSTER.node(CLUSTER.leader());
        try (RespTestClient many = connect(leader);
                RespTestClient longs = connect(leader);
                RespTestClient owner = owner(leader)) {
            assertEquals(
                    "-ERR Protocol error: unauthenticated multibulk length\r\n",
                    many.sendRaw("*11\r\n$4\r\nPING\r\n").readUntilClosed());
            assertEquals(
                    "-ERR Protocol error: unauthenticated bulk length\r\n",
                    longs.sendRaw("*2\r\n$4\r\nECHO\r\n$16385\r\n").readUntilClosed());
            String text = "x".repeat(20_000);
            assertEquals(text, owner.call("ECHO", text));
        }
    }

    @Test
    void transactionMayContainOnlyCommandsThatItsUserMayRun() throws IOException {
        CLUSTER.send(
                "ACL", "SETUSER", "some", "on", "nopass", "~a*", "+@write", "+@transaction", "+get", "+raft|session");
        try (RespTestClient wire = connect(CLUSTER.node(CLUSTER.leader()))) {
            awaitLogin(wire, "some", "");
            assertEquals("OK", wire.call("MULTI"));
            assertEquals("QUEUED", wire.call("SET", "a", 1));
            assertTrue(((ErrorReply) wire.call("SET", "b", 1)).message().startsWith("NOPERM"));
            assertTrue(((ErrorReply) wire.call("EXEC")).message().startsWith("EXECABORT"));
            // Neither the internal transaction command nor a client session bypasses the permission check.
            assertEquals(
                    new ErrorReply("NOPERM User some has no permissions to run the 'transaction' command"),
                    wire.call("TRANSACTION", 0, 2, "set", "b", 1));
            assertEquals(
                    new ErrorReply("NOPERM No permissions to access a key"),
                    wire.call("RAFT", "SESSION", "DO", 1, 1, 1, "SET", "b", 1));
            assertEquals("OK", wire.call("MULTI"));
            assertEquals("QUEUED", wire.call("SET", "a", 1));
            assertEquals(List.of("OK"), wire.call("EXEC"));
        }
    }

    /**
     * Commands of Huck that need no ACL category, because they are as harmless as the uncategorized commands of Redis.
     */
    private static final Set<String> UNCATEGORIZED = Set.of("barrier", "machine", "version");

    /**
     * Whether a command needs no ACL category. {@code SENTINEL} is included because, as with {@code CLUSTER SLOTS},
     * clients need it to find the leader.
     */
    private static boolean needsNoCategory(String name) {
        return name.endsWith("|help") || name.startsWith("sentinel|") || UNCATEGORIZED.contains(name);
    }

    @Test
    void everyCommandHasAclCategoriesThatMatchRedis() {
        Map<String, Set<String>> redis = redisCategories();
        // It lists keys with the node's rights, whatever the program lets the user list.
        redis.put("cluster|getkeysinslot", Set.of("admin", "dangerous", "slow"));
        assertTrue(
                commands.stream().filter(each -> redis.containsKey(each.name())).count() > 100);
        Map<String, String> wrong = new TreeMap<>();
        for (CommandInfoEntry command : commands) {
            Set<String> expected = redis.get(command.name());
            Set<String> found = new TreeSet<>(command.categories());
            if (expected != null) {
                if (!found.equals(expected)) {
                    wrong.put(command.name(), "has " + found + ", in Redis " + expected);
                }
            } else if (!needsNoCategory(command.name())) {
                found.removeAll(Set.of("fast", "slow"));
                if (found.isEmpty()) {
                    wrong.put(command.name(), "has none");
                }
            }
        }
        assertEquals(Map.of(), wrong, "declare them with CommandSpec.categories, or the group's");
    }

    private static Map<String, Set<String>> redisCategories() {
        Map<String, Set<String>> all = new TreeMap<>();
        List<String> lines;
        try (InputStream in = AclPermissionsTest.class.getResourceAsStream("/redis-categories.txt")) {
            lines = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        for (String line : lines) {
            if (line.startsWith("#")) {
                continue;
            }
            String[] sides = line.split(": ");
            String speed = "slow";
            for (String word : sides[1].split(" ")) {
                if (word.equals("F")) {
                    speed = "fast";
                    continue;
                }
                Set<String> categories = new TreeSet<>(Set.of(speed));
                if (!sides[0].equals("-")) {
                    categories.addAll(List.of(sides[0].split(" ")));
                }
                expand(word).forEach(name -> all.put(name, categories));
            }
        }
        addTheRest(all);
        return all;
    }

    /** Expands the brace patterns {@code a|{b,c}} and {@code {a,b}|*} into command names. */
    private static List<String> expand(String word) {
        int open = word.indexOf('{');
        if (open < 0) {
            return List.of(word);
        }
        int close = word.indexOf('}');
        return Arrays.stream(word.substring(open + 1, close).split(","))
                .map(part -> word.substring(0, open) + part + word.substring(close + 1))
                .toList();
    }

    private static void addTheRest(Map<String, Set<String>> all) {
        for (CommandInfoEntry command : commands) {
            int bar = command.name().indexOf('|');
            Set<String> rest = bar < 0 ? null : all.get(command.name().substring(0, bar) + "|*");
            if (rest != null && !command.name().endsWith("|help")) {
                all.putIfAbsent(command.name(), rest);
            }
        }
    }
}
