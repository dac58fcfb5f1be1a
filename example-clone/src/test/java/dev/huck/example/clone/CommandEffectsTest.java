package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands a follower gets if it could not simply repeat a write. {@link FollowedClusterIT} lets real servers run them. */
class CommandEffectsTest {
    private static final int HEAP = 32 << 20;

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);
    private final List<Command> effects = new ArrayList<>();
    private final List<Long> gaps = new ArrayList<>();

    CommandEffectsTest() {
        node.version(CommandVersionGate.REDIS_8_VERSION);
    }

    private void run(String lines) {
        for (String line : lines.split("; ", -1)) {
            node.line(line).orThrow();
        }
    }

    static byte[] joined(List<ByteBuffer> pieces) {
        ByteBuffer all = ByteBuffer.allocate(
                pieces.stream().mapToInt(ByteBuffer::remaining).sum());
        pieces.forEach(piece -> all.put(piece.duplicate()));
        return all.array();
    }

    /** Returns the effects of a write, with a question mark for each time, payload and long word. */
    private String effectsOf(Runnable write) {
        effects.clear();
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
                gaps.add(valueBytes);
            }
        });
        write.run();
        machine.database().effects().end();
        return effects.stream()
                .map(effect -> effect.name().toUpperCase(Locale.ROOT)
                        + IntStream.range(0, effect.count())
                                .mapToObj(at -> effect.string(at).matches("[!-~]{1,12}") ? effect.string(at) : "?")
                                .collect(Collectors.joining(" ", " ", "")))
                .collect(Collectors.joining("; "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    ZADD a 0.1 m; ZADD b 0.2 m 1 n; ZADD c 0.3 m 1 n 1 o | ZUNIONSTORE d 3 c b a | ZUNIONSTORE d 3 c b a
                    ZADD a 1 m; ZADD b 2 m; ZADD c 3 m         | ZUNIONSTORE d 3 a b c       | ZUNIONSTORE d 3 a b c
                    ZADD a 0.1 m 1 n; ZADD b 2 m 1 n; ZADD c 3 m | ZINTERSTORE d 3 a b c WEIGHTS 4 5 6 \
                        | ZINTERSTORE d 2 c a WEIGHTS 6 4; ZINTERSTORE d 2 d b WEIGHTS 1 5
                    ZADD a 0.1 m; ZADD b 2 m; ZADD c 3 m       | ZUNIONSTORE c 3 a b c       | RESTORE c 0 ? REPLACE ABSTTL
                    ZADD a 1 m; ZADD b inf m         | ZINTERSTORE d 2 a b WEIGHTS 1 0       | RESTORE d 0 ? REPLACE ABSTTL
                    ZADD a 1 m                       | ZUNIONSTORE d 1 a WEIGHTS 0x2         | RESTORE d 0 ? REPLACE ABSTTL
                    ZADD a 1 m                       | ZADD 0xa CH 0x10 0xb 1 0xc            | ZADD 0xa CH 16 0xb 1 0xc
                    ZADD a 1 m                       | GEOADD g 0x1 -0X2 0x3                 | GEOADD g 1 -2 0x3
                    ZADD a 1 b 2 c 3 d               | ZRANGESTORE d a [c + BYLEX            | ZRANGESTORE d a 1 2
                    ZADD a 1 b 2 c 3 d               | ZREMRANGEBYLEX a - [c                 | ZREMRANGEBYRANK a 0 1
                    ZADD a 1 b; SET d old            | ZRANGESTORE d a 5 6                   | DEL d
                    RPUSH l a b; MSET wa x wb y      | SORT l BY w* ALPHA STORE d            | SORT l BY w* ALPHA STORE d
                    RPUSH l a b; MSET wa x wb x      | SORT l BY w* ALPHA STORE d            | RESTORE d 0 ? REPLACE ABSTTL
                    RPUSH l a b; MSET wa 2 wb 1      | SORT l BY nosort BY w* STORE d        | RESTORE d 0 ? REPLACE ABSTTL
                    RPUSH l 1 1e-310                 | SORT l STORE d                        | RESTORE d 0 ? REPLACE ABSTTL
                    RPUSH l 1 0x10                   | SORT l STORE d                        | RESTORE d 0 ? REPLACE ABSTTL
                    GEOADD g 1 1 a 1 2 b             | GEORADIUS g 1 1 900 km COUNT 1 STORE d | GEORADIUS g 1 1 900 km COUNT 1 STORE d
                    GEOADD g 1 1 a 1 1 b             | GEORADIUS g 1 2 900 km COUNT 1 STORE d | RESTORE d 0 ? REPLACE ABSTTL
                    GEOADD g 1 1 a                   | GEORADIUSBYMEMBER g a 0 km STORE d    | RESTORE d 0 ? REPLACE ABSTTL
                    GEOADD g 1 1 a                   | GEORADIUS g 1 1 9 km STOREDIST d      | RESTORE d 0 ? REPLACE ABSTTL
                    GEOADD g 1 1 a                   | GEORADIUS g 1 1 9 km COUNT 1 ANY STORE d | RESTORE d 0 ? REPLACE ABSTTL
                    HSET h f v                       | HEXPIRE h 9 FIELDS 1 f                | HPEXPIREAT h ? FIELDS 1 f
                    HSETEX h EX 9 FIELDS 1 f v       | HPERSIST h FIELDS 1 f                 | HPEXPIREAT h ? FIELDS 1 f; HPERSIST h FIELDS 1 f
                    HSETEX h EX 9 FIELDS 1 f 1       | HINCRBY h f 1                         | HSET h f 2; HPEXPIREAT h ? FIELDS 1 f
                    MSET a 1 b 2                     | BITOP DIFF1 d a b                     | BITOP OR d a b; BITOP XOR d d a
                    MSET a 1 b 3                     | BITOP DIFF1 a a b                     | SET a ?
                    SET a 1                          | INCREX a BYINT 5 UBOUND 3 SATURATE    | SET a 3
                    """)
    void writeIsRepeatedOnlyIfEveryFollowerGetsTheSameResult(String before, String write, String expected) {
        run(before);
        assertEquals(expected, effectsOf(() -> run(write)));
    }

    /** A tick removes only a batch of the expired fields, so the hash {@code h} keeps its own. */
    private void expireFieldsOfH(String setup) {
        for (int i = 0; i < 4 * Database.EXPIRY_BATCH_SIZE; i++) {
            node.send("HSETEX", "earlier", "PX", 10, "FIELDS", 1, i, "v").orThrow();
        }
        run("HSET earlier stays v; " + setup);
        node.advanceClock(5_000);
    }

    @Test
    void followerLosesAnExpiredFieldBeforeItSortsByThatField() {
        expireFieldsOfH("RPUSH l h; HSET h other v; HSETEX h PX 2000 FIELDS 1 f v");
        String sent = effectsOf(() -> run("SORT l BY nosort GET *->f STORE d"));
        assertTrue(sent.endsWith("HDEL h f; SORT l BY nosort GET *->f STORE d"), sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"HSET h new 1", "HINCRBY h new 1"})
    void followerLosesAHashOfExpiredFieldsBeforeItGetsTheNewField(String write) {
        expireFieldsOfH("HSETEX h PX 2000 FIELDS 1 f v");
        String sent = effectsOf(() -> run(write));
        assertTrue(sent.endsWith("DEL h; HSET h new 1"), sent);
    }

    @Test
    void restoredHashWithFieldTtlsIsSentAsCommandsThatValkeyHasToo() {
        run("HSET h a 1 b 2; HEXPIRE h 9 FIELDS 1 b");
        byte[] payload = ((Result.Bulk) node.line("DUMP h")).bytes();
        assertEquals(
                "DEL d; HSET d a 1 b 2; HPEXPIREAT d ? FIELDS 1 b; PEXPIREAT d ?",
                effectsOf(() -> node.send("RESTORE", "d", 5_000, payload).orThrow()));
    }

    @ParameterizedTest
    @CsvSource({"16377, 18", "16378, 1"})
    void packedListIsPassedOnUnlessServersPackAnElementDifferently(int length, int sentType) {
        int entry = length + 5;
        String listpack = "%08x 0100 f0 %08x '%s' %02x%02x ff"
                .formatted(
                        Integer.reverseBytes(entry + 9),
                        Integer.reverseBytes(length),
                        "x".repeat(length),
                        entry >> 7,
                        (entry & 127) | 128);
        byte[] payload = DumpPayloadSamples.of("12 01 02 80 %08x %s".formatted(entry + 9, listpack));
        effectsOf(() -> node.send("RESTORE", "d", 0, payload).orThrow());
        assertEquals(sentType, effects.get(0).bytes(2)[0]);
    }

    @Test
    void longValueOfACommandIsPassedOnWithoutALimit() {
        node.send("config-set", ReplicatedSettings.HEAP_SIZE, HEAP).orThrow();
        byte[] value = new byte[HEAP / 16];
        assertEquals("SET k ?; PEXPIREAT k ?", effectsOf(() -> node.send("SET", "k", value, "EX", 9)));
        byte[] payload = ((Result.Bulk) node.line("DUMP k")).bytes();
        assertEquals("RESTORE d ? ? REPLACE ABSTTL", effectsOf(() -> node.send("RESTORE", "d", 9_000, payload)));
        assertEquals("DEL k", effectsOf(() -> node.send("SET", "k", value, "PXAT", 1)));
        assertEquals("SET k ?", effectsOf(() -> node.send("SET", "k", value, "IFNE", "other")));
        assertEquals("SET a ?; SET b 1", effectsOf(() -> node.send("MSETEX", 2, "a", value, "b", 1, "KEEPTTL")));
        assertEquals(
                "HSET h f ?; HPEXPIREAT h ? FIELDS 1 f",
                effectsOf(() -> node.send("HSETEX", "h", "EX", 9, "FIELDS", 1, "f", value)));
        assertEquals(List.of(), gaps);
    }

    /** A node of the release with command version 5 builds the effect, and its offsets must stay the same as those of this node. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    5 | 2 | ZUNIONSTORE d 1 z
                    5 | 2 | XADD s ACKED MAXLEN ~ 100000 1000-0 f v
                    5 | 1 | EVAL return(redis.call('SET','d',string.rep('x',2e6),'EX',9)) 0
                    6 | 2 | ZUNIONSTORE d 1 z WEIGHTS 0x2
                    """)
    void valueThatIsTooLargeForTheHeapLeavesAGapOfItsLength(int version, int valueArgument, String write) {
        node.version(version);
        for (int i = 1; i <= 200; i++) {
            String text = i + "x".repeat(10_000);
            node.send("ZADD", "z", i, text).orThrow();
            node.send("XADD", "s", i, "f", text).orThrow();
        }
        run("COPY s unchanged");
        effectsOf(() -> run(write));
        long built = effects.get(0).length(valueArgument);
        run("RENAME unchanged s; config-set " + ReplicatedSettings.HEAP_SIZE + " " + HEAP);
        assertEquals("", effectsOf(() -> run(write)));
        assertEquals(List.of(built), gaps);
    }

    /** The second length makes the omitted bytes a number that no single value has. */
    @ParameterizedTest
    @ValueSource(ints = {700_000, 499_997})
    void valuesOfExpiringFieldsLeaveAGapOfTheirLengthUnderVersion5(int length) {
        node.version(CommandVersionGate.NODE_LIMITS_VERSION);
        node.send("HSET", "h", "a", new byte[HEAP / 40], "b", new byte[length], "c", new byte[length + 1]);
        run("REPLICATION-PING");
        List<Long> lengths = new ArrayList<>();
        for (int heap : new int[] {0, HEAP}) {
            node.send("config-set", ReplicatedSettings.HEAP_SIZE, heap).orThrow();
            long before = offset();
            run("HEXPIRE h 9 FIELDS 3 a b c");
            lengths.add(offset() - before);
        }
        assertEquals(lengths.get(0), lengths.get(1));
        assertEquals("HPEXPIREAT h ? FIELDS 3 a b c", effectsOf(() -> run("HEXPIRE h 9 FIELDS 3 a b c")));
    }

    /** A write may leave the data above {@code maxmemory}, and the next entry then evicts keys before it runs. */
    @ParameterizedTest
    @CsvSource({
        "5, 1, REPLICATION-PING, ping del",
        "5, 3, REPLICATION-PING, ping multi del del del exec",
        "6, 3, REPLICATION-GETACK, replconf multi del del del exec"
    })
    void keysThatAFollowersOwnEntryEvictsAreDeletedAtTheFollower(int version, int keys, String write, String expected)
            throws IOException {
        node.version(version);
        run("REPLICATION-PING");
        IntStream.range(0, keys).forEach(i -> run("SET key" + i + " value"));
        run("config-set maxmemory 1 maxmemory-policy allkeys-random");
        node.advanceClock(1_000);
        assertEquals(expected, namesAddedToStream(write));
    }

    @Test
    void pingWithinATransactionKeepsTheOtherEffects() throws IOException {
        run("REPLICATION-PING");
        node.advanceClock(1_000);
        assertEquals("multi set ping set exec", namesAddedToStream("MULTI; SET a 1; REPLICATION-PING; SET b 1; EXEC"));
    }

    /** Runs commands, and returns the names of the commands that they add to the backlog in a snapshot. */
    private String namesAddedToStream(String lines) throws IOException {
        Pattern command = Pattern.compile("\\*\\d+\r\n\\$\\d+\r\n(\\w+)\r\n");
        long before = command.matcher(new String(node.snapshot(), ISO_8859_1))
                .results()
                .count();
        run(lines);
        return command.matcher(new String(node.snapshot(), ISO_8859_1))
                .results()
                .skip(before)
                .map(match -> match.group(1))
                .collect(Collectors.joining(" "));
    }

    private long offset() {
        return ((Result.Array) node.line("REPLICATION STATUS"))
                .elements()
                .get(3)
                .asLong();
    }
}
