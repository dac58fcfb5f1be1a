package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.ReleasedCloneProcess.LogEntry;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.StateChecksum;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Applies the same random log entries to the released clone and to the current one, as in a rolling upgrade, and
 * compares every reply, published message and snapshot. {@code -Dhuck.released.seeds=N} runs more seeds, from
 * {@code -Dhuck.released.from}.
 */
@Tag("long")
class ReleasedBuildComparisonTest {
    private static final String RELEASE = "231f4034";
    private static final int REQUESTS = 2_000;
    private static final int SNAPSHOT_INTERVAL = 100;
    private static final int PING_INTERVAL = 10;

    /** The release applies the entries of each command version as the releases before it did. */
    @TestFactory
    Stream<DynamicTest> entriesOfEachVersionHaveTheSameEffectsAsInTheRelease() throws IOException {
        ReleasedCloneProcess released = new ReleasedCloneProcess(RELEASE, CommandVersionGate.REDIS_8_VERSION);
        int versions = CommandVersionGate.REDIS_8_VERSION - CommandVersionGate.REDIS_7_0_VERSION + 1;
        long from = Long.getLong("huck.released.from", 1);
        return LongStream.range(from, from + Integer.getInteger("huck.released.seeds", 3 * versions))
                .mapToObj(seed -> DynamicTest.dynamicTest(
                        "seed " + seed,
                        () -> compare(released, seed, CommandVersionGate.REDIS_7_0_VERSION + (int) (seed % versions))))
                .onClose(released::close);
    }

    /** The random logs lack this case, because a tick evicts their few keys before the next entry. */
    @Test
    void pingThatEvictsKeysGivesTheSameStreamAsInTheRelease() throws IOException {
        int version = CommandVersionGate.NODE_LIMITS_VERSION;
        List<LogEntry> log = new ArrayList<>();
        for (Command command : List.of(
                Command.of("replication-ping"),
                Command.of(
                        "mset",
                        IntStream.range(0, 3 * Database.EXPIRY_BATCH_SIZE)
                                .boxed()
                                .toArray()),
                Command.of("config-set", "maxmemory", 1, "maxmemory-policy", "allkeys-random"),
                Command.of("replication-ping"))) {
            log.add(new LogEntry(log.size() + 1, (log.size() + 1) * 1_000_000_000L, LogReplayer.encode(command), true));
        }
        LogReplayer current = new LogReplayer(new CloneMachine(), version);
        for (LogEntry entry : log) {
            current.apply(entry.index(), entry.nanos(), entry.command());
        }
        try (ReleasedCloneProcess released = new ReleasedCloneProcess(RELEASE, CommandVersionGate.REDIS_8_VERSION)) {
            released.reset(version);
            released.apply(log);
            assertArrayEquals(restore(released.snapshot(), version).snapshot(), current.snapshot());
        }
    }

    private static void compare(ReleasedCloneProcess released, long seed, int version) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        released.reset(version);
        Machine machine = new CloneMachine();
        LogReplayer current = new LogReplayer(machine, version);
        List<LogEntry> log = log(random, version);
        int applied = 0;
        for (int from = 0; from < log.size(); from += SNAPSHOT_INTERVAL) {
            List<LogEntry> batch = log.subList(from, Math.min(log.size(), from + SNAPSHOT_INTERVAL));
            Iterator<String> allExpected = released.apply(batch).iterator();
            for (LogEntry entry : batch) {
                String expected = allExpected.next();
                if (!expected.isEmpty()) {
                    String effects = current.apply(entry.index(), entry.nanos(), entry.command());
                    assertEquals(expected, effects, () -> "seed " + seed + ", " + describe(entry));
                    applied++;
                }
            }
            assertArrayEquals(
                    restore(released.snapshot(), version).snapshot(),
                    current.snapshot(),
                    "seed " + seed + ", entries from " + from);
        }
        assertTrue(applied > REQUESTS / 3, "only " + applied + " entries");
        assertSnapshotContinuesLikeTheLog(released.snapshot(), machine, log.get(log.size() - 1), random);
    }

    /** After the upgrade, a node that restored the release's snapshot must agree with a node that applied the log. */
    private static void assertSnapshotContinuesLikeTheLog(
            byte[] snapshot, Machine machine, LogEntry last, RandomGenerator random) throws IOException {
        int version = machine.versions().newest();
        LogReplayer fromSnapshot = restore(snapshot, version);
        LogReplayer fromLog = new LogReplayer(machine, version);
        assertEquals(checksum(machine), checksum(restored(snapshot)));
        assertArrayEquals(fromSnapshot.snapshot(), fromLog.snapshot());
        List<LogEntry> log = log(random, version);
        for (LogEntry entry : log.stream().filter(LogEntry::isLogged).toList()) {
            if (entry.index() % SNAPSHOT_INTERVAL == 0) { // These snapshots have the state of the newest version.
                fromSnapshot = restore(fromSnapshot.snapshot(), version);
            }
            long index = last.index() + entry.index();
            long nanos = last.nanos() + entry.nanos() - log.get(0).nanos() + 1;
            assertEquals(
                    fromLog.apply(index, nanos, entry.command()),
                    fromSnapshot.apply(index, nanos, entry.command()),
                    () -> "after the upgrade, " + describe(entry));
        }
        assertArrayEquals(fromLog.snapshot(), fromSnapshot.snapshot());
    }

    private static Map<String, Long> checksum(Machine machine) {
        return StateChecksum.of(machine.comparableState().orElseThrow()).values();
    }

    private static LogReplayer restore(byte[] snapshot, int version) throws IOException {
        return new LogReplayer(restored(snapshot), version);
    }

    private static Machine restored(byte[] snapshot) throws IOException {
        Machine restored = new CloneMachine();
        restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return restored;
    }

    /**
     * Returns the entries that random requests become at two current nodes, of which one does not know the cluster's
     * command version yet. Commands that become no entry are included, because the release may log them.
     */
    private static List<LogEntry> log(RandomGenerator random, int version) {
        SynchronousTestNode informed = new SynchronousTestNode(new CloneMachine());
        SynchronousTestNode justStarted = new SynchronousTestNode(new CloneMachine());
        informed.version(version);
        justStarted.version(version);
        justStarted.hasJustStarted();
        LoggedRequestGenerator requests = new LoggedRequestGenerator(random);
        List<LogEntry> log = new ArrayList<>();
        long nanos = informed.clock() * 1_000_000;
        boolean isFollowed = version >= CommandVersionGate.NODE_LIMITS_VERSION && random.nextInt(4) > 0;
        for (int i = 0; i < REQUESTS; i++) {
            if (isFollowed && i % PING_INTERVAL == 0) {
                // The snapshots then contain the replication stream.
                byte[] ping = LogReplayer.encode(Command.of("replication-ping"));
                log.add(new LogEntry(log.size() + 1, ++nanos, ping, true));
            }
            nanos += random.nextInt(20_000_000);
            SynchronousTestNode node = random.nextInt(4) == 0 ? informed : justStarted;
            int logged = node.log().size();
            List<Command> request = requests.next();
            request.forEach(node::ask);
            for (SynchronousTestNode.LoggedCommand entry :
                    node.log().subList(logged, node.log().size())) {
                log.add(new LogEntry(log.size() + 1, ++nanos, entry.command(), true));
            }
            if (node.log().size() == logged && request.size() == 1) {
                log.add(new LogEntry(log.size() + 1, ++nanos, LogReplayer.encode(request.get(0)), false));
            }
        }
        return log;
    }

    private static String describe(LogEntry entry) {
        String text = entry.command().length == 0
                ? "tick"
                : RandomCommandGenerator.spelled(Command.decode(ByteBuffer.wrap(entry.command())));
        return "entry " + entry.index() + ": " + text;
    }
}
