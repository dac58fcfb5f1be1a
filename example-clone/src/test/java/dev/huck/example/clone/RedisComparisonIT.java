package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.ReplicatedSettings;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

    /** The commands whose replies are normalized before they are compared. */
    private static final Set<String> LOOSELY_COMPARED = Set.of(
            "expiretime",
            "hexpiretime",
            "hgetall",
            "hkeys",
            "hpexpiretime",
            "hpttl",
            "hrandfield",
            "hscan",
            "httl",
            "hvals",
            "keys",
            "pexpiretime",
            "pttl",
            "randomkey",
            "scan",
            "sdiff",
            "sinter",
            "smembers",
            "spop",
            "srandmember",
            "sscan",
            "sunion",
            "ttl",
            "xinfo",
            "xpending",
            "zrandmember",
            "zscan");

    private static final String FIELDS_OF_REDIS_8 = "\\$(idmp-.*|[ip]ids-.*|nacked-count)";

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
            if (client.inTransaction && (LOOSELY_COMPARED.contains(command.name()) || isByLex(command))) {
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
            double score =
                    switch (i % 4) {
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

    private static boolean isKnownToDiffer(Command command) {
        int cursor = command.name().equals("scan") ? 0 : 1;
        if (command.name().endsWith("scan") && command.count() > cursor) {
            // The clone accepts the cursors that Redis 7.0 accepts, which include the empty and negative ones.
            return command.string(cursor).matches("|[- ].*");
        }
        if (command.name().matches("hp?expire")) {
            // Two equal TTLs that are set within one millisecond give the same deadline, and otherwise a later one.
            return !Collections.disjoint(words(command), List.of("GT", "LT"));
        }
        // With LIMIT, Redis does not keep the order of elements whose sort keys are equal.
        return command.name().startsWith("sort") && words(command).containsAll(List.of("BY", "ALPHA", "LIMIT"));
    }

    private static boolean isByLex(Command command) {
        return command.name().contains("lex") || words(command).contains("BYLEX");
    }

    /**
     * A lexicographic range is undefined if the scores differ. The clone then matches Redis only for small sorted sets
     * and without {@code LIMIT}.
     */
    private boolean isUncertain(ClientPair client, Command command) throws IOException {
        for (String word : words(command)) {
            List<String> encoding =
                    client.redis.ask(Command.of("OBJECT", "ENCODING", word)).resp2Tokens();
            boolean isDefined = !encoding.contains("$skiplist")
                    && !(encoding.contains("$listpack") && words(command).contains("LIMIT"));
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
        Set<String> words = words(last);
        List<String> some = sent.stream()
                .filter(command -> command == last || !Collections.disjoint(words, words(command)))
                .map(RandomCommandGenerator::spelled)
                .map(text -> text.substring(0, Math.min(200, text.length())))
                .toList();
        return String.join("\n", some.subList(Math.max(0, some.size() - 12), some.size()));
    }

    private static Set<String> words(Command command) {
        return IntStream.range(0, command.count()).mapToObj(command::string).collect(Collectors.toSet());
    }

    /** Normalizes the parts of a reply that may differ: the order of keys, random choices, and stream timestamps. */
    private static List<String> comparable(Command command, List<String> original) {
        // Redis keeps negative zero in calculations, but loses the sign in small sorted sets.
        List<String> reply = original.stream()
                .map(part -> part.equals("$-0") || part.equals(",-0") ? part.charAt(0) + "0" : part)
                .toList();
        return switch (command.name()) {
            case "keys" -> reply.stream().sorted().toList();
            case "scan" ->
                command.count() > 0 && command.is(0, "0")
                        ? reply.stream().sorted().toList()
                        : reply.subList(0, 1);
            case "hkeys", "hvals", "smembers", "sinter", "sunion", "sdiff" ->
                reply.stream().sorted().toList();
            case "hgetall" -> pairs(reply, 1);
            case "hscan", "sscan", "zscan" ->
                command.count() > 1 && !command.is(1, "0")
                        ? reply.subList(0, 1)
                        : command.name().equals("sscan") || words(command).contains("NOVALUES")
                                ? reply.stream().sorted().toList()
                                : pairs(command.name().equals("zscan") ? withParsedScores(reply) : reply, 3);
            case "spop", "srandmember", "hrandfield", "zrandmember" ->
                reply.get(0).startsWith("$") ? List.of("a member") : reply.subList(0, 1);
            case "randomkey" -> reply.get(0).equals("null") ? reply : List.of("a key");
            case "xinfo", "xpending" -> withoutTimes(withoutFieldsOfRedis8(reply));
            default -> reply;
        };
    }

    /** Removes the fields that describe {@code XADD IDMP} and {@code XNACK}, and the lengths that include them. */
    private static List<String> withoutFieldsOfRedis8(List<String> reply) {
        List<String> rest = new ArrayList<>();
        for (int i = 0; i < reply.size(); i++) {
            String next = i + 1 < reply.size() ? reply.get(i + 1) : "";
            String previous = i > 0 ? reply.get(i - 1) : "";
            if (!next.matches("\\$(length|name)")
                    && !reply.get(i).matches(FIELDS_OF_REDIS_8)
                    && !previous.matches(FIELDS_OF_REDIS_8)) {
                rest.add(reply.get(i));
            }
        }
        return rest;
    }

    /** Masks delivery times, consumer seen times and the size of the radix tree, which only Redis has. */
    private static List<String> withoutTimes(List<String> reply) {
        List<String> rest = new ArrayList<>(reply);
        for (int i = 1; i < reply.size(); i++) {
            boolean isBeforeDeliveries =
                    i + 1 < reply.size() && reply.get(i + 1).startsWith(":");
            // An active time of -1 means never, and is compared.
            if (reply.get(i).matches(":\\d+")
                    && (isBeforeDeliveries || reply.get(i - 1).matches("\\$(idle|inactive|.*-time|radix-tree-.*)"))) {
                rest.set(i, "a number");
            }
        }
        return rest;
    }

    /** In Redis, the digits of a score in a {@code ZSCAN} reply depend on how large the sorted set has ever been. */
    private static List<String> withParsedScores(List<String> reply) {
        List<String> parsed = new ArrayList<>(reply);
        for (int i = 4; i < reply.size(); i += 2) {
            parsed.set(i, "" + Double.parseDouble(reply.get(i).substring(1).replace("inf", "Infinity")));
        }
        return parsed;
    }

    /** Sorts the field-value pairs of a reply. */
    private static List<String> pairs(List<String> reply, int from) {
        List<String> sorted = new ArrayList<>();
        for (int i = from; i + 1 < reply.size(); i += 2) {
            sorted.add(reply.get(i) + " " + reply.get(i + 1));
        }
        Collections.sort(sorted);
        sorted.addAll(reply.subList(0, Math.min(from, reply.size())));
        return sorted;
    }

    /**
     * Whether two TTL replies are close enough. The servers get a command one after the other, and on a busy host
     * seconds may pass in between.
     */
    private static boolean isNearlySameTime(Command command, List<String> theirs, List<String> ours) {
        long tolerance = command.name().matches("h?p.*") ? 5_000 : 5;
        return command.name().matches("h?p?(ttl|expiretime)")
                && theirs.size() == ours.size()
                && IntStream.range(0, ours.size()).allMatch(i -> isNear(theirs.get(i), ours.get(i), tolerance));
    }

    private static boolean isNear(String theirs, String ours, long tolerance) {
        if (!theirs.matches(":\\d+") || !ours.matches(":\\d+")) {
            return theirs.equals(ours);
        }
        return Math.abs(Long.parseLong(theirs.substring(1)) - Long.parseLong(ours.substring(1))) <= tolerance;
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
                // clone, and a subscription does not count for maxmemory; WAIT and SINTERSTORE have other flags.
                boolean changed = name.asString().matches("sort.*|move|[ps]?subscribe|wait|sinterstore");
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
