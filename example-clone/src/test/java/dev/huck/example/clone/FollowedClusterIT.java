package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs random commands against three nodes that a real Redis and a standby follow, while leaders are killed, and against a node
 * that Redis 7.0 or Valkey follows. */
@Tag("long")
class FollowedClusterIT {
    private static final long SEED = Long.getLong("huck.agreement.seed", 42);
    private static final int ROUNDS = Integer.getInteger("huck.agreement.rounds", 30);
    private static final int COMMANDS_PER_ROUND = 1_500;
    private static final int ROUNDS_PER_KILL = 10;

    /** Lists each key with its type, expiry and content, and the size of each database. */
    private static final String CONTENTS = """
            local function flat(reply)
              if type(reply) ~= 'table' then return tostring(reply) end
              local words = {}
              for i, part in ipairs(reply) do words[i] = flat(part) end
              return '[' .. table.concat(words, ' ') .. ']'
            end
            local function sorted(list) table.sort(list) return list end
            local function field(map, name) for i = 1, #map, 2 do if map[i] == name then return map[i + 1] end end end
            local read = {}
            function read.string(key) return redis.call('GET', key) end
            function read.list(key) return redis.call('LRANGE', key, 0, -1) end
            function read.set(key) return sorted(redis.call('SMEMBERS', key)) end
            function read.zset(key)
              local all = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
              -- Servers print scores with different digits, and only some keep the sign of zero.
              for i = 2, #all, 2 do all[i] = tonumber(all[i]) == 0 and 0 or string.format('%.17g', all[i]) end
              return all
            end
            function read.hash(key)
              local fields = sorted(redis.call('HKEYS', key))
              for i, name in ipairs(fields) do
                -- Redis 7.0 has no such command.
                local deadline = redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, name)[1] or -1
                fields[i] = {name, redis.call('HGET', key, name), deadline}
              end
              return fields
            end
            function read.stream(key)
              local info = redis.call('XINFO', 'STREAM', key)
              local parts = {redis.call('XRANGE', key, '-', '+'), field(info, 'last-generated-id'), field(info, 'entries-added')}
              for _, group in ipairs(redis.call('XINFO', 'GROUPS', key)) do
                local pending = redis.call('XPENDING', key, field(group, 'name'), '-', '+', 1000)
                for _, entry in ipairs(pending) do table.remove(entry, 3) end
                parts[#parts + 1] = {field(group, 'name'), field(group, 'consumers'), field(group, 'last-delivered-id'), pending}
              end
              return parts
            end
            local lines = {}
            for db = 0, 15 do
              redis.call('SELECT', db)
              lines[#lines + 1] = db .. ' has ' .. redis.call('DBSIZE')
              for _, key in ipairs(redis.call('KEYS', '*')) do
                local kind = redis.call('TYPE', key).ok
                if read[kind] then
                  lines[#lines + 1] = flat({db, key, kind, redis.call('PEXPIRETIME', key), read[kind](key)})
                end
              end
            end
            return lines
            """;

    /** Each blocking command, followed by the command that serves it. */
    private static final List<String> SERVED = List.of(
            "BLPOP none served 20", "RPUSH served a b",
            "BRPOP served 20", "RPUSH served a b",
            "BLMOVE served moved LEFT RIGHT 20", "RPUSH served a b",
            "BRPOPLPUSH served moved 20", "RPUSH served a b",
            "BLMPOP 20 2 none served RIGHT COUNT 2", "RPUSH served a b c",
            "BZPOPMIN none served 20", "ZADD served 1 a 2 b",
            "BZPOPMAX served 20", "ZADD served 1 a 2 b",
            "BZMPOP 20 2 none served MAX COUNT 2", "ZADD served 1 a 2 b 3 c");

    /** Writes whose result could differ between servers, on the data of {@link #FILL}. Each has its own destination. */
    private static final List<String> AMBIGUOUS = List.of(
            "ZUNIONSTORE @ 4 scores1 scores2 scores3 members WEIGHTS 0.1 0.7 3 1e-3",
            "ZINTERSTORE @ 3 scores3 scores1 scores2",
            "ZINTERSTORE @ 2 scores1 scores2 WEIGHTS 0x3 inf",
            "ZRANGESTORE @ scores1 [m2 [m7 BYLEX",
            "ZRANGESTORE @ scores1 + - BYLEX REV LIMIT 5 50",
            "ZREMRANGEBYLEX scores3 [m3 (m5",
            "ZADD @ 0x1p-3 a",
            "SORT members BY weight:* STORE @",
            "SORT members BY weight:* ALPHA DESC LIMIT 3 100 STORE @",
            "SORT members BY nosort DESC GET weight:* GET # STORE @",
            "SORT members BY nosort BY weight:* STORE @",
            "GEOSEARCHSTORE @ places FROMLONLAT 13 38 BYRADIUS 300 km STOREDIST",
            "GEOSEARCHSTORE @ places FROMLONLAT 13 38 BYBOX 300 200 km",
            "GEOSEARCHSTORE @ places FROMMEMBER m1 BYRADIUS 300 km COUNT 21",
            "GEORADIUS places 13 38 300 km COUNT 20 ANY STORE @",
            "PFMERGE @ sparse1 sparse2",
            "PFMERGE @ sparse1 dense");

    /** Creates collections that are too large to be packed, with many ties. */
    private static final String FILL = """
            for i = 1, 600 do
              local member = 'm' .. i
              redis.call('SADD', 'members', member)
              redis.call('SET', 'weight:' .. member, i % 7)
              for set = 1, 3 do redis.call('ZADD', 'scores' .. set, (i * set * 7919 % 101) / 7, member) end
              redis.call('GEOADD', 'places', 12 + i % 50 / 17, 37 + i % 100 / 33, member)
              redis.call('PFADD', 'sparse' .. i % 2 + 1, i)
              redis.call('PFADD', 'dense', i, -i, i / 7, i / 11, member)
            end
            """;

    private static final String NOT_IN_VALKEY = "(xnack|xcfgset|xidmprecord) .*|xadd .*'IDMP(AUTO)?'.*";
    private static final String NOT_IN_REDIS_7_0 = NOT_IN_VALKEY + "|(hp?expire(at)?|h[gs]etex) .*";

    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
    private final CommandTable table = new CloneMachine().commands();
    private final RandomCommandGenerator commands = newGenerator();
    private final RandomCommandGenerator largeCommands = newGenerator().large();
    private final Set<String> succeeded = new HashSet<>();
    private final List<String> history = new ArrayList<>();

    /** Matches the random commands whose effects the follower can't have. */
    private Pattern excluded = Pattern.compile("");

    @Test
    @Timeout(600)
    void followersHaveEveryKeyAfterOneFullSync(@TempDir Path folder) throws Exception {
        RequiredPrograms.requireRedis88();
        try (TestCluster source = start(3);
                TestCluster standby = start(1);
                ReferenceRedisServer redis = new ReferenceRedisServer(folder, "--propagation-error-behavior", "panic");
                BackgroundProgram follow = new BackgroundProgram(
                        folder,
                        BackgroundProgram.CLONE,
                        "follow",
                        source.node(0).address(),
                        "--to",
                        standby.node(0).address())) {
            int attached = source.leader();
            runStreamCommandsOfRedis8(port(source, attached));
            RedisTestData.ask(redis, "REPLICAOF", "127.0.0.1", port(source, attached));
            follow.awaitText("up to date");
            runAmbiguousCommands(port(source, attached), true);
            awaitEqual(port(source, attached), redis.port(), follow::output);
            awaitEqual(port(source, attached), port(standby, 0), follow::output);
            for (int round = 0; round < ROUNDS; round++) {
                if (round % ROUNDS_PER_KILL == ROUNDS_PER_KILL / 2) {
                    int killed = source.killLeader();
                    runRound(port(source, source.leader()), round);
                    source.restart(killed);
                } else {
                    runRound(port(source, source.leader()), round);
                }
                awaitEqual(port(source, source.leader()), redis.port(), follow::output);
                awaitEqual(port(source, source.leader()), port(standby, 0), follow::output);
                history.clear();
            }
            assertEquals(
                    1,
                    Pattern.compile("Full resync from master")
                            .matcher(Files.readString(folder.resolve("redis.log")))
                            .results()
                            .count());
            assertTrue(Files.readString(folder.resolve("redis.log")).contains("Successful partial resynchronization"));
            assertTrue(follow.output().contains("resuming from"), follow.output());
            Await.until(
                    "the metric of the lag",
                    () -> standby.node(0).machineMeasurements().toCompletableFuture().get().stream()
                            .anyMatch(metric -> metric.name().equals("huck_standby_lag_seconds")));
            String stats = source.send("INFO", "stats").asString();
            assertFalse(stats.contains("expired_keys:0") || stats.contains("evicted_keys:0"), stats);
        }
        assertEquals(
                List.of(),
                table.specs().stream()
                        .filter(spec -> spec.flags().contains("write")
                                && Collections.disjoint(spec.flags(), Set.of("admin", "internal")))
                        .map(CommandSpec::name)
                        .filter(name -> !succeeded.contains(name))
                        .toList(),
                "these writes have never succeeded in the comparison");
    }

    @Test
    void redis70HasEveryKey(@TempDir Path folder) throws Exception {
        followWith(RequiredPrograms.requireRedis70(), NOT_IN_REDIS_7_0, folder);
    }

    @Test
    void valkeyHasEveryKey(@TempDir Path folder) throws Exception {
        String program = NewerServersIT.programs().stream()
                .filter(each -> each.contains("valkey"))
                .findFirst()
                .orElse("valkey-server");
        RequiredPrograms.require(program);
        followWith(program, NOT_IN_VALKEY, folder);
    }

    private void followWith(String program, String lacking, Path folder) throws Exception {
        excluded = Pattern.compile(lacking, Pattern.DOTALL);
        Callable<String> log = () -> Files.readString(folder.resolve("redis.log"), StandardCharsets.ISO_8859_1);
        try (TestCluster source = start(1);
                ReferenceRedisServer server =
                        new ReferenceRedisServer(program, folder, "--propagation-error-behavior", "panic")) {
            int port = port(source, 0);
            RedisTestData.ask(server, "REPLICAOF", "127.0.0.1", port);
            Await.until(
                    "the link",
                    () -> RedisTestData.ask(server, "INFO", "replication").contains("master_link_status:up"));
            runAmbiguousCommands(port, !lacking.equals(NOT_IN_REDIS_7_0));
            awaitEqual(port, server.port(), log);
            for (int round = 0; round < ROUNDS / 3; round++) {
                history.clear();
                runRound(port, round);
                awaitEqual(port, server.port(), log);
            }
            assertEquals(
                    1,
                    Pattern.compile("Full resync from")
                            .matcher(log.call())
                            .results()
                            .count(),
                    log.call());
        }
    }

    /** Redis then gets a dump of the newest format. Otherwise it would need a second one before these commands. */
    private void runStreamCommandsOfRedis8(int port) throws IOException {
        try (RespTestClient client = new RespTestClient(port)) {
            run(client, "XADD new 1 f v", "XGROUP CREATE new g 0", "XNACK new g FAIL IDS 1 1 FORCE");
            run(client, "XCFGSET new IDMP-DURATION 1000", "XIDMPRECORD new producer message 1-0");
        }
    }

    private void runAmbiguousCommands(int port, boolean hasFieldTtls) throws Exception {
        List<Command> batch = new ArrayList<>(List.of(Command.of("EVAL", FILL, 0)));
        Consumer<String> add = line -> batch.add(DumpPayloadSamples.command(line));
        AMBIGUOUS.forEach(line -> add.accept(line.replace("@", "result" + batch.size())));
        for (String operator : List.of("DIFF", "DIFF1", "ANDOR", "ONE")) {
            for (String keys : List.of("new a b", "new a b c", "a a b", "b a b", "a a b c", "c a b c", "a a a")) {
                add.accept("MSET a bitwise b operations c ~0?");
                add.accept("BITOP " + operator + " " + keys);
                add.accept("RENAME " + keys.split(" ", 2)[0] + " result" + batch.size());
            }
        }
        for (DumpPayloadSamples.PayloadSample sample : DumpPayloadSamples.ALL) {
            byte[] payload = sample.payload();
            byte[] ofRedis8 = DumpPayload.of(
                    RdbFormat.REDIS_8_8,
                    out -> IntStream.range(0, DumpPayload.length(payload)).forEach(at -> out.writeByte(payload[at])));
            batch.add(Command.of("RESTORE", sample.name(), 0, payload));
            batch.add(Command.of("RESTORE", sample.name() + " of Redis 8", 100_000, ofRedis8));
        }
        if (hasFieldTtls) {
            add.accept("HSET fields a 1 b 2 c 3");
            add.accept("HEXPIRE fields 1000 FIELDS 2 a c");
            batch.add(Command.of("EVAL", "redis.call('RESTORE', 'copy', 1e6, redis.call('DUMP', 'fields'))", 0));
        }
        batch.add(Command.of("SET", "long", "x".repeat(100_000), "EX", 100));
        try (RespTestClient client = new RespTestClient(port)) {
            run(client, batch);
        }
        assertEquals(
                List.of(),
                history.stream().filter(line -> line.contains("-> ErrorReply")).toList());
    }

    private RandomCommandGenerator newGenerator() {
        return new RandomCommandGenerator(
                table,
                random,
                List.of("watch"),
                "1",
                "1",
                "100000",
                "200000",
                "0",
                "-1",
                "4000000000",
                "4000000000000");
    }

    private static TestCluster start(int nodes) {
        return TestCluster.of(nodes, CloneMachine::new)
                .options(options -> options.durability(Durability.MEDIUM))
                .start();
    }

    private static int port(TestCluster cluster, int node) {
        return HostPort.parse(cluster.node(node).address()).orElseThrow().port();
    }

    private void runRound(int port, int round) throws Exception {
        try (RespTestClient client = new RespTestClient(port);
                RespTestClient blocked = new RespTestClient(port)) {
            Await.until("a write", () -> client.call("DEL", "none") instanceof Long);
            if (round == 0) {
                runRareCommands(client, blocked);
            }
            boolean evicts = round % ROUNDS_PER_KILL == 1;
            client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", evicts ? 2_000 : 0);
            List<Command> batch = new ArrayList<>();
            while (batch.size() < COMMANDS_PER_ROUND) {
                Command command = nextCommand(round);
                if (!excluded.matcher(RandomCommandGenerator.spelled(command)).matches()) {
                    batch.add(command);
                }
            }
            run(client, batch);
        }
    }

    private Command nextCommand(int round) {
        if (round % 3 == 2) {
            return commands.nextStreamOrGeoCommand();
        }
        return switch (round % 7) {
            case 3 -> commands.nextStringCommand();
            case 4 -> largeCommands.next();
            case 6 -> commands.nextHashCommand();
            default -> commands.next();
        };
    }

    private void runRareCommands(RespTestClient client, RespTestClient blocked) throws Exception {
        run(client, "FLUSHDB", "FLUSHALL");
        for (int i = 0; i < SERVED.size(); i += 2) {
            run(client, "DEL served");
            serve(client, blocked, SERVED.get(i), SERVED.get(i + 1));
            run(client, "COPY served left" + i);
        }
        run(client, "XGROUP CREATE jobs workers $ MKSTREAM");
        serve(client, blocked, "XREADGROUP GROUP workers one BLOCK 20000 STREAMS jobs >", "XADD jobs * f v");
        Object dump = ((Result.Bulk) client.result("DUMP", "moved")).bytes();
        run(
                client,
                List.of(
                        Command.of("RESTORE", "restored", 100_000, dump),
                        Command.of("FUNCTION", "LOAD", RedisTestData.LIBRARY)));
        Object functions = ((Result.Bulk) client.result("FUNCTION", "DUMP")).bytes();
        run(client, List.of(Command.of("FUNCTION", "FLUSH"), Command.of("FUNCTION", "RESTORE", functions)));
    }

    private void serve(RespTestClient client, RespTestClient blocked, String blocking, String serving)
            throws Exception {
        blocked.send((Object[]) blocking.split(" "));
        Await.until(
                blocking + " blocks",
                () -> String.valueOf(client.call("INFO", "clients")).contains("blocked_clients:1"));
        run(client, serving);
        assertFalse(blocked.receiveResult().isError());
        succeeded.add(blocking.split(" ", 2)[0].toLowerCase(Locale.ROOT));
    }

    private void run(RespTestClient client, String... lines) throws IOException {
        run(
                client,
                Stream.of(lines)
                        .map(line -> line.split(" "))
                        .map(words ->
                                Command.of(words[0], Stream.of(words).skip(1).toArray()))
                        .toList());
    }

    private void run(RespTestClient client, List<Command> batch) throws IOException {
        List<Object> replies = client.pipeline(batch.stream()
                .map(command -> Stream.concat(
                                Stream.of(command.name()),
                                IntStream.range(0, command.count()).mapToObj(command::bytes))
                        .toArray())
                .toList());
        for (int i = 0; i < batch.size(); i++) {
            CommandSpec spec = table.spec(batch.get(i));
            if (spec != null
                    && !(replies.get(i) instanceof RespTestClient.ErrorReply)
                    && !"QUEUED".equals(replies.get(i))) {
                succeeded.add(spec.name());
            }
            history.add(RandomCommandGenerator.spelled(batch.get(i)) + " -> " + replies.get(i));
        }
    }

    /** Keys expire between the two reads, so only a lasting difference counts. */
    private void awaitEqual(int sourcePort, int followerPort, Callable<String> log) throws Exception {
        List<Set<String>> latest = new ArrayList<>(List.of(Set.of(), Set.of()));
        try (RespTestClient source = new RespTestClient(sourcePort);
                RespTestClient follower = new RespTestClient(followerPort)) {
            Await.until("equal keys", () -> {
                latest.set(0, contents(source));
                latest.set(1, contents(follower));
                return latest.get(0).equals(latest.get(1));
            });
        } catch (AssertionError | RuntimeException | IOException e) {
            Path commandsFile = Files.write(Files.createTempFile("huck-followed", ".txt"), history);
            throw new AssertionError(
                    "seed " + SEED + ", commands in " + commandsFile + "\nonly in the source: "
                            + latest.get(0).stream()
                                    .filter(line -> !latest.get(1).contains(line))
                                    .toList()
                            + "\nonly in the follower: "
                            + latest.get(1).stream()
                                    .filter(line -> !latest.get(0).contains(line))
                                    .toList() + "\n" + log.call(),
                    e);
        }
    }

    private static Set<String> contents(RespTestClient server) throws IOException {
        Object reply = server.call("EVAL_RO", CONTENTS, 0);
        Set<String> lines = new TreeSet<>();
        (reply instanceof List<?> all ? all : List.of(System.identityHashCode(server) + ": " + reply))
                .forEach(line -> lines.add(line.toString()));
        if (server.call("FUNCTION", "LIST", "WITHCODE") instanceof List<?> libraries) {
            libraries.forEach(library -> lines.add(((List<?>) library).get(7).toString()));
        }
        return lines;
    }
}
