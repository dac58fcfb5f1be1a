package dev.huck.runtime.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the node handles an exception from the state machine in routing, in writes, in reads and in replies. */
final class StateMachineFaultTest {
    private static final String REBUILDING = "-MACHINE this node's state is being rebuilt after a failure at index 2"
            + " (see the log of the node); nothing was done, ask another node or try again later";

    private CommandProcessingFixture shell;
    private TestClient client;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    private String count() {
        return shell.connect().read(Consistency.LOW, "get").received();
    }

    @Test
    void commandExceptionInWriteBecomesItsReply() {
        client.send("fails");
        shell.commitAll();
        assertEquals("-WRONGTYPE no", client.received());
        assertEquals(List.of("applied 1"), shell.loop.calls);
    }

    @Test
    void runtimeExceptionInWriteGivesInternalErrorAndKeepsChanges() {
        client.send("faulty");
        shell.commitAll();
        assertEquals("-ERR internal error at index 1 (see the log of the node)", client.received());
        assertEquals(":1000", count());
    }

    @ParameterizedTest
    @ValueSource(strings = {"needroute", "needwrite", "needreply", "needread"})
    void missingArgumentGivesArityErrorInEveryPhase(String command) {
        client.read(Consistency.LOW, command);
        shell.commitAll();
        assertEquals("-ERR wrong number of arguments for '" + command + "' command", client.received());
    }

    @Test
    void exceptionInResponderFailsOnlyThatCommand() {
        client.send("badreply", "inc");
        shell.commitAll();
        assertEquals("-ERR internal error in the reply (see the log of the node) :2", client.received());
    }

    @ParameterizedTest
    @ValueSource(strings = {"noreply", "tworeplies"})
    void wrongNumberOfRepliesDoesNotShiftLaterReplies(String command) {
        client.send(command, "inc");
        shell.commitAll();
        assertEquals("-ERR internal error in the reply (see the log of the node) :2", client.received());
    }

    @Test
    void errorInReadFailsOnlyThatCommand() {
        client.read(Consistency.LOW, "badread");
        assertEquals("-ERR internal error in the read (see the log of the node)", client.received());
        assertEquals(":0", count());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bug", "twice", "nothing"})
    void routingFailureIsAnsweredAndNothingIsProposed(String command) {
        client.send(command);
        assertEquals(
                "-ERR internal error before the command was taken on (see the log of the node)",
                client.connection.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void fullHeapDuringRoutingIsNoFaultOfTheMachine() {
        client.send("noroom");
        String reply = client.connection.received();
        assertTrue(reply.contains("OOM the heap has no room to check this command"), reply);
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void commandRoutedAsWriteThatDoesNotWriteAtApplyGetsError() {
        client.send("forgetful");
        shell.commitAll();
        assertEquals(
                "-ERR the machine did not write for 'forgetful' at index 1: its replicated pass must call 'write' as"
                        + " its routing pass did",
                client.received());
    }

    @Test
    void loggedWriteThatThisProgramTakesForAReadStopsTheNode() {
        HuckException stop = assertThrows(HuckException.StartFailed.class, () -> {
            shell.commit("get", "inc");
            shell.manualThread.run();
        });
        assertTrue(stop.getMessage().contains("'get' at position 1:0 of the log"), stop.getMessage());
        assertEquals(0, shell.machines.appliedIndex());
    }

    @ParameterizedTest
    @ValueSource(strings = {"error", "ioerror", "hidden"})
    void nonDeterministicFailureStopsMachineBeforeThatEntry(String command) {
        shell.commit("inc");
        client.send(command);
        shell.commitAll();
        client.received();
        shell.commit("inc");
        shell.manualThread.run();
        assertEquals(1, shell.machines.appliedIndex());
        assertTrue(shell.loop.calls.get(0).startsWith("failed 2 "), shell.loop.calls.toString());
    }

    @Test
    void writeWhoseEntryIsNotAppliedIsAnsweredUnknown() {
        shell.commit("inc");
        client.send("inc", "error", "inc");
        shell.commitAll();
        String unknown =
                "-UNKNOWN the command is committed at index 2, but this node's machine failed before its result"
                        + " was known; check whether it was applied before retrying";
        // The first write's result is known, because the entry is committed and all nodes compute the same result.
        assertEquals(":2 " + unknown + " " + unknown, client.received());
    }

    @Test
    void failedMachineServesNothingFromItsState() {
        shell.commit("inc");
        client.send("get");
        shell.machines.readReady(List.of(shell.loop.take()), 2, 0);
        shell.commit("error");
        assertEquals(REBUILDING, client.received());
        assertEquals(REBUILDING, count());
        assertEquals(REBUILDING, client.send("inc").received());
        assertEquals(REBUILDING, client.read(Consistency.HIGH, "get").received());
        assertEquals("+PONG", client.send("PING").received());
    }

    @Test
    void machineIsRebuiltAndContinuesOnceCauseIsGone() {
        shell.commit("inc");
        shell.commit("error");
        shell.commit("inc");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(100_000_000L);
        assertTrue(shell.loop.calls.contains("restarted 0"));
        shell.replayAfter(0);
        assertEquals(":3", count());
        assertEquals(3, shell.machines.appliedIndex());
    }

    @Test
    void divergenceTakesMachineOutOfServiceAfterEarlierRebuild() {
        shell.commit("inc");
        shell.commit("error");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(100_000_000L);
        shell.machines.onLocalDivergence(1, 0, true);
        shell.manualThread.run();
        int restarted = shell.loop.calls.indexOf("restarted 0");
        assertTrue(restarted >= 0 && restarted < shell.loop.calls.indexOf("distrusted"), shell.loop.calls.toString());
        assertTrue(count().startsWith("-MACHINE this node's state differs"));
    }

    @Test
    void machineIsRebuiltFromItsLastSnapshot() {
        shell.commit("inc", "inc");
        shell.takeSnapshot();
        shell.manualThread.run();
        shell.files.run();
        shell.commit("error");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(100_000_000L);
        assertTrue(shell.loop.calls.contains("restarted 1"));
        assertEquals(":2", count());
    }

    @Test
    void failingEntryIsRetriedWithExponentialBackoffAndNeverSkipped() {
        shell.commit("error");
        shell.manualThread.run();
        long pause = 100_000_000L;
        for (int i = 0; i < 10; i++) {
            shell.manualThread.advanceTime(pause - 1);
            assertFalse(shell.loop.calls.contains("restarted 0"), "too early, attempt " + i);
            shell.manualThread.advanceTime(1);
            assertTrue(shell.loop.calls.contains("restarted 0"), "too late, attempt " + i);
            shell.loop.calls.clear();
            shell.replayAfter(0);
            shell.manualThread.run();
            assertEquals(0, shell.machines.appliedIndex());
            pause = Math.min(2 * pause, 10_000_000_000L);
        }
    }

    @Test
    void backoffResetsOnceFailingEntryIsApplied() {
        shell.commit("error");
        shell.manualThread.run();
        for (int i = 0; i < 3; i++) {
            shell.manualThread.advanceTime(10_000_000_000L);
            shell.replayAfter(0);
            shell.manualThread.run();
        }
        shell.broken = false;
        shell.manualThread.advanceTime(10_000_000_000L);
        shell.replayAfter(0);
        shell.manualThread.run();
        shell.broken = true;
        shell.commit("error");
        shell.manualThread.run();
        shell.loop.calls.clear();
        shell.manualThread.advanceTime(100_000_000L);
        assertEquals(List.of("restarted 0", "applied 0"), shell.loop.calls);
    }

    @Test
    void entriesInFlightToFailedMachineAreNotAppliedTwice() {
        shell.commit("inc");
        shell.commit("error");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(100_000_000L);
        shell.commit("inc");
        shell.replayAfter(0);
        shell.replayAfter(0);
        assertEquals(":3", count());
    }

    @Test
    void connectionNeverSeesOlderStateAfterRebuild() {
        assertEquals("+OK", client.send("raft read low").received());
        shell.commit("inc");
        assertEquals(":1", client.send("get").received());
        shell.commit("error");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(100_000_000L);
        assertEquals("", client.send("get").received());
        shell.replayAfter(0);
        assertEquals(":2", client.received());
    }

    @Test
    void pendingReadUsesRebuiltMachineInstance() {
        client.send("get");
        QueuedClientCommand read = shell.loop.take();
        shell.commit("error");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(100_000_000L);
        shell.machines.readReady(List.of(read), 1, 0);
        shell.replayAfter(0);
        assertEquals(":1", client.received());
    }

    @Test
    void entryOfNewerVersionFailsMachineInsteadOfBeingSkipped() {
        LogEntry newer = new LogEntry(1, 1, new byte[] {99, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0});
        java.util.ArrayList<QueuedClientCommand[]> none = new java.util.ArrayList<>();
        none.add(null);
        shell.machines.apply(List.of(newer), none, true);
        shell.manualThread.run();
        assertEquals(0, shell.machines.appliedIndex());
        assertTrue(shell.loop.calls.get(0).startsWith("failed 1 "));
    }

    /**
     * Otherwise the consensus core, reset by an outdated restart notification, would wait forever for entries that are
     * long applied.
     */
    @Test
    void redeliveredEntriesCauseAppliedIndexToBeReportedAgain() {
        client.send("inc");
        shell.commitAll();
        assertEquals(":1", client.received());
        shell.replayAfter(0);
        client.received();
        assertEquals(List.of("applied 1", "applied 1"), shell.loop.calls);
    }

    @Test
    void undecodableEntryTakesMachineOutOfService() {
        LogEntry unreadable = new LogEntry(1, shell.term, new byte[] {LogEntryCodec.CONFIGURATION});
        shell.machines.apply(List.of(unreadable), Collections.singletonList(null), true);
        assertThrows(RuntimeException.class, shell.manualThread::run);
        assertTrue(count().startsWith("-MACHINE this node has failed"));
    }
}
