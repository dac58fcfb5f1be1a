package dev.huck.example.clone;

import static dev.huck.example.clone.ReplyComparison.comparable;
import static dev.huck.example.clone.ReplyComparison.isByLex;
import static dev.huck.example.clone.ReplyComparison.isKnownToDiffer;
import static dev.huck.example.clone.ReplyComparison.isLooselyCompared;
import static dev.huck.example.clone.ReplyComparison.isNearlySameTime;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.harness.RecordedReply;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same commands to the clone and to a real redis-server, if one is installed, and checks that the replies are
 * identical.
 */
@Tag("ci")
class RedisComparisonIT {
    private static final int COMMANDS = Integer.getInteger("huck.agreement.commands", 60_000);
    /** The test stops after this many differences. */
    private static final int MAX_REPORTED_DIFFERENCES = 10;

    /** For one command in this many, the test first lets the command's key expire. */
    private static final int EXPIRY_ONE_IN = 200;

    private static final long SEED = Long.getLong("huck.agreement.seed", 42);

    private static final String SCORES_DIFFER = "local all = redis.pcall('ZRANGE', KEYS[1], 0, -1, 'WITHSCORES')"
            + " return all[2] ~= all[#all] and 1 or 0";

    @TempDir
    Path folder;

    private ReferenceRedisServer redis;

    @BeforeEach
    void startRedis() throws Exception {
        RequiredPrograms.requireRedis88();
        // Redis checks the timeouts of blocked clients only this many times a second.
        redis = new ReferenceRedisServer(folder, "--hz", "500");
    }

    @AfterEach
    void stopRedis() throws Exception {
        if (redis != null) {
            redis.close();
        }
    }

    /**
     * The commands come from several clients, because a transaction depends on the concurrent writes of other clients.
     */
    @Test
    void randomCommandsGetTheSameRepliesAsInRedis() throws Exception {
        compare(RandomCommandGenerator::next, COMMANDS);
    }

    @Test
    @Tag("long")
    void commandsOnLargeCollectionsGetTheSameRepliesAsInRedis() throws Exception {
        compare(commands -> commands.large().next(), COMMANDS);
    }

    /** Streams get their own run, because among all other commands they seldom grow long. */
    @Test
    void streamAndGeoCommandsGetTheSameRepliesAsInRedis() throws Exception {
        compare(RandomCommandGenerator::nextStreamOrGeoCommand, COMMANDS / 3);
    }

    @Test
    void hashCommandsGetTheSameRepliesAsInRedis() throws Exception {
        compare(RandomCommandGenerator::nextHashCommand, COMMANDS / 6);
    }

    @Test
    void conditionalAndBoundedStringCommandsGetTheSameRepliesAsInRedis() throws Exception {
        compare(RandomCommandGenerator::nextStringCommand, COMMANDS / 3);
    }

    /** XXH3 treats six ranges of lengths differently. */
    @Test
    void digestIsThatOfRedisForEveryLength() throws Exception {
        SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
        for (int length = 0; length < 3_000_000; length += length < 300 ? 1 : length) {
            byte[] value = new byte[length];
            random.nextBytes(value);
            for (Command command : List.of(Command.of("SET", "k", value), Command.of("DIGEST", "k"))) {
                assertEquals(redis.ask(command).resp2Tokens(), node.ask(command).resp2Tokens());
            }
        }
    }

    /** The order is compared without TTLs, because Redis sorts the fields of a small hash by their TTL. */
    @Test
    void smallHashListsItsFieldsInTheSameOrderAsInRedis() throws Exception {
        SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
        for (int i = 0; i < 2_000; i++) {
            String field = "f" + random.nextInt(512);
            Command change =
                    random.nextInt(5) == 0 ? Command.of("HDEL", "h", field) : Command.of("HSET", "h", field, i);
            Command read = i % 100 == 0 ? Command.of("HGETALL", "h") : Command.of("HLEN", "h");
            for (Command command : List.of(change, read)) {
                assertEquals(redis.ask(command).resp2Tokens(), node.ask(command).resp2Tokens());
            }
        }
    }

    private void compare(Function<RandomCommandGenerator, Command> source, int count) throws Exception {
        CloneMachine machine = new CloneMachine();
        SynchronousTestNode node = new SynchronousTestNode(machine);
        node.version(CommandVersionGate.REDIS_8_VERSION);
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
        RandomCommandGenerator commands = new RandomCommandGenerator(
                machine.commands(),
                random,
                // HyperLogLogIT compares these commands. Their stored bytes differ, because Redis caches the estimate
                // on PFCOUNT.
                // DELIFEQ exists only in Valkey.
                List.of("pfadd", "pfcount", "pfmerge", "delifeq"));
        // With larger stream blocks, approximate trimming would seldom find a whole block to remove.
        redis.ask(Command.of("CONFIG", "SET", ReplicatedSettings.STREAM_BLOCK, 4));
        node.send("config-set", ReplicatedSettings.STREAM_BLOCK, 4);
        // This node confirms no delivery, so a slow run would push back the elements of blocking pops.
        node.send("config-set", ReplicatedSettings.REDELIVER_AFTER, 0);
        List<ClientPair> clients = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            clients.add(new ClientPair(node.connect(), redis.connect(), i % 2 == 1));
        }
        List<Command> sent = new ArrayList<>();
        List<String> different = new ArrayList<>();
        int errors = 0;
        for (int i = 0; i < count; i++) {
            ClientPair client = clients.get(random.nextInt(clients.size()));
            Command command = source.apply(commands);
            if (!client.inTransaction && random.nextInt(300) == 0) {
                command = Command.of("SELECT", random.nextInt(3) / 2);
            }
            if (isByLex(command) && !client.inTransaction && isUncertain(client, command)) {
                continue;
            }
            if (isKnownToDiffer(command)) {
                continue;
            }
            if (client.inTransaction && (isLooselyCompared(command) || isByLex(command))) {
                // Loosely compared replies and lexicographic ranges can't be normalized inside the reply to EXEC.
                continue;
            }
            if (!client.inTransaction && command.count() > 0 && random.nextInt(EXPIRY_ONE_IN) == 0) {
                sent.add(letExpire(node, client, command.bytes(0)));
            }
            sent.add(command);
            node.clock(System.currentTimeMillis());
            if (command.name().equals("dbsize") || command.name().equals("exec")) {
                node.tick(); // DBSIZE counts expired keys until they are removed.
            }
            List<String> reply = client.spelled(client.redis.ask(command));
            List<String> theirs = comparable(command, reply);
            List<String> own = client.spelled(client.node.ask(command));
            List<String> ours = comparable(command, own);
            if (!theirs.equals(ours) && !isNearlySameTime(command, reply, own)) {
                different.add(history(sent, command) + "\n  replied " + ours + ", in Redis " + theirs);
                if (client.inTransaction || different.size() == MAX_REPORTED_DIFFERENCES) {
                    break;
                }
                // Start again with empty data, to find further differences in other commands.
                redis.ask(Command.of("FLUSHALL"));
                node.send("FLUSHALL");
                continue;
            }
            if (command.name().equals("spop") && !reply.get(0).startsWith("-")) {
                restorePoppedMembers(client, command.bytes(0), own, reply);
            }
            if (List.of("multi", "exec", "discard").contains(command.name())) {
                boolean stays = ours.get(0).startsWith("-ERR") && client.inTransaction;
                client.inTransaction =
                        stays || (command.name().equals("multi") && ours.get(0).equals("+OK"));
            }
            errors += ours.get(0).startsWith("-") ? 1 : 0;
        }
        assertEquals("", String.join("\n\n", different), "seed " + SEED);
        assertTrue(errors > count / 50 && errors < count / 2, errors + " errors: a poor mix");
    }

    /**
     * Lets a key expire on both servers. Redis removes the key, and the clone must behave as if it had removed the key
     * too.
     */
    private static Command letExpire(SynchronousTestNode node, ClientPair client, byte[] key) throws Exception {
        Command expire = Command.of("PEXPIRE", key, 1);
        node.clock(System.currentTimeMillis());
        assertEquals(
                client.redis.ask(expire).resp2Tokens(), client.node.ask(expire).resp2Tokens());
        for (long over = System.currentTimeMillis() + 2; System.currentTimeMillis() < over; ) {
            Thread.sleep(1);
        }
        client.redis.ask(Command.of("EXISTS", key));
        return expire;
    }

    /** Only freshly set values are compared, because in Redis the encoding also depends on a value's history. */
    @Test
    void objectEncodingRepliesAsInRedis() throws Exception {
        SynchronousTestNode.TestClient node = new SynchronousTestNode(new CloneMachine()).connect();
        ReferenceRedisServer.Connection real = redis.connect();
        List<Command> commands = new ArrayList<>();
        for (String value : List.of("12", "-5", "0123", "-0", "" + Long.MAX_VALUE, Long.MAX_VALUE + "0", "", " 1")) {
            commands.add(Command.of("SET", "k", value));
            commands.add(Command.of("OBJECT", "ENCODING", "k"));
        }
        for (int length : new int[] {30, 45}) {
            commands.add(Command.of("SET", "k", "x".repeat(length)));
            commands.add(Command.of("OBJECT", "encoding", "k"));
            commands.add(Command.of("OBJECT", "REFCOUNT", "k"));
            commands.add(Command.of("OBJECT", "FREQ", "k"));
        }
        commands.add(Command.of("RPUSH", "l", "a"));
        commands.add(Command.of("OBJECT", "ENCODING", "l"));
        commands.add(Command.of("OBJECT", "ENCODING", "nothing"));
        commands.add(Command.of("OBJECT", "FREQ", "nothing"));
        commands.add(Command.of("OBJECT", "ENCODING"));
        for (Command command : commands) {
            assertEquals(
                    real.ask(command).resp2Tokens(),
                    node.ask(command).resp2Tokens(),
                    () -> RandomCommandGenerator.spelled(command));
        }
    }

    @Test
    void scoresHaveTheSameDigitsAsInRedis() throws Exception {
        SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
        for (int i = 0; i < COMMANDS / 10; i++) {
            double score = switch (i % 4) {
                case 0 -> Double.longBitsToDouble(random.nextLong(0x7ffL << 52));
                case 1 -> Math.scalb(-1.0, random.nextInt(-1074, 1024));
                case 2 -> Double.parseDouble(random.nextInt(1000) + "e" + random.nextInt(-30, 30));
                default -> random.nextDouble() * Math.pow(10, random.nextInt(-10, 25));
            };
            Command add = Command.of("ZINCRBY", "scores", Double.toString(score), i);
            assertEquals(redis.ask(add).resp2Tokens(), node.ask(add).resp2Tokens());
        }
    }

    /** A connection to the clone and a connection to Redis, which receive the same commands. */
    private static final class ClientPair {
        final SynchronousTestNode.TestClient node;
        final ReferenceRedisServer.Connection redis;
        final boolean usesResp3;
        boolean inTransaction;

        ClientPair(SynchronousTestNode.TestClient node, ReferenceRedisServer.Connection redis, boolean usesResp3)
                throws IOException {
            this.node = node;
            this.redis = redis;
            this.usesResp3 = usesResp3;
            if (usesResp3) {
                redis.ask(Command.of("HELLO", "3"));
            }
        }

        List<String> spelled(RecordedReply reply) {
            return usesResp3 ? reply.resp3Tokens() : reply.resp2Tokens();
        }
    }

    /**
     * A lexicographic range is undefined if the scores differ. The clone then matches Redis only for small sorted sets
     * and without {@code LIMIT}.
     */
    private boolean isUncertain(ClientPair client, Command command) throws IOException {
        for (String word : ReplyComparison.words(command)) {
            List<String> encoding =
                    client.redis.ask(Command.of("OBJECT", "ENCODING", word)).resp2Tokens();
            boolean isDefined = !encoding.contains("$skiplist")
                    && !(encoding.contains("$listpack")
                            && ReplyComparison.words(command).contains("LIMIT"));
            if (!isDefined
                    && client.redis
                            .ask(Command.of("EVAL", SCORES_DIFFER, 1, word))
                            .resp2Tokens()
                            .contains(":1")) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds popped members back, because each server has popped different random members. Keeping the choice of Redis
     * would make runs with the same seed differ.
     */
    private static void restorePoppedMembers(ClientPair client, byte[] key, List<String> ours, List<String> theirs)
            throws IOException {
        Command exists = Command.of("EXISTS", key);
        List<String> isLeft = client.redis.ask(exists).resp2Tokens();
        assertEquals(isLeft, client.node.ask(exists).resp2Tokens());
        if (isLeft.contains(":1")) {
            assertEquals(
                    client.redis.ask(adding(key, theirs)).resp2Tokens(),
                    client.node.ask(adding(key, ours)).resp2Tokens());
        } else {
            assertEquals(new TreeSet<>(theirs), new TreeSet<>(ours));
        }
    }

    private static Command adding(byte[] key, List<String> popped) {
        List<Object> arguments = new ArrayList<>(List.of(key));
        popped.stream()
                .filter(part -> part.startsWith("$"))
                .forEach(part -> arguments.add(part.substring(1).getBytes(ISO_8859_1)));
        return arguments.size() > 1 ? Command.of("SADD", arguments.toArray()) : Command.of("SCARD", key);
    }

    /** Returns the most recent commands that share an argument with the given command, including that command. */
    private static String history(List<Command> sent, Command last) {
        Set<String> words = ReplyComparison.words(last);
        List<String> some = sent.stream()
                .filter(command -> command == last || !Collections.disjoint(words, ReplyComparison.words(command)))
                .map(RandomCommandGenerator::spelled)
                .map(text -> text.substring(0, Math.min(200, text.length())))
                .toList();
        return String.join("\n", some.subList(Math.max(0, some.size() - 12), some.size()));
    }

    @Test
    void commandInfoMatchesThatOfRedis() throws Exception {
        Options options = Options.builder()
                .directory(folder.resolve("node"))
                .address("127.0.0.1:0")
                .backend("memory")
                .build();
        int same = 0;
        List<String> different = new ArrayList<>();
        try (Node node = Node.open(options, CloneMachine::new);
                Client client = node.client()) {
            for (Result name : elements(answer(client, Command.of("COMMAND", "LIST")))) {
                Command info = Command.of("COMMAND", "INFO", name.asString());
                Result theirs = elements(redis.ask(info).result()).get(0);
                // Known differences: Redis does not give the positions of SORT's other keys; MOVE needs memory in the
                // clone, and a subscription does not count for maxmemory; WAIT and SINTERSTORE have other flags;
                // CLUSTER GETKEYSINSLOT is for administrators.
                boolean changed =
                        name.asString().matches("sort.*|move|[ps]?subscribe|wait|sinterstore|cluster.getkeysinslot");
                if (!(theirs instanceof Result.Nil) && !changed) {
                    Result ours = elements(answer(client, info)).get(0);
                    if (description(theirs).equals(description(ours))) {
                        same++;
                    } else {
                        different.add(description(ours) + ", in Redis " + description(theirs));
                    }
                }
            }
        }
        assertEquals("", String.join("\n", different));
        assertTrue(same > 40, same + " commands of Redis");
    }

    private static Result answer(Client client, Command command) throws Exception {
        return client.send(command).toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private static List<Result> elements(Result result) {
        return ((Result.Array) result.orThrow()).elements();
    }

    /**
     * Returns the comparable fields of a {@code COMMAND INFO} entry, with sets sorted. Tips, notes and subcommands are
     * left out; subcommands are compared separately.
     */
    private static List<String> description(Result info) {
        List<Result> fields = elements(info);
        List<String> description = new ArrayList<>(List.of("" + fields.get(0), "" + fields.get(1)));
        description.add(words(fields.get(2)));
        description.add("" + fields.subList(3, 6));
        description.add(words(fields.get(6)));
        for (Result keys : elements(fields.get(8))) {
            List<Result> pairs = elements(keys);
            int flags = pairs.indexOf(new Result.Bulk("flags".getBytes(UTF_8)));
            description.add(words(pairs.get(flags + 1)) + pairs.subList(flags + 2, pairs.size()));
        }
        return description;
    }

    private static String words(Result set) {
        return elements(set).stream().map(Result::asString).sorted().toList().toString();
    }
}
