package dev.huck.example.clone;

import static dev.huck.example.clone.ExpectedResults.array;
import static dev.huck.example.clone.ExpectedResults.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Result;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that transactions follow the rules of Redis, and how they are written to the log. */
class TransactionCommandsTest {
    private static final Result OK = new Result.Simple("OK");
    private static final Result QUEUED = new Result.Simple("QUEUED");
    private static final Result NIL = new Result.Nil();
    private static final Result ABORTED =
            new Result.Error("EXECABORT Transaction discarded because of previous errors.");

    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
    private final TestCommandSender client = node.connect();
    private final TestCommandSender other = node.connect();

    @Test
    void queuedCommandsAreOneLogEntryAndRunTogether() {
        assertEquals(OK, client.line("MULTI"));
        assertEquals(QUEUED, client.line("SET a 1"));
        assertEquals(QUEUED, client.line("INCR a"));
        assertEquals(QUEUED, client.line("GET a"));
        assertEquals(NIL, other.line("GET a"));
        assertEquals(0, node.log().size());
        assertEquals(array(OK, new Result.Int(2), bulk("2")), client.line("EXEC"));
        assertEquals(1, node.log().size());
        assertEquals(new Result.Error("ERR EXEC without MULTI"), client.line("EXEC"));
    }

    @Test
    void failingCommandDoesNotStopTheRestOfTheTransaction() {
        client.line("MULTI");
        client.line("SET a x");
        assertEquals(QUEUED, client.line("INCR a"));
        assertEquals(QUEUED, client.line("LPUSH a 1"));
        assertEquals(QUEUED, client.line("EXPIRE a 1 NX XX"));
        client.line("APPEND a y");
        Result.Array replies = (Result.Array) client.line("EXEC");
        assertEquals(OK, replies.elements().get(0));
        assertEquals(
                new Result.Error("ERR value is not an integer or out of range"),
                replies.elements().get(1));
        assertEquals(new Result.Int(2), replies.elements().get(4));
        assertEquals(bulk("xy"), client.line("GET a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"FOO", "SET a", "CONFIG FOO", "CONFIG GET", "MULTI x", "WATCH", "DISCARD now"})
    void commandThatCannotBeQueuedAbortsTheTransaction(String line) {
        client.line("MULTI");
        client.line("SET a 1");
        assertEquals(true, client.line(line).isError());
        assertEquals(ABORTED, client.line("EXEC"));
        assertEquals(NIL, client.line("GET a"));
    }

    @ParameterizedTest
    @CsvSource({"MULTI, MULTI calls can not be nested", "WATCH a, WATCH inside MULTI is not allowed"})
    void nestedMultiAndWatchInsideMultiDoNotAbortTheTransaction(String line, String error) {
        client.line("MULTI");
        assertEquals(new Result.Error("ERR " + error), client.line(line));
        client.line("SET a 1");
        assertEquals(array(OK), client.line("EXEC"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SET a 1", "EXPIRE a 100", "DEL a", "FLUSHALL", "RENAME a c", "SET missing 1", "RENAME a missing"
            })
    void execDoesNothingIfAWatchedKeyHasChanged(String change) {
        client.line("MSET a 1 b 1");
        client.line("WATCH b a missing");
        other.line(change);
        client.line("MULTI");
        client.line("SET done 1");
        assertEquals(NIL, client.line("EXEC"));
        assertEquals(NIL, client.line("GET done"));
        client.line("MULTI");
        assertEquals(array(), client.line("EXEC"), "the keys are watched once");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"GET a", "SET a 1 NX", "DEL missing", "LREM l 0 x", "SET b 1", "EXPIRE missing 1", "PERSIST a"})
    void commandThatChangesNoWatchedKeyDoesNotAbortTheTransaction(String line) {
        client.line("SET a 1");
        client.line("RPUSH l 1");
        client.line("WATCH a l missing");
        other.line(line);
        client.line("MULTI");
        assertEquals(array(), client.line("EXEC"));
    }

    @Test
    void watchedKeyCountsAsChangedOnlyIfItExpiresAfterWatch() {
        for (boolean isRemoved : new boolean[] {false, true}) {
            client.line("SET a 1 PX 100");
            client.line("WATCH a");
            node.advanceClock(101);
            if (isRemoved) {
                node.tick();
            }
            client.line("MULTI");
            assertEquals(NIL, client.line("EXEC"), "expired since");

            client.line("SET a 1 PX 100");
            node.advanceClock(101);
            client.line("WATCH a");
            if (isRemoved) {
                node.tick();
            }
            client.line("MULTI");
            assertEquals(array(), client.line("EXEC"), "had expired before");
        }
    }

    @Test
    void flushDoesNotAbortAWatchOnAKeyThatNeverExisted() {
        client.line("WATCH missing");
        other.line("SET a 1");
        other.line("FLUSHALL");
        client.line("MULTI");
        assertEquals(array(), client.line("EXEC"));
    }

    @Test
    void snapshotContainsTheKeyChangeTimesForWatch() throws Exception {
        client.line("SET a 1");
        client.line("WATCH a");
        other.line("SET a 1");
        client.line("MULTI");
        client.line("EXEC");
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        assertEquals(NIL, restored.apply(node.log().get(node.log().size() - 1)).result());
    }

    /** The internal transaction command is not meant for clients, but a client can still send it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "x",
                "-1 5",
                "1 a",
                "1 a x",
                "0 2 SET",
                "0 99999999999 SET",
                "0 -1 SET",
                "0 1 GET a 5",
                "9999999999"
            })
    void malformedInternalTransactionCommandIsRefused(String arguments) {
        assertEquals(true, client.line("transaction " + arguments).isError());
        assertEquals(0, node.log().size());
    }

    /** While memory is full, the node refuses commands that have the flag {@code may_grow}. */
    @ParameterizedTest
    @CsvSource({
        "DEL a, false",
        "LPOP a, false",
        "GET a, false",
        "PUBLISH a b, false",
        "EVAL_RO return 0, false",
        "EVAL return 0, true",
        "FCALL f 0, true",
        "SET a 1, true",
        "LPUSH a 1, true"
    })
    void transactionNeedsMemoryIfOneOfItsCommandsDoes(String line, boolean needsMemory) {
        client.line("MULTI");
        client.line("DEL b");
        client.line(line);
        client.line("EXEC");
        Command logged = Command.decode(ByteBuffer.wrap(node.log().get(0).command()));
        CommandSpec spec = new CloneMachine().commands().spec(logged);
        assertEquals(needsMemory, spec.flags().contains("may_grow"));
    }

    @Test
    void leanTransactionRefusesACommandThatNeedsMemory() {
        assertEquals(true, client.line("lean-transaction 0 2 SET a 1").isError());
        assertEquals(0, node.log().size());
    }

    @Test
    void errorNamesOlderMembersWhenTheyLackTheCommand() {
        node.version(1);
        Result older =
                new Result.Error("ERR not done: some nodes of this cluster are older and lack this command, or an"
                        + " option of it; update them, then try again");
        assertEquals(older, client.line("RPUSH a 1"));
        client.line("MULTI");
        client.line("SET a 1");
        assertEquals(older, client.line("EXEC"));
        assertEquals(0, node.log().size());
    }

    /** The error must match that of the first release, because nodes compare their results. */
    @Test
    void commandLoggedBeforeTheUpgradeFailsAsInTheFirstRelease() {
        node.version(1);
        node.hasJustStarted();
        assertEquals(
                new Result.Error("ERR unknown command 'RPUSH', with args beginning with: 'a' '1' "),
                client.line("RPUSH a 1"));
        assertEquals(new Result.Error("ERR syntax error"), client.line("SET a 1 EX 10"));
        assertEquals(2, node.log().size());
    }

    @Test
    void transactionCannotContainAnotherTransaction() {
        Result refused = ((Result.Array) node.send(Command.of("transaction", 0, 1, "transaction", 0)))
                .elements()
                .get(0);
        assertEquals(new Result.Error("ERR 'transaction' can't be a part of a transaction"), refused);
    }

    @Test
    void oversizedTransactionIsRefusedBeforeItReachesTheLog() {
        client.line("MULTI");
        byte[] large = new byte[40 << 20];
        assertEquals(QUEUED, client.send("SET", "a", large));
        assertEquals(new Result.Error("ERR the transaction is longer than 64 MB"), client.send("SET", "b", large));
        assertEquals(ABORTED, client.line("EXEC"));
    }
}
