package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same random ACL rules and permission queries to a node and to a real redis-server, and compares the
 * replies. The printed form of command rules is not compared, because Redis 7.0 condenses the rules while later
 * versions and Huck keep them as given.
 */
@Tag("ci")
class AclRedisComparisonTest {
    private static final int USERS = Integer.getInteger("huck.acl.users", 150);

    private static final String[] COMMANDS = {
        "get",
        "set",
        "del",
        "mget",
        "mset",
        "exists",
        "lpush",
        "lrange",
        "lmove",
        "blpop",
        "keys",
        "flushall",
        "publish",
        "select",
        "info",
        "ping",
        "ttl",
        "expire",
        "rename",
        "strlen",
        "append",
        "getdel",
        "client|id",
        "client|list",
        "client"
    };
    private static final String[] CATEGORIES = {
        "read",
        "write",
        "string",
        "list",
        "keyspace",
        "dangerous",
        "admin",
        "fast",
        "slow",
        "connection",
        "pubsub",
        "all",
        "blocking",
        "nix"
    };
    private static final String[] PATTERNS = {"a*", "b", "ab?", "[ab]*", "*", "", "c\\*", "a*b*"};
    private static final String[] NAMES = {"a", "b", "ab", "abc", "c*", "cx", "aabb"};

    private static final String[][] DRY_RUN_COMMANDS = {
        {"get", "K"},
        {"set", "K", "v"},
        {"set", "K", "v", "GET"},
        {"mget", "K", "K"},
        {"mset", "K", "v", "K", "v"},
        {"lmove", "K", "K", "left", "left"},
        {"rename", "K", "K"},
        {"exists", "K"},
        {"blpop", "K", "K", "0"},
        {"publish", "K", "hello"},
        {"subscribe", "K", "K"},
        {"psubscribe", "a*"},
        {"psubscribe", "K"},
        {"flushall"},
        {"keys", "*"},
        {"select", "0"},
        {"select", "1"},
        {"client", "id"},
        {"client", "list"},
        {"info"},
        {"ping"},
        {"getdel", "K"},
        {"ttl", "K"},
        {"nix"},
        {"get"}
    };

    @TempDir
    Path folder;

    private final long seed = Long.getLong("huck.seed", 1);
    private final SplittableRandom random = new SplittableRandom(seed);

    private <T> T pick(T[] of) {
        return of[random.nextInt(of.length)];
    }

    private String rule(boolean inSelector) {
        int kind = random.nextInt(inSelector ? 12 : 20);
        return switch (kind) {
            case 0, 1, 2 -> (random.nextInt(3) > 0 ? "+" : "-") + pick(COMMANDS);
            case 3, 4 -> (random.nextInt(3) > 0 ? "+@" : "-@") + pick(CATEGORIES);
            case 5, 6 -> "~" + pick(PATTERNS);
            case 7 -> pick(new String[] {"%R~", "%W~", "%r~", "%X~", "%~"}) + pick(PATTERNS);
            case 8, 9 -> "&" + pick(PATTERNS);
            case 10 ->
                pick(new String[] {"allkeys", "resetkeys", "allchannels", "resetchannels", "allcommands", "NOCOMMANDS"
                });
            case 11 -> pick(new String[] {"+select|0", "-select|0", "+client|nix", "+client|id|x", "+", "-@", "nix"});
            case 12 -> pick(new String[] {"on", "OFF", "nopass", "resetpass", "clearselectors"});
            case 13 -> ">" + pick(NAMES);
            case 14 -> pick(new String[] {"#abc", "#" + "0a".repeat(32), "!" + "0a".repeat(32), "#" + "0A".repeat(32)});
            case 15, 16, 17 -> "(" + rule(true) + " " + rule(true) + " " + rule(true) + ")";
            default -> pick(new String[] {"+@all", "~*", "&*"});
        };
    }

    /** A check that receives the ports of the real Redis and of the node. */
    @FunctionalInterface
    private interface ServerComparison {
        void run(int real, int ours) throws IOException;
    }

    private void compare(ServerComparison comparison) throws Exception {
        // Users are replicated, so their rules and replies stay those of the released builds.
        String program = RequiredPrograms.requireRedis70();
        Options options = Options.builder()
                .address("127.0.0.1:0")
                .directory(folder.resolve("node"))
                .build();
        try (ReferenceRedisServer redis = new ReferenceRedisServer(program, folder);
                Node node = Node.open(options, CloneMachine::new)) {
            comparison.run(redis.port(), Integer.parseInt(node.address().split(":")[1]));
        }
    }

    @Test
    void randomAclRulesGrantTheSamePermissionsAsInRedis() throws Exception {
        compare((redis, node) -> {
            try (RespTestClient real = new RespTestClient(redis);
                    RespTestClient ours = new RespTestClient(node)) {
                int accepted = 0;
                for (int user = 0; user < USERS; user++) {
                    accepted += user("u" + user % 10, real, ours) ? 1 : 0;
                }
                assertTrue(accepted > USERS / 4, accepted + " of " + USERS + " were accepted");
            }
        });
    }

    @Test
    void aclLogRecordsTheSameDenialsAsRedis() throws Exception {
        compare((redis, node) -> {
            List<List<?>> expected = refusals(redis);
            assertEquals(5, expected.size(), expected.toString());
            assertEquals(expected, refusals(node));
        });
    }

    /**
     * Provokes a fixed series of denials and returns the first fields of each {@code ACL LOG} entry. The other fields
     * depend on time and address.
     */
    private static List<List<?>> refusals(int port) throws IOException {
        try (RespTestClient admin = new RespTestClient(port);
                RespTestClient client = new RespTestClient(port)) {
            admin.call("ACL", "SETUSER", "u", "on", ">p", "+@all", "-get", "-client|list", "~a*");
            client.call("AUTH", "u", "p");
            client.call("GET", "a");
            client.call("GET", "a");
            client.call("SET", "b", "1");
            client.call("CLIENT", "LIST");
            client.call("MULTI");
            client.call("GET", "a");
            client.call("EXEC");
            client.call("MULTI");
            client.call("SET", "a", "1");
            admin.call("ACL", "SETUSER", "u", "-set");
            client.call("EXEC");
            List<List<?>> refusals = new ArrayList<>();
            for (Object event : (List<?>) admin.call("ACL", "LOG")) {
                List<?> fields = (List<?>) event;
                assertTrue(String.valueOf(fields.get(13)).matches("id=.* addr=.* cmd=.*"), fields.toString());
                refusals.add(fields.subList(0, 10));
            }
            return refusals;
        }
    }

    private boolean user(String name, RespTestClient real, RespTestClient ours) throws IOException {
        List<Object> set = new ArrayList<>(List.of("ACL", "SETUSER", name));
        for (int i = random.nextInt(7); i >= 0; i--) {
            set.add(rule(false));
        }
        String what = set + " of -Dhuck.seed=" + seed;
        Object reply = same(what, real, ours, set.toArray());
        List<?> theirs = (List<?>) real.call("ACL", "GETUSER", name);
        List<?> own = (List<?>) ours.call("ACL", "GETUSER", name);
        if (theirs == null || own == null) {
            assertEquals(theirs, own, what);
            return false;
        }
        for (int field : new int[] {1, 3, 7, 9}) {
            assertEquals(theirs.get(field), own.get(field), what);
        }
        for (int i = 0; i < 12; i++) {
            List<Object> question = new ArrayList<>(List.of("ACL", "DRYRUN", name));
            for (String word : pick(DRY_RUN_COMMANDS)) {
                question.add(word.equals("K") ? pick(NAMES) : word);
            }
            same(question + " after " + what + ": " + theirs, real, ours, question.toArray());
        }
        return reply.equals("OK");
    }

    private static Object same(String what, RespTestClient real, RespTestClient ours, Object... command)
            throws IOException {
        Object expected = real.call(command);
        Object reply = ours.call(command);
        assertEquals(text(expected), text(reply), what);
        return expected;
    }

    /** Redis 7.0 does not name the user whom it refuses. */
    private static String text(Object reply) {
        String text = reply instanceof ErrorReply failure ? "-" + failure.message() : String.valueOf(reply);
        return text.replaceFirst("^User \\S+ has no ", "This user has no ");
    }
}
