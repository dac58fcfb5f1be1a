package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static dev.huck.example.clone.RedisImportCommandsTest.assertStartsWith;
import static dev.huck.example.clone.RedisImportCommandsTest.encoded;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.harness.RecordedReply;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.KeyListener;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a group loads a new copy. The run {@code old} has brought the old copy, and {@code new} brings the new one. */
class StandbyCopyTest {
    private static final String OLD_POSITION = "id 1 0 1000";
    private static final String NEW_POSITION = "id 9 0 2000";
    private static final int HEAP = 10 << 20;
    private static final String TWENTIETH_OF_HEAP = "v".repeat(HEAP / 20);

    private CloneMachine machine = new CloneMachine();
    private SynchronousTestNode node = new SynchronousTestNode(machine);
    private long step;

    @BeforeEach
    void copyOnce() {
        node.version(CommandVersionGate.REDIS_8_VERSION);
        ask("IMPORT BEGIN old COPY::source");
        step("old", OLD_POSITION, encoded("SET both old", "SET gone old"));
        step("old", OLD_POSITION, library("old"));
    }

    private String ask(String line) {
        return words(node.ask(command(line)));
    }

    private static byte[] library(String reply) {
        return encoded(Command.of(
                "FUNCTION",
                "LOAD",
                "#!lua name=lib\nredis.register_function{function_name='f', callback=function() return '" + reply
                        + "' end, flags={'no-writes'}}"));
    }

    private String step(String run, String note, byte[] commands) {
        return words(node.ask(Command.of("IMPORT", "STEP", run, ++step, note, 0, commands.length, commands)));
    }

    private void beginNewCopy() {
        assertEquals("OK", ask("IMPORT BEGIN new COPY:old:source"));
        step = 0;
        load("SET both new", "SELECT 3", "RPUSH added a b");
        assertEquals("OK", step("new", "", library("new")));
    }

    private void load(String... lines) {
        assertEquals("OK", step("new", "", encoded(lines)));
    }

    private void completeNewCopy() {
        assertEquals("OK", step("new", NEW_POSITION, new byte[0]));
    }

    private void restartFromASnapshot() throws IOException {
        byte[] snapshot = node.snapshot();
        long bytes = machine.database().estimatedBytes();
        machine = new CloneMachine();
        node = SynchronousTestNode.restore(snapshot, machine);
        node.version(CommandVersionGate.REDIS_8_VERSION);
        assertArrayEquals(snapshot, node.snapshot());
        assertEquals(bytes, machine.database().estimatedBytes());
    }

    private void assertServes(String copy) {
        assertEquals(copy, ask("GET both"));
        assertEquals(copy.equals("old") ? "1" : "0", ask("EXISTS gone"));
        assertEquals(copy.equals("old") ? "" : "a b", ask("in-database 3 LRANGE added 0 -1"));
        assertEquals(copy, ask("FCALL f 0"));
        assertTrue(machine.notReadyReason().isEmpty());
    }

    private void assertIsLoading() {
        for (String line :
                List.of("GET both", "MGET a b", "DBSIZE", "SCAN 0", "SET k v", "FCALL f 0", "EVAL return 0")) {
            assertStartsWith("LOADING", ask(line));
        }
        ask("MULTI");
        ask("GET both");
        assertStartsWith("LOADING", ask("EXEC"));
        assertTrue(machine.notReadyReason().isPresent());
        assertEquals("1", machine.info().get("Persistence").get("loading"));
        assertTrue(ask("IMPORT STATUS").contains(" note  failure "));
    }

    @Test
    void oldCopyIsServedUntilTheNewOneIsCompleteAlsoAfterARestart() throws IOException {
        long before = machine.database().estimatedBytes();
        beginNewCopy();
        assertTrue(machine.database().estimatedBytes() > before);
        restartFromASnapshot();
        assertServes("old");
        assertTrue(ask("IMPORT STATUS").contains("note " + OLD_POSITION));
        completeNewCopy();
        assertServes("new");
        assertFalse(machine.database().hasHidden());
    }

    @Test
    void endOfTheImportKeepsTheOldCopyAndFreesTheNewOne() throws IOException {
        long before = machine.database().estimatedBytes();
        beginNewCopy();
        load("FLUSHALL", "FUNCTION FLUSH", "SET other v");
        assertEquals("OK", ask("IMPORT END new"));
        restartFromASnapshot();
        assertServes("old");
        assertEquals(before, machine.database().estimatedBytes());
        assertEquals("OK", ask("SET k v"));
    }

    @Test
    void runThatResumesContinuesTheOldCopyUnlessThatHasFailed() {
        beginNewCopy();
        assertTrue(ask("IMPORT RESUME old new").contains("note " + OLD_POSITION + " failure  has-data"));
        assertEquals("OK", step("old", OLD_POSITION, encoded("SET k v")));
        assertServes("old");
        assertStartsWith("ERR", step("old", OLD_POSITION, encoded("LPUSH k a")));
        beginNewCopy();
        assertTrue(ask("IMPORT RESUME old new").contains("'lpush k' has failed"));
    }

    @Test
    void newCopyDoesNotBeginInAClusterThatWasJustPromoted() {
        ask("IMPORT END");
        assertStartsWith("INUSE", ask("IMPORT BEGIN new COPY:old:source"));
        assertStartsWith("INUSE", ask("IMPORT BEGIN new REPLACE:old:source"));
        assertStartsWith("INUSE", ask("IMPORT BEGIN new COPY::source"));
        assertEquals("OK", ask("SET k v"));
    }

    @Test
    void watchingAndCachingClientsAndSubscribersHearOnlyOfTheSwap() {
        List<String> reports = new ArrayList<>();
        machine.setKeyListener(new KeyListener() {
            @Override
            public void changed(byte[] key) {
                reports.add("changed");
            }

            @Override
            public void expired(byte[] key) {}

            @Override
            public void allChanged() {
                reports.add("all");
            }

            @Override
            public void nestedCommand(Command command) {}
        });
        ask("config-set notify-keyspace-events KEA");
        SynchronousTestNode.TestClient other = node.connect();
        other.ask(command("WATCH fresh"));
        SynchronousTestNode.TestClient watcher = node.connect();
        watcher.ask(command("WATCH both"));
        beginNewCopy();
        load("SET fresh v");
        assertEquals("old", words(exec(watcher)));
        assertEquals(List.of(), reports);
        assertEquals(List.of(), node.published());
        completeNewCopy();
        assertInstanceOf(Result.Nil.class, exec(other).result());
        assertTrue(reports.contains("all"));
    }

    private static RecordedReply exec(SynchronousTestNode.TestClient client) {
        client.ask(command("MULTI"));
        client.ask(command("GET both"));
        return client.ask(command("EXEC"));
    }

    @Test
    void oldCopyIsDroppedWhenBothWouldFillTheHeap() throws IOException {
        ask("config-set heap-size " + HEAP);
        for (int i = 0; i < 5; i++) {
            assertEquals("OK", step("old", OLD_POSITION, encoded("SET old" + i + " " + TWENTIETH_OF_HEAP)));
        }
        beginNewCopy();
        assertServes("old");
        for (int i = 0; i < 7; i++) {
            load("SET new" + i + " " + TWENTIETH_OF_HEAP);
            assertTrue(machine.database().estimatedBytes() < HEAP * 0.4);
        }
        restartFromASnapshot();
        assertIsLoading();
        assertTrue(machine.info().get("Follow").containsKey("standby_lag_ms"));
        assertTrue(machine.measurements().stream()
                .anyMatch(metric -> metric.name().equals("huck_standby_loading")
                        && metric.samples().get(0).value() == 1));
        assertStartsWith("ERR the cluster has no whole copy", ask("IMPORT END new"));
        completeNewCopy();
        assertServes("new");
    }

    @Test
    void oldCopyIsDroppedBeforeMaxmemoryEvictsFromIt() {
        ask("config-set maxmemory 100000 maxmemory-policy allkeys-random");
        step("old", OLD_POSITION, encoded("SET large " + "v".repeat(60_000)));
        beginNewCopy();
        load("SET large " + "v".repeat(60_000));
        assertIsLoading();
        completeNewCopy();
        assertServes("new");
    }

    @Test
    void flushDropsOnlyTheOldCopy() {
        beginNewCopy();
        assertEquals("OK", ask("IMPORT FLUSH new"));
        assertEquals("OK", ask("IMPORT FLUSH new"));
        assertIsLoading();
        completeNewCopy();
        assertServes("new");
    }

    @Test
    void firstCopyIsLoadingUnlessAnEarlierProgramBringsIt() {
        ask("IMPORT END");
        ask("FLUSHALL");
        ask("FUNCTION FLUSH");
        ask("IMPORT BEGIN new COPY::source");
        assertIsLoading();
        ask("IMPORT BEGIN earlier ANYWAY");
        assertEquals("0", ask("DBSIZE"));
    }

    @Test
    void stepThatCouldExhaustTheHeapIsRefusedWithoutCostingTheOldCopy() {
        ask("config-set heap-size " + HEAP);
        beginNewCopy();
        assertStartsWith(
                "ERR a value or transaction of 3 MB is too large",
                words(node.ask(Command.of("IMPORT", "STEP", "new", step + 1, "", 0, 3 << 20, "piece"))));
        assertServes("old");
    }

    @Test
    void replacedClusterKeepsItsFenceWithItsOldData() {
        ask("IMPORT END");
        ask("REPLICATION FENCE elsewhere");
        ask("IMPORT BEGIN new REPLACE::source");
        assertServes("old");
        ask("IMPORT END");
        assertStartsWith("READONLY the data has moved", ask("SET k v"));
        ask("IMPORT BEGIN new REPLACE::source");
        step = 0;
        completeNewCopy();
        ask("IMPORT END");
        assertEquals("OK", ask("SET k v"));
    }

    @Test
    void followersGetNoStreamDuringTheCopyAndCannotContinueAfterIt() throws IOException {
        ask("replication-ping");
        String[] before = ask("REPLICATION STATUS").split(" ", -1);
        beginNewCopy();
        assertStartsWith("LOADING", ask("replication-ping"));
        restartFromASnapshot();
        completeNewCopy();
        assertStartsWith(
                "id  offset " + (Long.parseLong(before[3]) + 1) + " earlier-ids " + before[1] + " " + before[3],
                ask("REPLICATION STATUS"));
        assertEquals("OK", ask("replication-ping"));
        assertEquals(
                Long.parseLong(before[3])
                        + 1
                        + Long.parseLong(machine.info().get("Follow").get("followed_backlog_bytes")),
                Long.parseLong(ask("REPLICATION STATUS").split(" ", -1)[3]));
    }

    @Test
    void followersOfAnIncompleteCopyThatIsAcceptedLearnThatTheirWritesAreLost() {
        ask("replication-ping");
        String id = ask("REPLICATION STATUS").split(" ", -1)[1];
        beginNewCopy();
        ask("IMPORT FLUSH new");
        assertEquals("OK", ask("IMPORT END"));
        assertEquals("new", ask("GET both"));
        assertTrue(ask("REPLICATION STATUS").contains("earlier-ids " + id + " 0 "));
    }

    @Test
    void entriesOfVersion5KnowNothingOfANewCopy() {
        node = new SynchronousTestNode(new CloneMachine());
        node.version(CommandVersionGate.NODE_LIMITS_VERSION);
        assertEquals("ERR syntax error", ask("IMPORT BEGIN a COPY::source"));
        ask("MULTI");
        ask("IMPORT BEGIN a COPY::source");
        assertEquals("ERR syntax error", ask("EXEC"));
        ask("IMPORT BEGIN a");
        step = 0;
        assertEquals(
                "ERR the source has sent 'recordsource', which Huck lacks", step("a", "", encoded("recordsource x")));
    }
}
