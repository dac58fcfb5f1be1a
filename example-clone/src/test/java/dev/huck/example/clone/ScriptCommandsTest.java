package dev.huck.example.clone;

import static dev.huck.example.clone.ExpectedResults.array;
import static dev.huck.example.clone.ExpectedResults.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.command.script.ReplicatedScriptCache;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests scripts as log entries. {@link ScriptRedisComparisonIT} compares their replies with those of Redis. */
class ScriptCommandsTest {
    private static final Result OK = new Result.Simple("OK");
    private static final Result NIL = new Result.Nil();
    private static final Result NO_SCRIPT = new Result.Error("NOSCRIPT No matching script. Please use EVAL.");

    /**
     * A script that acquires a reentrant lock. It replies nil on success, or else the remaining TTL of the other
     * holder's lock.
     */
    private static final String LOCK = """
            local key, me = KEYS[1], ARGV[2]
            local holder = redis.call('GET', key .. ':holder')
            if not holder or holder == me then
              redis.call('SET', key .. ':holder', me, 'PX', ARGV[1])
              redis.call('INCR', key .. ':count')
              redis.call('PEXPIRE', key .. ':count', ARGV[1])
              return nil
            end
            return redis.call('PTTL', key .. ':holder')
            """;

    /** A script that releases the lock and notifies waiting clients. */
    private static final String UNLOCK = """
            local key = KEYS[1]
            if redis.call('GET', key .. ':holder') ~= ARGV[1] then
              return nil
            end
            if redis.call('DECR', key .. ':count') > 0 then
              return 0
            end
            redis.call('DEL', key .. ':holder', key .. ':count')
            redis.call('PUBLISH', key, 'free')
            return 1
            """;

    /** A script that unpacks a MessagePack job, gives the job an ID and adds it to a queue. */
    private static final String ADD_JOB = """
            local options, id = cmsgpack.unpack(ARGV[1]), redis.call('INCR', KEYS[2])
            local job = {id = id, name = options.name, data = cjson.decode(ARGV[2])}
            redis.call('SET', KEYS[1] .. ':' .. id, cjson.encode(job.data))
            redis.call(options.lifo and 'RPUSH' or 'LPUSH', KEYS[1] .. ':wait', id)
            return {id, job.name}
            """;

    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @Test
    void scriptsOfTheSameLengthAreToldApart() {
        for (long number : new long[] {1, 1, 2, 1}) {
            assertEquals(new Result.Int(number), node.send("EVAL", "return " + number, 0));
        }
    }

    @Test
    void flagsDecideWhetherAScriptRunsWhenMemoryIsFull() {
        Result full = new Result.Error("OOM command not allowed when used memory > 'maxmemory'.");
        node.send("SET", "a", 1);
        node.send("FUNCTION", "LOAD", "#!lua name=one\nredis.register_function('one', function() return 1 end)");
        assertEquals(OK, node.send("CONFIG-SET", "maxmemory", 1));
        assertEquals(new Result.Int(1), node.send("EVAL", "return 1", 0));
        assertEquals(full, node.send("EVAL", "#!lua\nreturn 1", 0));
        assertEquals(full, node.send("FCALL", "one", 0));
        assertEquals(new Result.Int(1), node.send("EVAL", "#!lua flags=no-writes\nreturn 1", 0));
        assertEquals(OK, node.send("EVAL", "#!lua flags=allow-oom\nreturn redis.call('SET', 'b', 1)", 0));
        assertEquals(OK, node.send("CONFIG-SET", "maxmemory", 0));
        assertEquals(new Result.Int(1), node.send("FCALL", "one", 0));
    }

    @Test
    void scriptIsOneEntryOfTheLog() {
        assertEquals(
                new Result.Int(2),
                node.send("EVAL", "redis.call('SET', KEYS[1], 1) return redis.call('INCR', KEYS[1])", 1, "a"));
        assertEquals(1, node.log().size());
    }

    @Test
    void writesOfAScriptBeforeItsFailurePersistOnEveryNode() throws IOException {
        SynchronousTestNode follower = new SynchronousTestNode(new CloneMachine());
        String script = "for i = 1, 1e9 do redis.call('SET', KEYS[1], i) end";
        node.send("CONFIG-SET", "script-max-steps", 1_000_000);
        assertTrue(node.send("EVAL", script, 1, "a").isError());
        node.log().forEach(follower::apply);
        assertTrue(Long.parseLong(node.send("GET", "a").asString()) > 0);
        assertEquals(node.send("GET", "a"), follower.send("GET", "a"));
    }

    @Test
    void scriptThatHasWrittenMayKeepTwiceTheMemory() {
        node.send("CONFIG-SET", "script-max-memory", "40mb");
        String script = "local s = ('x'):rep(25e6) return 1";
        assertTrue(node.send("EVAL", script, 0).toString().contains("keeps more than 20 MB"));
        assertEquals(new Result.Int(1), node.send("EVAL", "redis.call('SET', 'a', 1) " + script, 0));
    }

    @Test
    @Tag("long")
    void scriptThatHasWrittenRunsPastTheStepLimitOfOtherScripts() {
        String script = "local s = ('x'):rep(1e6) for i = 1, 4e5 do s:find('y', 1, true) end return 1";
        assertTrue(node.send("EVAL", script, 0).toString().contains("more than 5000000000 steps"));
        assertEquals(new Result.Int(1), node.send("EVAL", "redis.call('SET', 'a', 1) " + script, 0));
    }

    @Test
    void entriesOfTheReleasedVersionKeepTheirSandboxAfterAnUpgrade() throws IOException {
        String script = "return {redis.REDIS_VERSION, redis.pcall('BLPOP', 'none', 0) and 'refused' or 'empty'}";
        Result released = array(bulk("7.0.15"), bulk("refused"));
        node.version(CommandVersionGate.SCRIPTS_VERSION);
        String sha = node.send("SCRIPT", "LOAD", script).asString();
        assertEquals(released, node.send("EVALSHA", sha, 0));
        node.send("EVAL", "return redis.call('SET', 'old', 0.1)", 0);
        node.version(CommandVersionGate.REDIS_7_4_VERSION);
        assertEquals(array(bulk("7.4.0"), bulk("empty")), node.send("EVALSHA", sha, 0));
        node.send("EVAL", "return server.call('SET', 'new', 0.1)", 0);
        SynchronousTestNode replayed = new SynchronousTestNode(new CloneMachine());
        node.log().forEach(replayed::apply);
        assertEquals(array(bulk("0.10000000000000001"), bulk("0.1")), replayed.send("MGET", "old", "new"));
    }

    @Test
    void restoredLibraryHasTheFunctionsThatItRegisteredWhenItWasLoaded() throws IOException {
        String library = "#!lua name=NAME\nredis.register_function{function_name = 'NAME',"
                + " description = redis.REDIS_VERSION, callback = function() return redis.REDIS_VERSION end}";
        node.version(CommandVersionGate.SCRIPTS_VERSION);
        node.send("FUNCTION", "LOAD", library.replace("NAME", "old"));
        node.version(CommandVersionGate.REDIS_7_4_VERSION);
        node.send("FUNCTION", "LOAD", library.replace("NAME", "new"));
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        assertEquals(node.send("FUNCTION", "LIST", "WITHCODE"), restored.send("FUNCTION", "LIST", "WITHCODE"));
        assertEquals(bulk("7.4.0"), restored.send("FCALL", "old", 0));
    }

    @Test
    void limitsOfScriptsCannotBeSetBeforeTheUpgrade() throws IOException {
        node.version(CommandVersionGate.SCRIPTS_VERSION);
        node.send("CONFIG-SET", "maxmemory", "1gb");
        assertTrue(node.send("CONFIG-SET", "script-max-steps", 1_000_000).isError());
        node.hasJustStarted();
        assertEquals(
                new Result.Error("ERR there is no such setting"),
                node.send("CONFIG-SET", "script-max-steps", 1_000_000));
        assertFalse(new String(node.snapshot(), StandardCharsets.ISO_8859_1).contains("script-max"));
    }

    @Test
    void lockScriptDoesNotGrantOneClientsLockToAnother() {
        assertEquals(NIL, node.send("EVAL", LOCK, 1, "lock", 30_000, "me"));
        assertEquals(NIL, node.send("EVAL", LOCK, 1, "lock", 30_000, "me"));
        assertEquals(new Result.Int(30_000), node.send("EVAL", LOCK, 1, "lock", 30_000, "other"));
        assertEquals(NIL, node.send("EVAL", UNLOCK, 1, "lock", "other"));
        assertEquals(new Result.Int(0), node.send("EVAL", UNLOCK, 1, "lock", "me"));
        assertEquals(new Result.Int(1), node.send("EVAL", UNLOCK, 1, "lock", "me"));
        assertEquals(NIL, node.send("EVAL", LOCK, 1, "lock", 30_000, "other"));
        node.advanceClock(30_001);
        assertEquals(NIL, node.send("EVAL", LOCK, 1, "lock", 30_000, "me"));
    }

    @Test
    void jobQueueScriptUnpacksAndQueuesAJob() {
        byte[] options = {
            (byte) 0x82,
            (byte) 0xa4,
            'n',
            'a',
            'm',
            'e',
            (byte) 0xa3,
            's',
            'u',
            'm',
            (byte) 0xa4,
            'l',
            'i',
            'f',
            'o',
            (byte) 0xc2
        };
        assertEquals(
                array(new Result.Int(1), bulk("sum")),
                node.send("EVAL", ADD_JOB, 2, "jobs", "jobs:id", options, "{\"terms\":[1,2.5]}"));
        assertEquals(array(bulk("1")), node.send("LRANGE", "jobs:wait", 0, -1));
        assertEquals(bulk("{\"terms\":[1,2.5]}"), node.send("GET", "jobs:1"));
    }

    @Test
    void scriptsAndFunctionsAreInSnapshots() throws IOException {
        String sha = node.send("SCRIPT", "LOAD", "return 5").asString();
        node.send("EVAL", "return 6", 0);
        node.send("FUNCTION", "LOAD", "#!lua name=one\nredis.register_function('f', function() return 7 end)");
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        assertEquals(new Result.Int(5), restored.send("EVALSHA", sha, 0));
        assertEquals(
                new Result.Int(6),
                restored.send("EVALSHA", ReplicatedScriptCache.name("return 6".getBytes(StandardCharsets.UTF_8)), 0));
        assertEquals(new Result.Int(7), restored.send("FCALL", "f", 0));
        assertEquals(OK, restored.send("SCRIPT", "FLUSH"));
        assertEquals(NO_SCRIPT, restored.send("EVALSHA", sha, 0));
        assertEquals(OK, restored.send("FUNCTION", "FLUSH"));
        assertEquals(new Result.Error("ERR Function not found"), restored.send("FCALL", "f", 0));
    }

    @Test
    void libraryStateIsResetForEachFunctionCall() {
        node.send(
                "FUNCTION",
                "LOAD",
                "#!lua name=one\nlocal n = 0 redis.register_function('f', function() n = n + 1 return n end)");
        assertEquals(new Result.Int(1), node.send("FCALL", "f", 0));
        assertEquals(new Result.Int(1), node.send("FCALL", "f", 0));
    }

    @Test
    void dumpedLibrariesAreRestored() {
        node.send("FUNCTION", "LOAD", "#!lua name=one\nredis.register_function('f', function() return 7 end)");
        byte[] dump = ((Result.Bulk) node.send("FUNCTION", "DUMP")).bytes();
        assertTrue(node.send("FUNCTION", "RESTORE", dump).isError());
        assertEquals(OK, node.send("FUNCTION", "RESTORE", dump, "REPLACE"));
        node.send("FUNCTION", "FLUSH");
        assertEquals(OK, node.send("FUNCTION", "RESTORE", dump));
        assertEquals(new Result.Int(7), node.send("FCALL", "f", 0));
        dump[3]++;
        assertEquals(
                new Result.Error("ERR DUMP payload version or checksum are wrong"),
                node.send("FUNCTION", "RESTORE", dump, "FLUSH"));
        assertEquals(new Result.Int(7), node.send("FCALL", "f", 0));
    }

    @Test
    void scriptsAreRefusedUnlessAllNodesCanRunThem() {
        node.version(CommandVersionGate.REDIS_7_0_VERSION);
        String refusal = "ERR not done: some nodes of this cluster can't run scripts; their logs say why";
        assertEquals(new Result.Error(refusal), node.send("EVAL", "return 1", 0));
        assertEquals(0, node.log().size());
        node.hasJustStarted();
        assertEquals(new Result.Error(refusal), node.send("EVAL", "return 1", 0));
        assertEquals(OK, node.send("FUNCTION", "FLUSH"));
    }

    /**
     * Nodes compare results, so a node that supports scripts must give the same error as a node of the first release.
     */
    @ParameterizedTest
    @ValueSource(strings = {"EVAL return 0", "SCRIPT EXISTS a", "SCRIPT FLUSH", "FUNCTION FLUSH", "FCALL f 0"})
    void scriptLoggedBeforeTheUpgradeFailsAsInTheFirstRelease(String line) {
        node.version(1);
        assertTrue(node.connect().line(line).toString().contains("are older and lack this command"));
        assertEquals(0, node.log().size());
        node.hasJustStarted();
        assertTrue(node.connect().line(line).toString().contains("ERR unknown command"));
    }

    @Test
    void scriptInATransactionRunsAsOneOfItsCommands() {
        TestCommandSender client = node.connect();
        client.line("MULTI");
        client.send("EVAL", "return redis.call('INCR', KEYS[1])", 1, "a");
        client.send("EVAL", "return redis.call('LPUSH', KEYS[1], 1)", 1, "a");
        client.line("INCR a");
        Result.Array replies = (Result.Array) client.line("EXEC");
        assertEquals(new Result.Int(1), replies.elements().get(0));
        assertTrue(replies.elements().get(1).isError());
        assertEquals(new Result.Int(2), replies.elements().get(2));
    }
}
