package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import dev.huck.raft.api.internal.HostPort;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs random commands against three nodes that a real Redis and a standby follow, while leaders are killed. */
@Tag("ci")
class FollowedClusterIT {
    private static final long SEED = Long.getLong("huck.agreement.seed", 42);
    private static final int ROUNDS = Integer.getInteger("huck.agreement.rounds", 30);
    private static final int COMMANDS_PER_ROUND = 1_500;
    private static final int ROUNDS_PER_KILL = 10;

    /** Lists each key with its type, expiry and content, and the size of each database. */
    private static final String CONTENTS =
            """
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
            function read.zset(key) return redis.call('ZRANGE', key, 0, -1, 'WITHSCORES') end
            function read.hash(key)
              local fields = sorted(redis.call('HKEYS', key))
              for i, name in ipairs(fields) do
                fields[i] = {name, redis.call('HGET', key, name), redis.call('HPEXPIRETIME', key, 'FIELDS', 1, name)}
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

    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
    private final CommandTable table = new CloneMachine().commands();
    private final RandomCommandGenerator commands = new RandomCommandGenerator(
            table, random, List.of("watch"), "1", "1", "100000", "200000", "0", "-1", "4000000000", "4000000000000");
    private final Set<String> succeeded = new HashSet<>();
    private final List<String> history = new ArrayList<>();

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
            RedisTestData.ask(redis, "REPLICAOF", "127.0.0.1", port(source, attached));
            follow.awaitText("up to date");
            for (int round = 0; round < ROUNDS; round++) {
                if (round % ROUNDS_PER_KILL == ROUNDS_PER_KILL / 2) {
                    int killed = source.killLeader();
                    runRound(port(source, source.leader()), round);
                    source.restart(killed);
                } else {
                    runRound(port(source, source.leader()), round);
                }
                awaitEqual(port(source, source.leader()), redis.port(), follow);
                awaitEqual(port(source, source.leader()), port(standby, 0), follow);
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
                batch.add(
                        round % 3 == 2
                                ? commands.nextStreamOrGeoCommand()
                                : round % 7 == 6 ? commands.nextHashCommand() : commands.next());
            }
            run(client, batch);
        }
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
        Await.until(blocking + " blocks", () -> String.valueOf(client.call("INFO", "clients"))
                .contains("blocked_clients:1"));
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
    private void awaitEqual(int sourcePort, int followerPort, BackgroundProgram follow) throws Exception {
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
                                    .toList() + "\n" + follow.output(),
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
