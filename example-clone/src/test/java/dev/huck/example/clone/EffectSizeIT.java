package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the writes of {@code effect-sizes.txt} on small and on large values, in the clone and in Redis 8.8, and compares the bytes that each
 * adds to the replication stream. {@code -Dhuck.effects.print=true} prints all sizes.
 */
@Tag("long")
class EffectSizeIT {
    /** Creates the values in database 1, with ARGV[1] elements each. ARGV[2] is a string. */
    private static final String FILL = """
            redis.call('SELECT', 1)
            redis.call('FLUSHDB')
            redis.call('MSET', 'string', ARGV[2], 'string2', ARGV[2], 'string3', 'abc', 'number', 10)
            redis.call('SET', 'volatile', ARGV[2], 'EX', 100000)
            for i = 1, tonumber(ARGV[1]) do
              local member = string.format('m%05d', i)
              redis.call('RPUSH', 'list', member)
              redis.call('RPUSH', 'numbers', i * 7919 % 10007)
              redis.call('HSET', 'hash', member, i)
              redis.call('HSET', 'fields', member, i)
              redis.call('SADD', 'set', member)
              redis.call('SADD', 'set2', member)
              redis.call('ZADD', 'zset', i, member)
              redis.call('ZADD', 'zset2', -i, member)
              redis.call('ZADD', 'fractions', i / 7, member)
              redis.call('ZADD', 'words', 0, member)
              redis.call('GEOADD', 'places', 13 + i / 10000, 38 + i / 20000, member)
              redis.call('PFADD', 'hll', i)
              redis.call('PFADD', 'hll2', -i)
              redis.call('XADD', 'stream', i, 'field', member)
            end
            redis.call('HSET', 'fields', 'long', ARGV[2])
            redis.call('HEXPIRE', 'fields', 100000, 'FIELDS', 2, 'long', 'm00001')
            redis.call('XGROUP', 'CREATE', 'stream', 'group', 0)
            redis.call('XREADGROUP', 'GROUP', 'group', 'reader', 'COUNT', ARGV[1] / 2, 'STREAMS', 'stream', '>')
            redis.call('XACK', 'stream', 'group', 1)
            """;

    private final CommandTable table = new CloneMachine().commands();

    @Test
    void effectIsAtMostTwiceAsLongAsInRedisUnlessTheTableSaysWhy(@TempDir Path folder) throws Exception {
        RequiredPrograms.requireRedis88();
        List<String> unexpected = new ArrayList<>();
        try (TestCluster cluster = TestCluster.of(1, CloneMachine::new)
                        .options(options -> options.durability(Durability.LOW))
                        .start();
                ReferenceRedisServer redis = new ReferenceRedisServer(folder, "--repl-backlog-size", "16mb");
                FollowedServer theirs = new FollowedServer(redis.port());
                FollowedServer ours = new FollowedServer(
                        HostPort.parse(cluster.node(0).address()).orElseThrow().port())) {
            List<SampleWrite> writes = SampleWrite.all();
            String[] sizes = new String[writes.size()];
            boolean[] isLong = new boolean[writes.size()];
            Arrays.fill(sizes, "");
            for (int elements : new int[] {4, 2_000}) {
                String value = "8 bytes.".repeat(elements == 4 ? 1 : 20_000);
                theirs.run("EVAL", FILL, 0, elements, value);
                ours.run("EVAL", FILL, 0, elements, value);
                for (int i = 0; i < writes.size(); i++) {
                    Object[] words = arguments(writes.get(i), value, theirs);
                    long inClone = ours.measure(writes.get(i), words);
                    long inRedis = theirs.measure(writes.get(i), inTermsOfRedis(words));
                    assertTrue(inRedis > 0, writes.get(i).line() + " has no effect in Redis");
                    isLong[i] |= inClone > 2 * inRedis;
                    sizes[i] += "; " + inClone + " bytes, in Redis " + inRedis;
                }
            }
            for (int i = 0; i < writes.size(); i++) {
                if (isLong[i] == writes.get(i).reason().isEmpty()) {
                    unexpected.add((isLong[i] ? "needs a reason: " : "needs no reason: ")
                            + writes.get(i).line()
                            + sizes[i]);
                }
                if (Boolean.getBoolean("huck.effects.print")) {
                    System.out.println(writes.get(i).line() + sizes[i]);
                }
            }
        }
        assertEquals("", String.join("\n", unexpected));
    }

    @Test
    void tableHasEveryWriteCommand() throws IOException {
        List<String> listed = SampleWrite.all().stream()
                .map(SampleWrite::words)
                .map(words -> Command.of(words.get(0), words.stream().skip(1).toArray()))
                .map(command -> Objects.requireNonNull(table.spec(command)).name())
                .toList();
        assertEquals(
                List.of(),
                table.specs().stream()
                        .filter(spec -> spec.flags().contains("write")
                                && Collections.disjoint(spec.flags(), Set.of("admin", "internal")))
                        .map(CommandSpec::name)
                        .filter(name -> !listed.contains(name))
                        .toList());
    }

    private static Object[] arguments(SampleWrite write, String value, FollowedServer redis) throws IOException {
        List<Object> words = new ArrayList<>();
        for (String word : write.words()) {
            words.add(
                    switch (word) {
                        case "$value" -> value;
                        case "$library" -> "#!lua name=library\nredis.register_function('f', function() end)";
                        case "$functions" -> ((Result.Bulk) redis.run("FUNCTION", "DUMP")).bytes();
                        default -> word.matches("\\$.+") ? redis.dump(word.substring(1)) : word;
                    });
        }
        return words.toArray();
    }

    /** {@code DELIFEQ} exists only in Valkey. */
    private static Object[] inTermsOfRedis(Object[] words) {
        return words[0].equals("DELIFEQ") ? new Object[] {"DELEX", words[1], "IFEQ", words[2]} : words;
    }

    /** A connection that writes to a server, and one that reads its replication stream. */
    private static final class FollowedServer implements AutoCloseable {
        private final RespTestClient client;
        private final RespTestClient follower;

        FollowedServer(int port) throws IOException {
            client = new RespTestClient(port);
            follower = new RespTestClient(port);
            run("SET", "end", 0);
            try (RespTestClient first = new RespTestClient(port)) {
                String[] start = String.valueOf(first.call("PSYNC", "?", -1)).split(" ", -1);
                String reply = String.valueOf(follower.call("PSYNC", start[1], Long.parseLong(start[2]) + 1));
                assertTrue(reply.startsWith("CONTINUE"), reply);
            }
        }

        Result run(Object... words) throws IOException {
            Result reply = client.result(words);
            assertFalse(reply.isError(), () -> words[0] + " " + words[words.length > 1 ? 1 : 0] + ": " + reply);
            return reply;
        }

        byte[] dump(String key) throws IOException {
            run("SELECT", 1);
            byte[] payload = ((Result.Bulk) run("DUMP", key)).bytes();
            run("SELECT", 0);
            return payload;
        }

        /** Gives a write fresh copies of the keys that it names, and returns the length of its effects. */
        long measure(SampleWrite write, Object[] words) throws IOException {
            run("FLUSHDB");
            List<Object[]> copies = new ArrayList<>();
            write.words().forEach(word -> copies.add(new Object[] {"COPY", word, word, "DB", 0}));
            run("SELECT", 1);
            client.pipeline(copies);
            run("SELECT", 0);
            readEffects();
            run(words);
            return readEffects();
        }

        /** Leaves out {@code SELECT}, which Redis sends only when another client has used another database. */
        private long readEffects() throws IOException {
            run("SET", "end", "of the effects");
            long bytes = 0;
            while (true) {
                List<Result> words = ((Result.Array) follower.receiveResult()).elements();
                if (words.size() == 3 && words.get(2).asString().equals("of the effects")) {
                    return bytes;
                } else if (!words.get(0).asString().toLowerCase(Locale.ROOT).matches("ping|select")) {
                    bytes += headerLength(words.size())
                            + words.stream()
                                    .mapToInt(word -> ((Result.Bulk) word).bytes().length)
                                    .mapToLong(length -> headerLength(length) + length + 2)
                                    .sum();
                }
            }
        }

        private static long headerLength(int number) {
            return ("$" + number + "\r\n").length();
        }

        @Override
        public void close() throws IOException {
            client.close();
            follower.close();
        }
    }
}
