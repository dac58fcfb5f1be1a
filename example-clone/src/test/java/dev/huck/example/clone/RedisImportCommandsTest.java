package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the {@code IMPORT} commands, the server side of an import. */
class RedisImportCommandsTest {
    private SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    private String ask(String line) {
        return words(node.ask(command(line)));
    }

    static byte[] encoded(String... lines) {
        return encoded(Arrays.stream(lines).map(DumpPayloadSamples::command).toArray(Command[]::new));
    }

    static byte[] encoded(Command... all) {
        List<Command> commands = List.of(all);
        ByteBuffer bytes = ByteBuffer.allocate(
                commands.stream().mapToInt(Command::encodedLength).sum());
        commands.forEach(command -> command.encode(bytes));
        return bytes.array();
    }

    private String step(String run, long step, String... lines) {
        byte[] all = encoded(lines);
        return piece(run, step, all, 0, all.length);
    }

    private String piece(String run, long step, byte[] all, int from, int to) {
        return words(node.ask(Command.of(
                "IMPORT", "STEP", run, step, "after" + step, from, all.length, Arrays.copyOfRange(all, from, to))));
    }

    static void assertStartsWith(String expected, String reply) {
        assertTrue(reply.startsWith(expected), reply);
    }

    @Test
    void importAppliesEachStepOnceAndInOrder() {
        ask("IMPORT BEGIN a");
        assertEquals("OK", step("a", 1, "INCR n"));
        assertStartsWith("STALE", step("a", 1, "INCR n"));
        assertStartsWith("STALE", step("a", 3, "INCR n"));
        assertEquals("OK", ask("IMPORT BEGIN a"));
        assertEquals("OK", step("a", 2, "INCR n", "SELECT 3", "INCR n"));
        assertEquals("2", ask("GET n"));
        assertEquals("run a step 2 note after2 failure  has-data 1 command-version 4", ask("IMPORT STATUS"));
    }

    @Test
    void importRefusesStepsFromARunThatWasTakenOver() {
        ask("IMPORT BEGIN a");
        step("a", 1, "INCR n");
        assertStartsWith("run b step 1 note after1", ask("IMPORT RESUME b a"));
        assertStartsWith("STALE", step("a", 2, "INCR n"));
        assertStartsWith("INUSE", ask("IMPORT RESUME c a"));
        assertStartsWith("INUSE", ask("IMPORT END a"));
        assertEquals("OK", step("b", 2, "INCR n"));
    }

    @Test
    void importRefusesToBeginOnExistingDataWithoutAnyway() {
        ask("SET k v");
        ask("MOVE k 9");
        assertStartsWith("INUSE", ask("IMPORT BEGIN a"));
        assertEquals("OK", ask("IMPORT BEGIN a ANYWAY"));
    }

    @Test
    void importFlushWorksWhenMemoryIsFullButOnlyBeforeTheFirstStep() {
        ask("SET old " + "v".repeat(1_000));
        node.send("FUNCTION", "LOAD", "#!lua name=old\nredis.register_function('f', function() end)");
        ask("config-set maxmemory 500");
        assertStartsWith("INUSE", ask("IMPORT FLUSH a"));
        ask("IMPORT BEGIN a ANYWAY");
        assertStartsWith("OOM", step("a", 1, "SET k v"));
        assertStartsWith("INUSE", ask("IMPORT FLUSH b"));
        assertEquals("OK", ask("IMPORT FLUSH a"));
        assertEquals("run a step 0 note  failure  has-data 0 command-version 4", ask("IMPORT STATUS"));
        assertEquals("OK", step("a", 1, "SET k v"));
        assertStartsWith("STALE", ask("IMPORT FLUSH a"));
        assertEquals("v", ask("GET k"));
    }

    @Test
    void clusterRefusesOtherWritesUntilTheImportEnds() {
        ask("IMPORT BEGIN a");
        step("a", 1, "SET k v");
        assertStartsWith("READONLY", ask("SET k other"));
        assertStartsWith("READONLY", ask("FLUSHALL"));
        ask("MULTI");
        ask("GET k");
        assertStartsWith("READONLY", ask("DEL k"));
        assertStartsWith("EXECABORT", ask("EXEC"));
        ask("IMPORT END");
        assertEquals("OK", ask("SET k other"));
    }

    @Test
    void importKeepsAnExpiredKeyWhoseTtlTheSourceHasExtended() {
        ask("IMPORT BEGIN a");
        long soon = node.clock() + 100;
        step("a", 1, "SET lease v PXAT " + soon, "SET over v PXAT " + soon);
        node.advanceClock(1_000);
        node.tick();
        assertEquals("0", ask("EXISTS lease"));
        assertEquals("OK", step("a", 2, "PEXPIREAT lease " + (soon + 100), "APPEND lease w"));
        assertEquals("OK", step("a", 3, "PEXPIREAT lease " + (soon + 5_000)));
        ask("IMPORT END");
        node.tick();
        assertEquals("vw", ask("GET lease"));
        assertEquals("1", ask("DBSIZE"));
    }

    @Test
    void noHashFieldExpiresDuringAnImport() {
        ask("IMPORT BEGIN a");
        long soon = node.clock() + 100;
        step("a", 1, "HSETEX h PXAT " + soon + " FIELDS 2 lease 1 over 1");
        node.advanceClock(1_000);
        node.tick();
        step("a", 2, "HPEXPIREAT h " + (soon + 100) + " FIELDS 1 lease", "HINCRBY h lease 1");
        step("a", 3, "HPEXPIREAT h " + (soon + 5_000) + " FIELDS 1 lease");
        ask("IMPORT END");
        assertEquals("lease 2", ask("HGETALL h"));
    }

    @Test
    void importResumesFromASnapshotTakenInTheMiddleOfAStep() throws IOException {
        ask("IMPORT BEGIN a");
        step("a", 1, "SET k v");
        byte[] all = encoded("RPUSH list a b c");
        piece("a", 2, all, 0, 10);
        piece("a", 2, all, 10, 20);
        node = SynchronousTestNode.restored(node.snapshot());
        assertStartsWith("READONLY", ask("DEL k"));
        assertStartsWith("STALE", piece("a", 2, all, 10, 20));
        assertEquals("0", ask("LLEN list"));
        assertEquals("OK", piece("a", 2, all, 20, all.length));
        assertEquals("a b c", ask("LRANGE list 0 -1"));
    }

    @Test
    void importRefusesAWholeStepThatContainsAnUnknownCommand() {
        ask("IMPORT BEGIN a");
        assertEquals("ERR the source has sent 'json.del', which Huck lacks", step("a", 1, "SET k v", "JSON.DEL h"));
        assertEquals("run a step 0 note  failure  has-data 0 command-version 4", ask("IMPORT STATUS"));
    }

    @Test
    void importRefusesFurtherStepsAfterACommandHasFailed() {
        ask("IMPORT BEGIN a");
        assertStartsWith("ERR the copy can't go on, as 'lpush n' has failed", step("a", 1, "INCR n", "LPUSH n a"));
        assertStartsWith("STALE", step("a", 1, "INCR n"));
        assertEquals("1", ask("GET n"));
    }

    @Test
    void corruptImportStepGetsAnErrorReply() {
        Random random = new Random(1);
        byte[] whole = encoded("SELECT 1", "RPUSH list a b", "SET k v");
        for (int round = 0; round < 2_000; round++) {
            ask("IMPORT BEGIN run" + round + " ANYWAY");
            byte[] bytes = RestoreCommandTest.damaged(whole, random);
            String reply = piece("run" + round, 1, bytes, 0, bytes.length);
            assertTrue(reply.equals("OK") || reply.startsWith("ERR "), reply);
        }
    }
}
