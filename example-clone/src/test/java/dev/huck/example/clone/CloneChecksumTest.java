package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static dev.huck.example.clone.RedisImportCommandsTest.encoded;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks what the clone's replicas compare. {@code -Dhuck.checksum.seeds=N} runs more seeds. */
class CloneChecksumTest {
    private static final int REQUESTS = 1_000;
    private static final String LONG = "x".repeat(70);
    private static final String LIBRARY = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";

    /** Writes that {@link LoggedRequestGenerator} lacks. */
    private static final List<Command> RARE_WRITES = List.of(
            command("replication-ping"),
            command("replication-ping"),
            command("replication-getack"),
            command("replication-stop"),
            command("REPLICATION BACKLOG 16kb"),
            command("REPLICATION BACKLOG 64mb"),
            command("SHARDCHECK START"),
            command("SHARDCHECK STOP"),
            command("SCRIPT LOAD return(1)"),
            Command.of("FUNCTION", "LOAD", "REPLACE", LIBRARY));

    private static final class Replica {
        final CloneMachine machine = new CloneMachine();
        final SynchronousTestNode node = new SynchronousTestNode(machine);

        Replica() {
            node.version(CommandVersionGate.REDIS_8_VERSION);
        }

        /** Runs commands that semicolons separate. LONG stands for a value that can't be packed. */
        Replica run(String lines) {
            for (String line : lines.replace("LONG", LONG).split("; ", -1)) {
                run(command(line));
            }
            return this;
        }

        Replica run(Command command) {
            assertFalse(node.send(command).isError(), command::toString);
            return this;
        }

        Map<String, Long> checksum() {
            return StateChecksum.of(machine.comparableState().orElseThrow()).values();
        }

        Replica restored() throws IOException {
            Replica copy = new Replica();
            SynchronousTestNode.restore(node.snapshot(), copy.machine);
            return copy;
        }

        /** Returns each key with its dump and its deadline, as a client gets them. */
        List<String> visibleData() {
            List<String> data = new ArrayList<>();
            SynchronousTestNode.TestClient client = node.connect();
            for (int number = 0; number < Database.COUNT; number++) {
                DatabaseContents contents = machine.database().contents(number);
                client.send("SELECT", number);
                for (int rank = 0; contents != null && rank < contents.keys.size(); rank++) {
                    byte[] key = contents.keys.nth(rank);
                    data.add(number + " " + new String(key, StandardCharsets.ISO_8859_1) + " "
                            + client.ask(Command.of("DUMP", (Object) key)).resp3Tokens() + " "
                            + client.ask(Command.of("PEXPIRETIME", (Object) key))
                                    .resp3Tokens());
                }
            }
            return data;
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Integer.getInteger("huck.checksum.seeds", 5));
    }

    /** The seeds begin with different command versions, under which snapshots lack different things. */
    @Tag("ci")
    @ParameterizedTest
    @MethodSource("seeds")
    void replicaThatRestoresSnapshotsAgreesWithOneThatAppliesTheWholeLog(long seed) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        LoggedRequestGenerator requests = new LoggedRequestGenerator(random);
        Replica live = new Replica();
        Replica restored = new Replica();
        live.node.version(1 + (int) (seed % 5));
        for (int i = 0; i < REQUESTS; i++) {
            if (i == REQUESTS / 3) {
                live.node.version(CommandVersionGate.REDIS_8_VERSION);
            }
            int applied = live.node.log().size();
            live.node.advanceClock(random.nextInt(20));
            if (random.nextBoolean()) { // Otherwise expired keys stay.
                live.node.tick();
            }
            if (random.nextInt(20) == 0) {
                live.node.ask(RARE_WRITES.get(random.nextInt(RARE_WRITES.size())));
            }
            requests.next().forEach(live.node::ask);
            live.node.log().subList(applied, live.node.log().size()).forEach(restored.node::apply);
            if (random.nextInt(20) == 0) {
                restored.machine.reclaimMemory();
                restored = restored.restored();
            }
            assertEquals(live.checksum(), restored.checksum(), "after request " + i);
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("seeds")
    void everyWriteThatChangesVisibleDataChangesTheChecksum(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        RandomCommandGenerator commands = new RandomCommandGenerator(
                new CloneMachine().commands(),
                random,
                List.of("multi", "exec", "discard", "watch", "unwatch", "eval", "eval_ro"),
                "1",
                "100000");
        if (seed % 2 == 0) {
            commands.large();
        }
        Replica replica = new Replica();
        List<String> data = replica.visibleData();
        int changes = 0;
        for (int i = 0; i < REQUESTS; i++) {
            Map<String, Long> before = replica.checksum();
            Command command = i % 4 == 0 ? commands.nextStreamOrGeoCommand() : commands.next();
            int logged = replica.node.log().size();
            replica.node.ask(command);
            List<String> next = replica.node.log().size() == logged ? data : replica.visibleData();
            if (!next.equals(data)) {
                assertNotEquals(before, replica.checksum(), () -> RandomCommandGenerator.spelled(command));
                changes++;
            }
            data = next;
        }
        assertTrue(changes > REQUESTS / 20, "only " + changes + " changes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    strings            | SET a 1                            | SET a 2
                    strings            | SET ab c                           | SET a bc
                    strings            | MSET a 1 b 2                       | MSET a 2 b 1
                    strings            | SET a 1                            | in-database 1 SET a 1
                    strings            | SET a 1 EX 9                       | SET a 2 EX 9
                    deadlines          | SET a 1 EX 9                       | SET a 1 EX 10
                    deadlines          | SET a 1 EX 9                       | SET a 1
                    lists              | RPUSH a 1 2                        | RPUSH a 2 1
                    lists              | RPUSH a 1; RPUSH b 2               | RPUSH a 2; RPUSH b 1
                    hashes             | HSET a f 1                         | HSET a f 2
                    hashes             | HSET a f LONG g 1                  | HSET a f 1 g LONG
                    hashes             | HSETEX a EX 9 FIELDS 1 f 1         | HSETEX a EX 10 FIELDS 1 f 1
                    sets               | SADD a LONG 1                      | SADD a LONG 2
                    sorted sets        | ZADD a 1 m                         | ZADD a 2 m
                    streams            | XADD a 1 f 1; XGROUP CREATE a g 0  | XADD a 1 f 1; XGROUP CREATE a g 1
                    settings           | config-set maxmemory 1gb           | config-set maxmemory 2gb
                    loaded scripts     | SCRIPT LOAD return(1)              | SCRIPT LOAD return(2)
                    scripts of EVAL    | EVAL return(1) 0                   | EVAL return(2) 0
                    import             | IMPORT BEGIN one                   | IMPORT BEGIN other
                    standby copy       | IMPORT BEGIN run COPY::one         | IMPORT BEGIN run COPY::other
                    unconfirmed pops   | RPUSH a 1; BLPOP a 0               | RPUSH a 2; BLPOP a 0
                    scan cursors       | MSET a 1 b 2; EVAL return(redis.call(unpack(ARGV))) 0 SCAN 0 COUNT 1 \
                                       | MSET a 1 b 2; EVAL return(redis.call(unpack(ARGV))) 0 SCAN 0 COUNT 9
                    replication stream | replication-ping; SET a 1; DEL a   | replication-ping; SET a 10; DEL a
                    fence              | REPLICATION FENCE one:1            | REPLICATION FENCE other:1
                    shard check        | SHARDCHECK START                   | SHARDCHECK STOP
                    """)
    void differenceIsInOnePartThatNamesIt(String part, String one, String other) {
        assertEquals(List.of(part), differences(new Replica().run(one), new Replica().run(other)));
    }

    private static List<String> differences(Replica one, Replica other) {
        Map<String, Long> first = one.checksum();
        Map<String, Long> second = other.checksum();
        assertEquals(first.keySet(), second.keySet(), "a part that one replica lacks is not compared");
        return first.keySet().stream()
                .filter(part -> !first.get(part).equals(second.get(part)))
                .toList();
    }

    @Test
    void functionsAreCompared() {
        Replica loaded = new Replica().run(Command.of("FUNCTION", "LOAD", LIBRARY));
        assertEquals(List.of("functions"), differences(loaded, new Replica()));
    }

    @Test
    void hiddenCopyAndHalfSentStepAreComparedAlsoAfterARestore() throws IOException {
        Replica standby = standbyThatLoads("RPUSH hidden 1");
        assertEquals(List.of("standby copy"), differences(standby, standbyThatLoads("RPUSH hidden 2")));
        standby.run("IMPORT STEP new 2 note 0 9 ab; IMPORT STEP new 2 note 2 9 cd");
        assertEquals(List.of(), differences(standby, standby.restored()));
        Replica other = standbyThatLoads("RPUSH hidden 1").run("IMPORT STEP new 2 note 0 9 cdab");
        assertEquals(List.of("import"), differences(standby, other));
    }

    private static Replica standbyThatLoads(String line) {
        byte[] step = encoded(line);
        return new Replica()
                .run("SET visible 1; IMPORT BEGIN new REPLACE::source")
                .run(Command.of("IMPORT", "STEP", "new", 1, "", 0, step.length, step));
    }

    @Test
    void orderOfWritesAndAccessStatisticsMakeNoDifference() {
        String lfu = "config-set maxmemory-policy allkeys-lfu; ";
        Replica one = new Replica().run(lfu + "RPUSH a 1; SADD b LONG; SET c 1; SET c 1; SET c 1");
        Replica other = new Replica().run(lfu + "SET c 1; in-database 2 RPUSH d 1; SADD b LONG; RPUSH a 1");
        other.run("in-database 2 DEL d");
        assertNotEquals(words(one.node.ask(command("OBJECT FREQ c"))), words(other.node.ask(command("OBJECT FREQ c"))));
        assertEquals(List.of(), differences(one, other));
    }

    /** Replicas of different releases compare the parts that have the same name. */
    @Test
    void partThatIsComputedInAnotherWayNeedsAnotherName() {
        Replica replica = new Replica()
                .run("SET a 1; SET b LONG EX 9; RPUSH c 1 2; HSET d f 1; HSETEX e EX 9 FIELDS 1 f LONG; SADD f 1 2")
                .run("ZADD g 1 m 2 LONG; XADD h 1 f 1; XGROUP CREATE h g 0; XREADGROUP GROUP g c STREAMS h >")
                .run("in-database 1 SETRANGE i 2000000 1; BLPOP c 0; SCRIPT LOAD return(1)")
                .run("EVAL return(redis.call('SCAN',0,'COUNT',1)) 0; replication-ping")
                .run(Command.of("FUNCTION", "LOAD", LIBRARY));
        List<String> parts = new ArrayList<>();
        replica.checksum().forEach((name, value) -> parts.add(name + " " + Long.toHexString(value)));
        assertEquals("""
                strings ed0b033f4511790e
                lists 6ef85a69f2b0ddf
                hashes 5b91e1889f6a7912
                sets c6687f05efc3e2a3
                sorted sets e291bd55e7840d49
                streams 28de42e089592063
                deadlines 43775e4ef448f649
                settings 5652db4d8857c80e
                loaded scripts 6ed746b1e3cc9274
                scripts of EVAL def09f2d3e32fcc7
                functions d3681278d2a10590
                import 2663c6d1749994b
                standby copy c7b9077946269419
                unconfirmed pops 323b148deb3a1b7d
                scan cursors 2ed9d41b85b1f9d0
                replication stream 8ba2d0717983c30a
                fence e220a8397b1dcdaf
                shard check f419e7b3cd841b0f""", String.join("\n", parts));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void checksumAndSnapshotEachKeepTheirOwnMoment(boolean checksumEndsFirst) throws IOException {
        Replica replica = new Replica();
        overwrite(replica, 1);
        Map<String, Long> expectedChecksum = replica.checksum();
        ComparableState state = replica.machine.comparableState().orElseThrow();
        overwrite(replica, 2);
        Snapshot snapshot = replica.machine.snapshot();
        byte[] expectedSnapshot = bytes(replica.machine.snapshot());
        overwrite(replica, 3);
        if (checksumEndsFirst) {
            assertEquals(expectedChecksum, StateChecksum.of(state).values());
            overwrite(replica, 4);
            assertArrayEquals(expectedSnapshot, bytes(snapshot));
        } else {
            assertArrayEquals(expectedSnapshot, bytes(snapshot));
            overwrite(replica, 4);
            assertEquals(expectedChecksum, StateChecksum.of(state).values());
        }
    }

    private static void overwrite(Replica replica, int round) {
        for (int i = round; i < 600; i += round) {
            replica.run("SET key" + i + " " + round + "; HSET hash field" + i + " " + round + "; DEL key" + i / 2);
        }
        replica.run("SCRIPT LOAD return(" + round + "); RPUSH list 1; BLPOP list 0; replication-ping");
    }

    private static byte[] bytes(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        snapshot.discard();
        return bytes.toByteArray();
    }

    @Test
    void longValuesAreNotCopiedAndEachOfTheirBytesCounts() throws ReflectiveOperationException {
        byte[] value = new byte[8 << 20];
        Replica replica = new Replica()
                .run(Command.of("SET", "string", value, "EX", 9))
                .run(Command.of("RPUSH", "list", value, value))
                .run("BLPOP list 0");
        Map<String, Long> before = replica.checksum();
        long allocated = allocatedBytes();
        replica.checksum();
        assertTrue(allocatedBytes() - allocated < value.length / 4);
        assertNotEquals(
                before,
                replica.run("SETRANGE string " + (value.length - 1) + " 1").checksum());
    }

    @Test
    void snapshotDoesNotCopyALongValueWithADeadline() throws IOException, ReflectiveOperationException {
        byte[] value = new byte[8 << 20];
        Snapshot snapshot = new Replica()
                .run(Command.of("SET", "string", value, "EX", 9))
                .machine
                .snapshot();
        long allocated = allocatedBytes();
        snapshot.writeTo(new DataOutputStream(OutputStream.nullOutputStream()));
        assertTrue(allocatedBytes() - allocated < value.length / 4);
    }

    /** Uses reflection, because the clone's module does not read {@code jdk.management}. */
    private static long allocatedBytes() throws ReflectiveOperationException {
        Object threads = Class.forName("java.lang.management.ManagementFactory")
                .getMethod("getThreadMXBean")
                .invoke(null);
        return (long) Class.forName("com.sun.management.ThreadMXBean")
                .getMethod("getCurrentThreadAllocatedBytes")
                .invoke(threads);
    }

    @Test
    void cancelledChecksumEndsAtTheFirstValue() {
        ComparableState state =
                new Replica().run("SET a 1").machine.comparableState().orElseThrow();
        StateChecksum checksum = new StateChecksum();
        checksum.cancel();
        assertThrows(CancellationException.class, () -> state.addTo(checksum));
        assertFalse(checksum.values().containsKey("settings"));
    }
}
