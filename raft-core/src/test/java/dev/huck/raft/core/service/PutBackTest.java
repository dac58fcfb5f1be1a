package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.contract.ReplicationErrors;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.testing.Shell.Guest;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an element popped for a client that never receives it is pushed back. */
class PutBackTest extends WithPops {
    @Test
    void pushThatIsInTheLogBeforeTheNewsThatTheClientHasLeftIsNotLost() {
        Guest gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.commit("push a");
        assertLeft("[a]");
    }

    @Test
    void clientThatSendsNoMoreWhileItWaitsGetsNothing() {
        Guest gone = shell.connect().send("pop 0", "push later");
        received(gone);
        shell.commit("push a");
        gone.session.inputEnded();
        assertEquals("", received(gone));
        assertTrue(gone.connection.closed);
        assertEquals(0, gone.connection.replies().mark(), "a later reply would be taken for that of the pop");
        assertLeft("[a]");
    }

    @Test
    void clientThatLeavesBeforeItsCommandIsCommittedTakesNothing() {
        received(shell.connect().send("push a"));
        Guest gone = shell.connect().send("pop 0");
        shell.stage.run();
        gone.session.closed();
        assertLeft("[a]");
    }

    @Test
    void clientThatSendsNoMoreWhileItsCommandIsSentToTheNextLeaderGetsNothing() {
        shell.configure(3);
        Guest gone = shell.connect().send("pop 0");
        received(gone);
        shell.beginTerm();
        shell.commit("push a");
        shell.stage.run();
        gone.session.inputEnded();
        shell.commit(shell.loop.take());
        assertEquals("", received(gone));
        assertLeft("[a]");
    }

    @Test
    void elementsKeepTheirOrder() {
        Guest first = shell.connect().send("pop 0");
        Guest second = shell.connect().send("pop 0");
        received(second);
        first.session.closed();
        second.session.closed();
        shell.commit("push a", "push b", "push c");
        assertLeft("[a, b, c]");
    }

    @Test
    void nextClientGetsIt() {
        Guest gone = shell.connect().send("pop 0");
        Guest next = shell.connect().send("pop 0");
        received(next);
        gone.session.closed();
        shell.commit("push a");
        assertLeft("[]");
        assertEquals("$a", received(next));
    }

    @Test
    void whatAClientHasGotStaysTaken() {
        Guest guest = shell.connect().send("pop 0");
        received(guest);
        shell.commit("push a");
        assertEquals("$a", received(guest));
        guest.session.closed();
        assertLeft("[]");
    }

    @Test
    void commandThatIsCommittedAfterItsTimeoutTakesNothing() {
        Operation late = timedOut();
        shell.commit("push a");
        shell.commitForwarded(late);
        assertLeft("[a]");
    }

    /** With the Ratis engine, no node sweeps blocked commands that have no client. */
    @Test
    void commandThatBeginsToWaitAfterItsTimeoutIsCancelled() {
        shell.loop.leadsSince = Long.MAX_VALUE;
        shell.commitForwarded(timedOut());
        assertLeft("[]");
        assertTrue(shell.wiring.replicatedClients().waiting().isEmpty());
    }

    @Test
    void commandThatIsServedBetweenItsTimeoutAndItsCancellationTakesNothing() {
        shell.commitForwarded(timedOut());
        shell.commit("push a");
        assertLeft("[a]");
    }

    /** Submits a pop that times out, and returns its operation so that the test can commit it late. */
    private Operation timedOut() {
        shell.configure(3);
        Guest guest = shell.connect().send("pop 0");
        shell.stage.run();
        Operation pop = shell.loop.take();
        Command command = pop.command;
        shell.machines.fail(List.of(pop), ReplicationErrors.UNKNOWN);
        assertTrue(guest.received().startsWith("-UNKNOWN"));
        pop.command = command;
        return pop;
    }

    @Test
    void followerPutsBackWhatIsTakenBeforeTheLeaderHearsThatTheClientHasLeft() {
        Guest gone = waitsAtLeader();
        Operation pop = gone.session.replies().waitingAtLeader;
        gone.session.closed();
        shell.machines.fail(List.of(pop), ReplicationErrors.UNKNOWN);
        shell.commit("push a");
        assertLeft("[a]");
    }

    @Test
    void followerPutsBackWhatTheLeaderAnswersAfterTheClientHasLeft() {
        Guest gone = waitsAtLeader();
        Operation pop = gone.session.replies().waitingAtLeader;
        gone.session.inputEnded();
        relay(pop, reply -> reply.text("a"));
        assertEquals("", gone.received());
        shell.commit("push a");
        assertLeft("[a]");
    }

    @Test
    void followerPutsBackWhatDidNotHaveToWait() {
        Guest gone = forwarding();
        gone.session.closed();
        assertPutBackAfter(reply -> reply.text("a"));
    }

    @Test
    void followerPutsBackWhatIsTooLongForTheLeaderToSend() {
        Guest guest = forwarding();
        assertPutBackAfter(reply -> reply.error(ReplyGuard.TOO_LONG));
        assertTrue(guest.received().startsWith("-NOREPLY"));
    }

    private void assertPutBackAfter(Consumer<ReplyBytes> answer) {
        Operation pop = shell.loop.take();
        Command command = pop.command;
        relay(pop, answer);
        pop.command = command;
        shell.commit("push a");
        shell.commitForwarded(pop);
        assertLeft("[a]");
    }

    @Test
    void whatAFollowerHasPassedOnStaysTaken() {
        Guest guest = waitsAtLeader();
        relay(guest.session.replies().waitingAtLeader, reply -> reply.text("a"));
        assertEquals("$a", guest.received());
        guest.session.closed();
        shell.commit("push a");
        assertLeft("[]");
    }

    /** Only the client's own node knows which replies the client has received. */
    @Test
    void nothingIsPutBackForTheClientOfAnotherNode() {
        shell.commit("pop 0", "push a");
        assertLeft("[]");
    }

    @Test
    void machineThatIsRebuiltPutsNothingBackTwice() {
        pushThatIsInTheLogBeforeTheNewsThatTheClientHasLeftIsNotLost();
        shell.machines.standsAlone(1, 0, false);
        shell.stage.pass(1_000_000_000L);
        shell.replayAfter(0);
        assertLeft("[a]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLUSTERDOWN no leader", ReplicationErrors.UNKNOWN})
    void writeThatWasNotDoneIsSentAgain(String error) {
        fail(unpop(), error);
        assertLeft("[a]");
    }

    @Test
    void writeIsGivenUpAfterAMinute() {
        fail(failsFor(59, unpop()), "CLUSTERDOWN no leader");
        assertLeft("[a]");
        received(shell.connect().send("pop 0"));
        assertNull(failsFor(70, unpop()));
        assertLeft("[]");
    }

    @Test
    void writeIsNotGivenUpWithAnEarlierOne() {
        Operation first = failsFor(40, unpop());
        Guest gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.stage.run();
        List<Operation> cancel = List.copyOf(shell.loop.submitted);
        shell.loop.submitted.clear();
        shell.commit("push b");
        shell.commit(cancel.toArray(Operation[]::new));
        fail(failsFor(40, first), "CLUSTERDOWN no leader");
        assertLeft("[b]");
    }

    /** Fails a write and its retries for the given time. Returns the next attempt; null if the write was given up. */
    private Operation failsFor(int seconds, Operation write) {
        long end = shell.environment.nanoTime() + seconds * 1_000_000_000L;
        while (write != null && shell.environment.nanoTime() < end) {
            shell.machines.fail(List.of(write), "CLUSTERDOWN no leader");
            for (int i = 0; i < 1000 && shell.loop.submitted.isEmpty(); i++) {
                shell.stage.run();
                shell.stage.pass(1_000_000);
            }
            write = shell.loop.submitted.isEmpty() ? null : shell.loop.take();
        }
        return write;
    }

    @Test
    void writeThatWasDoneWithoutAnAnswerIsNotDoneAgain() {
        doneWithoutAnAnswer();
        assertLeft("[a]");
    }

    @Test
    void writeThatMayBeDoneIsNotSentInAnotherSession() {
        Command done = doneWithoutAnAnswer();
        Operation again = shell.loop.take();
        assertEquals(":1", received(shell.connect().send("raft session close " + done.string(2))));
        shell.commit(again);
        assertLeft("[a]");
    }

    private Command doneWithoutAnAnswer() {
        Operation unpop = unpop();
        Command command = unpop.command;
        fail(unpop, ReplicationErrors.UNKNOWN);
        unpop.command = command;
        shell.commitForwarded(unpop);
        return command;
    }

    @Test
    void sessionIsClosedAfterwards() {
        pushThatIsInTheLogBeforeTheNewsThatTheClientHasLeftIsNotLost();
        assertEquals(0, shell.wiring.replicatedClients().sessions().size());
    }

    /** Returns a submitted but uncommitted write that pushes an element back. */
    private Operation unpop() {
        Guest gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.commit("push a");
        settle();
        shell.commitAll();
        settle();
        return shell.loop.take();
    }
}
