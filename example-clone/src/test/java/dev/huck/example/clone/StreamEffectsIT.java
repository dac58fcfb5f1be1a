package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.command.stream.StreamPieceCommand;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the commands that followers get for the writes of streams. */
@Tag("ci")
class StreamEffectsIT {
    private static final long SEED = Long.getLong("huck.agreement.seed", 42);
    private static final int COMMANDS = Integer.getInteger("huck.agreement.commands", 3_000);
    private static final String REDIS_7_0 = "7.0";
    private static final String REDIS_8_COMMANDS = "xnack|xcfgset|xidmprecord";

    /** The fields of {@code XINFO STREAM} that no command carries to a follower, or that only some servers have. */
    private static final String LOCAL_FIELDS = "radix-tree-.*|(seen|active)-time|iids-duplicates";

    /** The fields that older servers lack, and the lag, which they compute otherwise from the same data. */
    private static final String FIELDS_OF_REDIS_8 = "|lag|idmp-.*|[ip]ids-.*|nacked-count";

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);
    private final List<Command> effects = new ArrayList<>();

    @BeforeEach
    void recordEffects() {
        node.version(CommandVersionGate.REDIS_8_VERSION);
        machine.database().effects().begin(new ReplicationEffects.Sink() {
            @Override
            public Runnable savepoint() {
                return () -> {};
            }

            @Override
            public void add(int database, Command command) {
                effects.add(command);
            }

            @Override
            public void add(int database, String name, List<List<ByteBuffer>> arguments) {
                effects.add(Command.of(
                        name, arguments.stream().map(CommandEffectsTest::joined).toArray()));
            }

            @Override
            public void skip(int database, Command withEmptyValue, long valueBytes) {
                throw new AssertionError("a gap in the replication stream");
            }
        });
    }

    private String effectsOf(String line) {
        effects.clear();
        node.line(line).orThrow();
        return effects.stream()
                .map(each -> Stream.concat(
                                Stream.of(each.name()),
                                IntStream.range(0, each.count()).mapToObj(each::string))
                        .collect(Collectors.joining(" ")))
                .collect(Collectors.joining(", "))
                .toLowerCase(Locale.ROOT);
    }

    private void deliver(int entries) {
        node.line("XGROUP CREATE s g 0 MKSTREAM");
        IntStream.rangeClosed(1, entries).forEach(id -> node.send("XADD", "s", id, "f", "v"));
        node.line("XREADGROUP GROUP g c STREAMS s >");
    }

    @Test
    void referencePoliciesBecomeCommandsOfRedis70() {
        deliver(8);
        node.line("XACK s g 1 3");
        assertEquals("xadd s 9-0 f v", effectsOf("XADD s ACKED MAXLEN ~ 100 9 f v"));
        assertEquals(
                "xadd s minid 2-0 10-0 f v, xdel s 3-0, xsetid s 10-0 maxdeletedid 0-1",
                effectsOf("XADD s ACKED MAXLEN ~ 1 10 f v"));
        assertEquals("xtrim s maxlen 6, xack s g 2-0 4-0", effectsOf("XTRIM s MINID 5 DELREF"));
        assertEquals("xack s g 5-0 7-0, xdel s 5-0 7-0", effectsOf("XACKDEL s g IDS 3 5 7 9"));
        assertEquals("xack s g 6-0, xdel s 6-0", effectsOf("XDELEX s DELREF IDS 1 6"));
    }

    @Test
    void commandThatChangesNothingHasNoEffect() {
        deliver(2);
        for (String line : List.of(
                "XACK s g 7",
                "XACKDEL s g IDS 1 7",
                "XDELEX s ACKED IDS 1 1",
                "XDEL s 7",
                "XTRIM s MAXLEN 0 ACKED",
                "XGROUP CREATECONSUMER s g c",
                "XGROUP DELCONSUMER s g other",
                "XGROUP DESTROY s other",
                "XGROUP SETID s g $ ENTRIESREAD 2",
                "XREADGROUP GROUP g c STREAMS s >")) {
            assertEquals("", effectsOf(line), line);
        }
    }

    @Test
    void additionsOfRedis8AreSeparateCommandsWhereRedis70LacksThem() {
        deliver(2);
        long now = node.clock();
        assertEquals(
                "xclaim s g c 0 1-0 2-0 time " + now + " retrycount 2 force justid",
                effectsOf("XREADGROUP GROUP g c CLAIM 0 STREAMS s >"));
        assertEquals(
                "xadd s " + now + "-0 f v, xidmprecord s p i " + now + "-0, xtrim s maxlen 0",
                effectsOf("XADD s IDMP p i MAXLEN 0 * f v"));
        assertEquals("", effectsOf("XADD s IDMP p i * f v"));
        assertEquals("", effectsOf("XCFGSET s IDMP-MAXSIZE 100"));
        assertEquals("", effectsOf("XNACK s g FAIL IDS 1 3"));
    }

    @Test
    void longTrimIsDescribedInPieces() {
        deliver(5_000);
        node.line("XACK s g "
                + IntStream.rangeClosed(2, 5_000).mapToObj(id -> "" + id).collect(Collectors.joining(" ")));
        effectsOf("XTRIM s MAXLEN 0 ACKED");
        assertEquals(11, effects.size());
        assertTrue(effects.stream().allMatch(each -> each.count() <= 501));
    }

    @Test
    void redis70FollowsTheImportOfAStreamInPieces(@TempDir Path folder) throws Exception {
        deliver(5_000);
        node.line("XACK s g 7");
        node.line("XDEL s 7");
        List<byte[]> pieces = new ArrayList<>();
        byte[] whole = ((Result.Bulk) node.send("DUMP", "s")).bytes();
        DumpPayload.readStream(whole, Long.MAX_VALUE, piece -> pieces.add(DumpPayload.of(piece)));
        node.line("DEL s");
        node.line("IMPORT BEGIN run");
        effects.clear();
        for (int i = 0; i < pieces.size(); i++) {
            byte[] step = LogReplayer.encode(
                    i == 0
                            ? Command.of("RESTORE", "s", 0, pieces.get(i))
                            : Command.of(StreamPieceCommand.NAME, "s", pieces.get(i)));
            node.send("IMPORT", "STEP", "run", i + 1, "", 0, step.length, step).orThrow();
        }
        try (ReferenceRedisServer follower = new ReferenceRedisServer(RequiredPrograms.requireRedis70(), folder)) {
            for (Command effect : effects) {
                follower.ask(effect).result().orThrow();
            }
            Command info = Command.of("XINFO", "STREAM", "s", "FULL", "COUNT", 0);
            Pattern ignored = Pattern.compile(LOCAL_FIELDS + FIELDS_OF_REDIS_8);
            assertEquals(text(node.send(info), ignored), text(follower.ask(info).result(), ignored));
        }
    }

    static Stream<String> servers() {
        return Stream.concat(
                        Stream.of(REDIS_7_0, "redis-server"),
                        NewerServersIT.programs().stream()
                                .filter(program -> program.contains("valkey") && RequiredPrograms.exists(program)))
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("servers")
    void serverThatRunsTheEffectsOfRandomCommandsStaysEqual(String server, @TempDir Path folder) throws Exception {
        RequiredPrograms.requireRedis88();
        boolean isRedis8 = server.equals("redis-server");
        String program = server.equals(REDIS_7_0) ? RequiredPrograms.requireRedis70() : server;
        Pattern ignored = Pattern.compile(LOCAL_FIELDS + (isRedis8 ? "" : FIELDS_OF_REDIS_8));
        StreamCommandGenerator commands = new StreamCommandGenerator(new Random(SEED), false);
        node.send("config-set", ReplicatedSettings.STREAM_BLOCK, 4);
        try (ReferenceRedisServer follower = new ReferenceRedisServer(program, folder)) {
            for (int i = 0; i < COMMANDS; i++) {
                // No command gives a group more read entries than its stream has added.
                String line = commands.next().replaceAll("ENTRIESADDED \\d+", "ENTRIESADDED " + 100 * i);
                if (!isRedis8 && line.matches("(" + REDIS_8_COMMANDS + ") .*|.* IDMP.*")) {
                    continue;
                }
                effects.clear();
                node.line(line);
                for (Command effect : effects) {
                    Result reply = follower.ask(effect).result();
                    assertFalse(
                            reply.isError(),
                            () -> line + " became " + RandomCommandGenerator.spelled(effect) + ": " + reply);
                    assertFalse(effect.name().equals("restore"), line);
                }
                for (String key : List.of("stream0", "stream1", "once0", "once1")) {
                    if (!line.contains(key)) {
                        continue;
                    }
                    Command info = Command.of("XINFO", "STREAM", key, "FULL", "COUNT", 0);
                    assertEquals(
                            text(node.send(info), ignored),
                            text(follower.ask(info).result(), ignored),
                            "seed " + SEED + ", after " + line);
                    if (isRedis8
                            && i % 5 == 0
                            && node.send("TYPE", key).asString().equals("stream")) {
                        assertDumpsLoadBothWays(key, follower);
                    }
                }
            }
        }
    }

    private void assertDumpsLoadBothWays(String key, ReferenceRedisServer redis) throws Exception {
        byte[] ours = ((Result.Bulk) node.send("DUMP", key)).bytes();
        redis.ask(Command.of("RESTORE", "copy", 0, ours, "REPLACE")).result().orThrow();
        byte[] theirs = ((Result.Bulk) redis.ask(Command.of("DUMP", "copy")).result()).bytes();
        node.send("RESTORE", "copy", 0, theirs, "REPLACE").orThrow();
        Pattern ignored = Pattern.compile("radix-tree-.*|iids-(added|duplicates)");
        assertEquals(
                text(node.send("XINFO", "STREAM", key, "FULL", "COUNT", 0), ignored),
                text(node.send("XINFO", "STREAM", "copy", "FULL", "COUNT", 0), ignored));
    }

    /** A follower has 0-1 as its greatest deleted ID if trimming has left a gap in a stream without deletions. */
    private static String text(Result reply, Pattern ignored) {
        if (!(reply instanceof Result.Array array)) {
            return reply instanceof Result.Bulk ? reply.asString() : reply.toString();
        }
        List<String> words = new ArrayList<>();
        for (Result element : array.elements()) {
            String previous = words.isEmpty() ? "" : words.get(words.size() - 1);
            String word = text(element, ignored);
            if (ignored.matcher(previous).matches()) {
                words.remove(words.size() - 1);
            } else {
                words.add(previous.equals("max-deleted-entry-id") && word.equals("0-1") ? "0-0" : word);
            }
        }
        return words.toString();
    }
}
