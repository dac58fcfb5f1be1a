package dev.huck.example.clone;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.command.KeySpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same writes on values of several megabytes to two nodes with small heaps, of which one is followed by a standby, and
 * without shards also by Redis. {@code huck.agreement.seed} chooses the order of the writes, and when the followers are compared.
 */
class FollowedLargeValuesIT {
    private static final long SEED = Long.getLong("huck.agreement.seed", 42);
    private static final int HEAP_MEGABYTES = 384;
    private static final int REPETITIONS = 100;
    private static final int VALUE_BYTES = 2 << 20;
    private static final String TAG = "{k}";
    private static final String ORIGINAL = TAG + "original:";
    private static final String LOOP =
            "local last for i = 1, " + REPETITIONS + " do last = redis.pcall(unpack(ARGV)) end return last";

    /** Their replies depend on time or chance. */
    private static final String UNPREDICTABLE = "SPOP.*|XADD.*|.* CLAIM .*";

    /** Creates the keys of {@link SampleWrite}. Each collection has 2,000 members of a kilobyte, beside those that the writes name. */
    private static final String FILL = """
            local function call(name, key, ...) redis.call(name, KEYS[1] .. key, ...) end
            for _, key in ipairs({'string', 'string2', 'volatile'}) do call('SET', key, ARGV[1]) end
            call('PEXPIREAT', 'volatile', '4000000000000')
            call('SET', 'string3', 'abc')
            call('SET', 'number', 10)
            for i = 1, 2000 do
              local member = string.format('m%05d', i) .. (i > 2 and string.rep(redis.sha1hex(i), 25) or '')
              call('RPUSH', 'list', member)
              call('RPUSH', 'numbers', i * 7919 % 10007 .. '.' .. string.rep('0', 1000))
              call('HSET', 'hash', member, i)
              call('HSET', 'fields', member, i)
              call('SADD', 'set', member)
              call('SADD', 'set2', member)
              call('ZADD', 'zset', i, member)
              call('ZADD', 'zset2', -i, member)
              call('ZADD', 'fractions', i / 7, member)
              call('ZADD', 'words', 0, member)
              call('GEOADD', 'places', 13 + i / 10000, 38 + i / 20000, member)
              call('PFADD', 'hll', i)
              call('PFADD', 'hll2', -i)
              call('XADD', 'stream', i, 'field', member)
            end
            call('HSET', 'fields', 'long', ARGV[1])
            call('HPEXPIREAT', 'fields', '4000000000000', 'FIELDS', 2, 'long', 'm00001')
            redis.call('XGROUP', 'CREATE', KEYS[1] .. 'stream', 'group', 0)
            redis.call('XREADGROUP', 'GROUP', 'group', 'reader', 'COUNT', 1000, 'STREAMS', KEYS[1] .. 'stream', '>')
            """;

    private enum Form {
        ALONE,
        TRANSACTION,
        SCRIPT
    }

    private final CommandTable table = new CloneMachine().commands();
    private final Random random = new Random(SEED);
    private final String value = "8 bytes.".repeat(VALUE_BYTES / 8);
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<Integer> followers = new ArrayList<>();

    @TempDir
    Path folder;

    private NodeProcess followed;
    private NodeProcess plain;
    private NodeProcess standby;
    private BackgroundProgram follow;

    @AfterEach
    void close() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    @Test
    @Tag("long")
    void writesWithTheLargestEffectsDoNotDependOnFollowers() throws Exception {
        run(
                0,
                SampleWrite.all().stream()
                        .filter(write -> write.line()
                                .matches("SET new \\$value|ZUNIONSTORE new 1 zset|XADD stream ACKED MAXLEN ~.*"))
                        .toList());
    }

    @Test
    @Tag("long")
    void standbyWithAFullHeapRecoversOnceTheSourceHasDeletedData() throws Exception {
        followed = node("followed", 0, 2 * HEAP_MEGABYTES);
        standby = node("standby", 0, HEAP_MEGABYTES / 3);
        startFollow();
        for (int i = 0; i < 1_500; i++) {
            assertEquals("OK", followed.ask("SET", TAG + i, value.substring(0, 100_000)));
        }
        follow.awaitText("OOM");
        deleteCopies(followed);
        awaitEqualFollowers("the deletion");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 12})
    @Tag("long")
    @Timeout(1_500)
    void noWriteDependsOnFollowers(int shards) throws Exception {
        run(shards, SampleWrite.all());
    }

    private void run(int shards, List<SampleWrite> all) throws Exception {
        start(shards);
        List<SampleWrite> writes = new ArrayList<>(all);
        for (Form form : Form.values()) {
            Collections.shuffle(writes, random);
            for (SampleWrite write : writes) {
                String what = "seed " + SEED + ", " + form + ": " + write.line();
                fill(plain);
                if (fill(followed)) {
                    awaitEqualFollowers("the keys for " + what);
                }
                long copies = countNewCopies();
                Object[] words = words(write, form);
                boolean comparesValues = !write.line().matches(UNPREDICTABLE);
                Result expected = send(plain, write, words, form);
                Result actual = send(followed, write, words, form);
                List<Result> errors = Stream.of(expected, actual)
                        .filter(Result.Error.class::isInstance)
                        .toList();
                assertEquals(
                        summary(expected, comparesValues),
                        summary(actual, comparesValues),
                        what + " " + errors + "\n" + followed.stderr());
                if ((form == Form.ALONE || random.nextInt(10) == 0) && !hasMuchData()) {
                    awaitEqualFollowers(what);
                }
                assertTrue(form != Form.ALONE || copies == countNewCopies(), what + " has dropped the standby");
            }
        }
        deleteCopies(followed);
        awaitEqualFollowers("the end");
        for (NodeProcess node : List.of(plain, followed, standby)) {
            assertTrue(node.isAlive() && !node.stderr().contains("OutOfMemoryError"), node.stderr());
        }
        followed.kill();
        followed.start();
        // The replay repeats the slow transactions and scripts since the last snapshot.
        await().atMost(Duration.ofMinutes(5))
                .ignoreExceptions()
                .until(() -> !followed.isAlive() || "OK".equals(followed.ask("SET", TAG + "restarted", 1)));
        assertTrue(followed.isAlive(), followed.stderr());
        awaitEqualFollowers("the restart");
    }

    /** A script may fill the heap further than an import does. */
    private boolean hasMuchData() throws IOException {
        return Long.parseLong(followed.info("memory").get("used_memory_dataset")) > HEAP_MEGABYTES * (1L << 20) / 3;
    }

    private long countNewCopies() throws IOException {
        return follow.output()
                .lines()
                .filter(line -> line.startsWith("taking a new copy"))
                .count();
    }

    private void start(int shards) throws Exception {
        RequiredPrograms.requireRedis88();
        plain = node("plain", shards, HEAP_MEGABYTES);
        followed = node("followed", shards, HEAP_MEGABYTES);
        standby = node("standby", shards, HEAP_MEGABYTES);
        startFollow();
        if (shards == 0) {
            ReferenceRedisServer redis = new ReferenceRedisServer(
                    folder, "--propagation-error-behavior", "panic", "--replicaof", "127.0.0.1", "" + followed.port());
            opened.add(redis);
            followers.add(redis.port());
        }
    }

    private void startFollow() throws Exception {
        follow = new BackgroundProgram(folder, Map.of("HUCK_JVM", "-Xmx256m -XX:+UseSerialGC"), new Object[] {
            BackgroundProgram.CLONE, "follow", followed.address(), "--to", standby.address()
        });
        opened.add(follow);
        followers.add(standby.port());
        follow.awaitText("up to date");
    }

    private NodeProcess node(String name, int shards, int megabytes) throws Exception {
        ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(Files.createDirectory(folder.resolve(name)), "--durability", "low");
        opened.add(cluster);
        cluster.jvm("-Xmx" + megabytes + "m");
        NodeProcess node = shards == 0 ? cluster.add() : cluster.add("--shards", "" + shards);
        Await.until(
                name + " is ready",
                () -> "OK".equals(node.ask("RAFT", "READY", "GROUPS")) && node.ask("DBSIZE") instanceof Long);
        return node;
    }

    /**
     * A transaction must fit into a command. A script's appends would build a string of a sixth of the heap. Before JDK 21, G1 moves no
     * large array, so the space for that string depends on chance, with or without followers.
     */
    private static boolean needsShortValue(SampleWrite write, Form form) {
        return form == Form.TRANSACTION
                || (form == Form.SCRIPT
                        && write.line().startsWith("APPEND ")
                        && Runtime.version().feature() < 21);
    }

    private Object[] words(SampleWrite write, Form form) throws Exception {
        Object[] words = write.words().toArray(Object[]::new);
        Command command = Command.of(write.words().get(0), Arrays.copyOfRange(words, 1, words.length));
        CommandSpec spec = Objects.requireNonNull(table.spec(command));
        for (KeySpec keys : spec.keySpecs()) {
            Arrays.stream(command.keyPlaces(keys)).forEach(place -> words[place + 1] = TAG + command.string(place));
        }
        for (int i = 0; i < words.length; i++) {
            String word = words[i].toString();
            if (word.equals("$value")) {
                words[i] = needsShortValue(write, form) ? value.substring(0, VALUE_BYTES / 20) : value;
            } else if (word.equals("$library")) {
                words[i] = RedisTestData.LIBRARY;
            } else if (word.equals("$functions")) {
                words[i] = ((Result.Bulk) plain.result("FUNCTION", "DUMP")).bytes();
            } else if (word.matches("\\$.+")) {
                String key = form == Form.TRANSACTION ? "hll" : word.substring(1);
                words[i] = ((Result.Bulk) plain.result("DUMP", ORIGINAL + key)).bytes();
            } else {
                words[i] = word.replace("'new'", "'" + TAG + "new'");
            }
        }
        return words;
    }

    /** Creates the original keys, and returns false if the node has them. */
    private boolean fill(NodeProcess node) throws Exception {
        if (Long.valueOf(1).equals(node.ask("EXISTS", ORIGINAL + "stream"))) {
            return false;
        }
        // With shards, a script gets OOM until the nodes have enlarged its shard's part of the heap.
        Await.until("the original keys", () -> {
            node.ask("FLUSHALL");
            Object reply = node.ask("EVAL", FILL, 1, ORIGINAL, value);
            assertTrue(reply == null || reply.toString().contains("try again"), String.valueOf(reply));
            return reply == null;
        });
        return true;
    }

    private static void deleteCopies(NodeProcess node) throws IOException {
        for (Object key : (List<?>) node.ask("KEYS", TAG + "*")) {
            if (!key.toString().startsWith(ORIGINAL)) {
                node.ask("DEL", key);
            }
        }
    }

    /** Gives a write fresh copies of its keys, and returns its reply. */
    private Result send(NodeProcess node, SampleWrite write, Object[] words, Form form) throws Exception {
        deleteCopies(node);
        try (RespTestClient client = new RespTestClient("127.0.0.1", node.port(), 120_000)) {
            for (String word : write.words()) {
                Await.until("a copy", () -> client.call("COPY", ORIGINAL + word, TAG + word) instanceof Long);
            }
            return switch (form) {
                case ALONE -> client.result(words);
                case TRANSACTION -> {
                    client.call("MULTI");
                    client.pipeline(Collections.nCopies(REPETITIONS, words));
                    yield client.result("EXEC");
                }
                case SCRIPT ->
                    client.result(Stream.concat(Stream.of("EVAL", LOOP, 1, TAG), Stream.of(words))
                            .toArray());
            };
        }
    }

    /**
     * Replaces each string by its hash, and each error by its code. A reply that exceeds the memory budget loses its last elements,
     * or all of them if the heap has no space for its buffer at that moment. Both cases become {@code NOREPLY}.
     */
    private static Object summary(Result reply, boolean comparesValues) {
        if (reply instanceof Result.Array array) {
            List<Object> elements = array.elements().stream()
                    .map(each -> summary(each, comparesValues))
                    .toList();
            return elements.contains("NOREPLY") ? "NOREPLY" : elements;
        } else if (reply instanceof Result.Error error) {
            return error.message().split(" ", 2)[0];
        } else if (!comparesValues) {
            return "any";
        }
        return reply instanceof Result.Bulk bulk ? "#" + Arrays.hashCode(bulk.bytes()) : reply;
    }

    private void awaitEqualFollowers(String what) throws Exception {
        Map<String, Object> expected = Await.value("the source's keys", () -> {
            Map<String, Object> keys = contents(followed.port());
            return keys.containsKey("error") ? null : keys;
        });
        // The node answers OOM until it has measured its heap again after a deletion.
        Await.until("a write at the source", () -> "OK".equals(followed.askWithRetry("SET", ORIGINAL + "after", what)));
        for (int port : followers) {
            try {
                Await.until("the last write", () -> {
                    try (RespTestClient client = new RespTestClient(port)) {
                        return what.equals(client.call("GET", ORIGINAL + "after"));
                    }
                });
            } catch (AssertionError e) {
                throw new AssertionError(what + "\n" + follow.output() + followed.stderr() + standby.stderr(), e);
            }
            assertEquals(expected, contents(port), what + " at the follower with port " + port);
        }
    }

    /** Returns a hash of each key but the originals, with its expiry time. */
    private static Map<String, Object> contents(int port) throws IOException {
        Map<String, Object> keys = new TreeMap<>();
        try (RespTestClient client = new RespTestClient(port)) {
            if (!(client.call("KEYS", "*") instanceof List<?> names)) {
                return Map.of("error", 1);
            }
            for (Object key : names) {
                if (!key.toString().startsWith(ORIGINAL)) {
                    keys.put(key.toString(), List.of(client.call("PEXPIRETIME", key), hashOfValue(client, key)));
                }
            }
        }
        return keys;
    }

    private static Object hashOfValue(RespTestClient client, Object key) throws IOException {
        return switch (String.valueOf(client.call("TYPE", key))) {
            case "string" ->
                "HYLL".equals(client.call("GETRANGE", key, 0, 3))
                        ? client.call("PFCOUNT", key)
                        : summary(client.result("GET", key), true);
            case "list" -> summary(client.result("LRANGE", key, 0, -1), true).hashCode();
            case "zset" ->
                summary(client.result("ZRANGE", key, 0, -1, "WITHSCORES"), true).hashCode();
            case "stream" ->
                summary(client.result("XRANGE", key, "-", "+"), true).hashCode();
            case "set" -> unorderedHash(client.call("SMEMBERS", key));
            default -> unorderedHash(client.call("HGETALL", key));
        };
    }

    private static long unorderedHash(Object elements) {
        return ((List<?>) elements).stream().mapToLong(Object::hashCode).sum();
    }
}
