package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a script has exactly the permissions of its caller, on a connection to a follower. */
@Tag("ci")
class ScriptAclTest {
    private static final String CANT = "ERR ACL failure in script: ";
    private static final ErrorReply NO_KEY = new ErrorReply(CANT + "No permissions to access a key");
    /** A script that runs its arguments as a command. */
    private static final String RUN = "return redis.pcall(unpack(ARGV))";

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            // The log is in memory because a follower with a slow disk would pass on the leader's reply before it has
            // applied the command.
            .options(options -> options.forward(true).backend("memory"));

    private RespTestClient owner;
    private RespTestClient app;

    private static RespTestClient connect(int node) throws IOException {
        return new RespTestClient(Integer.parseInt(CLUSTER.node(node).address().split(":")[1]));
    }

    @BeforeEach
    void logIn() throws IOException {
        int follower = (CLUSTER.leader() + 1) % 3;
        owner = connect(follower);
        app = connect(follower);
        owner.call("FLUSHALL");
        String rules = "ACL SETUSER äpp reset on >secret ~app:* &app:* +@scripting +@transaction +set +publish +time";
        assertEquals("OK", owner.call((Object[]) rules.split(" ")));
        assertEquals("OK", app.call("AUTH", "äpp", "secret"));
    }

    @AfterEach
    void close() throws IOException {
        owner.close();
        app.close();
    }

    @Test
    void scriptMayUseOnlyItsCallersCommandsKeysAndChannels() throws IOException {
        assertEquals("OK", app.call("EVAL", RUN, 0, "SET", "app:1", "mine"));
        assertEquals(0L, app.call("EVAL", RUN, 0, "PUBLISH", "app:news", "hello"));
        assertEquals(NO_KEY, app.call("EVAL", RUN, 0, "SET", "other", "mine"));
        assertEquals(noCommand("äpp", "del"), app.call("EVAL", RUN, 0, "DEL", "app:1"));
        assertEquals(noCommand("äpp", "get"), app.call("EVAL_RO", RUN, 0, "GET", "app:1"));
        assertEquals(noCommand("äpp", "ping"), app.call("EVAL", RUN, 0, "PING"));
        assertEquals(
                new ErrorReply(CANT + "No permissions to access a channel"),
                app.call("EVAL", RUN, 0, "PUBLISH", "news", "hello"));
        assertEquals(NO_KEY, app.call("EVALSHA", app.call("SCRIPT", "LOAD", RUN), 0, "SET", "other", "mine"));
        assertEquals("OK", owner.call("EVAL", RUN, 0, "SET", "owner", "free"), "the next script has its own rights");
        for (int node = 0; node < 3; node++) {
            try (RespTestClient wire = connect(node)) {
                wire.call("RAFT", "READ", "HIGH");
                assertEquals(Arrays.asList("mine", null), wire.call("MGET", "app:1", "other"), "node " + node);
            }
        }
    }

    @Test
    void scriptInAnotherDatabaseHasTheSamePermissions() throws IOException {
        assertEquals("OK", owner.call("ACL", "SETUSER", "äpp", "+select"));
        assertEquals("OK", app.call("SELECT", 3));
        assertEquals(NO_KEY, app.call("EVAL", RUN, 0, "SET", "other", 3));
        assertEquals("OK", app.call("EVAL", RUN, 0, "SET", "app:1", 3));
        assertNull(owner.call("GET", "app:1"));
        assertEquals("OK", owner.call("SELECT", 3));
        assertEquals("3", owner.call("GET", "app:1"));
    }

    @Test
    void functionRunsWithThePermissionsOfItsCallerNotItsAuthor() throws IOException {
        String library =
                "#!lua name=any\nredis.register_function('run', function(_, a) return redis.pcall(unpack(a)) end)";
        assertEquals("any", owner.call("FUNCTION", "LOAD", "REPLACE", library));
        assertEquals("OK", app.call("FCALL", "run", 0, "SET", "app:1", 1));
        assertEquals(NO_KEY, app.call("FCALL", "run", 0, "SET", "other", 1));
    }

    @Test
    void scriptInATransactionUsesItsCallersPermissionsAtExec() throws IOException {
        assertEquals("OK", owner.call("ACL", "SETUSER", "äpp", "allkeys", "allchannels", "+@all"));
        assertEquals("OK", app.call("MULTI"));
        assertEquals("QUEUED", app.call("EVAL", RUN, 0, "SET", "app:1", 1));
        assertEquals("QUEUED", app.call("EVAL", RUN, 0, "SET", "other", 1));
        assertEquals("OK", owner.call("ACL", "SETUSER", "äpp", "resetkeys", "~app:*"));
        assertEquals(List.of("OK", NO_KEY), app.call("EXEC"));
        assertNull(owner.call("GET", "other"));
    }

    @Test
    void userCannotRunAScriptUnderAnotherUsersName() throws IOException {
        assertEquals("OK", owner.call("ACL", "SETUSER", "root", "on", "~*", "&*", "+@all"));
        assertEquals("OK", owner.call("ACL", "SETUSER", "äpp", "+@all"));
        ErrorReply refused = new ErrorReply("NOPERM User äpp has no permissions to run the 'script-as' command");
        assertEquals(refused, app.call("SCRIPT-AS", "root", "EVAL", RUN, 0, "SET", "other", 1));
        assertEquals("OK", app.call("MULTI"));
        assertEquals(refused, app.call("SCRIPT-AS", "root", "EVAL", RUN, 0, "SET", "other", 1));
        assertEquals("OK", app.call("DISCARD"));
        assertEquals(
                new ErrorReply("ERR This Redis command is not allowed from script"),
                app.call("EVAL", RUN, 0, "SCRIPT-AS", "root", "EVAL", RUN, 0, "SET", "other", 1));
        Object session = app.call("RAFT", "SESSION", "OPEN");
        assertEquals(
                new ErrorReply("ERR 'eval' can't be used in a client session"),
                app.call("RAFT", "SESSION", "DO", session, 1, 1, "EVAL", RUN, 0, "SET", "other", 1));
        assertNull(owner.call("GET", "other"));
    }

    @Test
    void scriptOfADeletedUserMayRunNoCommand() throws IOException {
        assertEquals(noCommand("gone", "set"), owner.call("SCRIPT-AS", "gone", "EVAL", RUN, 0, "SET", "app:1", 1));
    }

    /**
     * Scripts recognize the node's built-in commands by a list of names, which must stay consistent with the commands'
     * flags.
     */
    @Test
    void scriptCannotCallAnyCommandWithTheNoscriptFlag() throws IOException {
        List<Object> refused = new ArrayList<>();
        for (Object each : (List<?>) owner.call("COMMAND")) {
            List<?> info = (List<?>) each;
            if (((List<?>) info.get(2)).contains("noscript")) {
                List<Object> words = new ArrayList<>(List.of("EVAL", RUN, 0, info.get(0)));
                words.addAll(Collections.nCopies(Math.abs(((Long) info.get(1)).intValue()) - 1, "1"));
                assertEquals(
                        new ErrorReply("ERR This Redis command is not allowed from script"),
                        owner.call(words.toArray()),
                        words.toString());
                refused.add(info.get(0));
            }
        }
        assertTrue(refused.containsAll(List.of("hello", "subscribe", "multi")), refused.toString());
    }

    @Test
    void scriptCanQueryItsPermissionsWithAclCheckCmd() throws IOException {
        String ask = "return redis.acl_check_cmd(unpack(ARGV))";
        assertEquals(1L, app.call("EVAL", ask, 0, "SET", "app:1", 1));
        assertNull(app.call("EVAL", ask, 0, "SET", "other", 1));
        assertNull(app.call("EVAL", ask, 0, "CONFIG", "GET", "port"));
        assertEquals(1L, owner.call("EVAL", ask, 0, "CONFIG", "GET", "port"));
        ErrorReply unknown = (ErrorReply) owner.call("EVAL", ask, 0, "NO-SUCH");
        assertTrue(unknown.message().startsWith("ERR Invalid command passed to redis.acl_check_cmd()"), "" + unknown);
    }

    @Test
    void aclLogRecordsDeniedScriptCallsButNotPermissionQueries() throws IOException {
        assertEquals(NO_KEY, app.call("EVAL", RUN, 0, "SET", "tried", 1));
        app.call("EVAL", "return redis.acl_check_cmd('SET', 'asked', 1)", 0);
        owner.call("PUBLISH", "any", "is answered once this node has applied all before it");
        List<?> newest = (List<?>) ((List<?>) owner.call("ACL", "LOG", 1)).get(0);
        assertEquals(List.of("reason", "key", "context", "lua", "object", "tried"), newest.subList(2, 8));
    }

    private static ErrorReply noCommand(String user, String command) {
        String bytes = new String(user.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        return new ErrorReply(CANT + "User " + bytes + " has no permissions to run the '" + command + "' command");
    }
}
