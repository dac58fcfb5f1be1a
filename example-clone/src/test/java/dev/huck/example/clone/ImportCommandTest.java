package dev.huck.example.clone;

import static dev.huck.example.clone.Payloads.command;
import static dev.huck.example.clone.Payloads.words;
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
class ImportCommandTest {
    private DirectNode node = new DirectNode(new CloneMachine());

    private String ask(String line) {
        return words(node.ask(command(line)));
    }

    private static byte[] encoded(String... lines) {
        List<Command> commands = Arrays.stream(lines).map(Payloads::command).toList();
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

    private static void begins(String expected, String reply) {
        assertTrue(reply.startsWith(expected), reply);
    }

    @Test
    void appliesEachStepOnceAndInOrder() {
        ask("IMPORT BEGIN a");
        assertEquals("OK", step("a", 1, "INCR n"));
        begins("STALE", step("a", 1, "INCR n"));
        begins("STALE", step("a", 3, "INCR n"));
        assertEquals("OK", ask("IMPORT BEGIN a"));
        assertEquals("OK", step("a", 2, "INCR n", "SELECT 3", "INCR n"));
        assertEquals("2", ask("GET n"));
        assertEquals("run a step 2 note after2 failure  has-data 1", ask("IMPORT STATUS"));
    }

    @Test
    void takesNothingFromARunThatWasTakenOver() {
        ask("IMPORT BEGIN a");
        step("a", 1, "INCR n");
        begins("run b step 1 note after1", ask("IMPORT RESUME b a"));
        begins("STALE", step("a", 2, "INCR n"));
        begins("INUSE", ask("IMPORT RESUME c a"));
        begins("INUSE", ask("IMPORT END a"));
        assertEquals("OK", step("b", 2, "INCR n"));
    }

    @Test
    void doesNotBeginAmongOtherDataUnlessItIsTold() {
        ask("SET k v");
        ask("MOVE k 9");
        begins("INUSE", ask("IMPORT BEGIN a"));
        assertEquals("OK", ask("IMPORT BEGIN a ANYWAY"));
    }

    @Test
    void deletesWhatIsThereThoughMemoryIsFullButOnlyBeforeItsFirstStep() {
        ask("SET old " + "v".repeat(1_000));
        node.send("FUNCTION", "LOAD", "#!lua name=old\nredis.register_function('f', function() end)");
        ask("config-set maxmemory 500");
        begins("INUSE", ask("IMPORT FLUSH a"));
        ask("IMPORT BEGIN a ANYWAY");
        begins("OOM", step("a", 1, "SET k v"));
        begins("INUSE", ask("IMPORT FLUSH b"));
        assertEquals("OK", ask("IMPORT FLUSH a"));
        assertEquals("run a step 0 note  failure  has-data 0", ask("IMPORT STATUS"));
        assertEquals("OK", step("a", 1, "SET k v"));
        begins("STALE", ask("IMPORT FLUSH a"));
        assertEquals("v", ask("GET k"));
    }

    @Test
    void refusesOtherWritesUntilItEnds() {
        ask("IMPORT BEGIN a");
        step("a", 1, "SET k v");
        begins("READONLY", ask("SET k other"));
        begins("READONLY", ask("FLUSHALL"));
        ask("MULTI");
        ask("GET k");
        ask("DEL k");
        begins("v READONLY", ask("EXEC"));
        ask("IMPORT END");
        assertEquals("OK", ask("SET k other"));
    }

    @Test
    void keepsAKeyWhoseTimeTheSourceHasExtended() {
        ask("IMPORT BEGIN a");
        long soon = node.clock() + 100;
        step("a", 1, "SET lease v PXAT " + soon, "SET over v PXAT " + soon);
        node.pass(1_000);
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
    void goesOnFromASnapshotInTheMiddleOfAStep() throws IOException {
        ask("IMPORT BEGIN a");
        step("a", 1, "SET k v");
        byte[] all = encoded("RPUSH list a b c");
        piece("a", 2, all, 0, 10);
        piece("a", 2, all, 10, 20);
        node = DirectNode.restored(node.snapshot());
        begins("READONLY", ask("DEL k"));
        begins("STALE", piece("a", 2, all, 10, 20));
        assertEquals("0", ask("LLEN list"));
        assertEquals("OK", piece("a", 2, all, 20, all.length));
        assertEquals("a b c", ask("LRANGE list 0 -1"));
    }

    @Test
    void stopsBeforeAStepWithACommandThatItLacks() {
        ask("IMPORT BEGIN a");
        assertEquals(
                "ERR the source has sent 'hpexpireat', which Huck lacks", step("a", 1, "SET k v", "HPEXPIREAT h 1"));
        assertEquals("run a step 0 note  failure  has-data 0", ask("IMPORT STATUS"));
    }

    @Test
    void takesNothingMoreAfterACommandHasFailed() {
        ask("IMPORT BEGIN a");
        begins("ERR the copy can't go on, as 'lpush n' has failed", step("a", 1, "INCR n", "LPUSH n a"));
        begins("STALE", step("a", 1, "INCR n"));
        assertEquals("1", ask("GET n"));
    }

    @Test
    void answersDamagedStepsWithErrors() {
        Random random = new Random(1);
        byte[] whole = encoded("SELECT 1", "RPUSH list a b", "SET k v");
        for (int round = 0; round < 2_000; round++) {
            ask("IMPORT BEGIN run" + round + " ANYWAY");
            byte[] bytes = RestoreTest.damaged(whole, random);
            String reply = piece("run" + round, 1, bytes, 0, bytes.length);
            assertTrue(reply.equals("OK") || reply.startsWith("ERR "), reply);
        }
    }
}
