package dev.huck.runtime.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ReplicationErrors;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an element popped for a client that never receives it is pushed back. */
class UndeliveredPopTest extends PopDeliveryTestBase {
    @Test
    void elementPushedBeforeCancellationIsCommittedIsNotLost() {
        TestClient gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.commit("push a");
        assertQueueHolds("[a]");
    }

    @Test
    void halfClosedBlockedClientGetsNoElement() {
        TestClient gone = shell.connect().send("pop 0", "push later");
        received(gone);
        shell.commit("push a");
        gone.session.inputEnded();
        assertEquals("", received(gone));
        assertTrue(gone.connection.closed);
        assertEquals(0, gone.connection.replies().mark(), "a later reply would be taken for that of the pop");
        assertQueueHolds("[a]");
    }

    @Test
    void clientThatDisconnectsBeforeCommitConsumesNoElement() {
        received(shell.connect().send("push a"));
        TestClient gone = shell.connect().send("pop 0");
        shell.manualThread.run();
        gone.session.closed();
        assertQueueHolds("[a]");
    }

    @Test
    void clientThatHalfClosesDuringResubmissionGetsNoElement() {
        shell.configure(3);
        TestClient gone = shell.connect().send("pop 0");
        received(gone);
        shell.beginTerm();
        shell.commit("push a");
        shell.manualThread.run();
        gone.session.inputEnded();
        shell.commit(shell.loop.take());
        assertEquals("", received(gone));
        assertQueueHolds("[a]");
    }

    @Test
    void pushedBackElementsKeepTheirOrder() {
        TestClient first = shell.connect().send("pop 0");
        TestClient second = shell.connect().send("pop 0");
        received(second);
        first.session.closed();
        second.session.closed();
        shell.commit("push a", "push b", "push c");
        assertQueueHolds("[a, b, c]");
    }

    @Test
    void pushedBackElementGoesToNextBlockedClient() {
        TestClient gone = shell.connect().send("pop 0");
        TestClient next = shell.connect().send("pop 0");
        received(next);
        gone.session.closed();
        shell.commit("push a");
        assertQueueHolds("[]");
        assertEquals("$a", received(next));
    }

    @Test
    void deliveredElementIsNotPushedBack() {
        TestClient guest = shell.connect().send("pop 0");
        received(guest);
        shell.commit("push a");
        assertEquals("$a", received(guest));
        guest.session.closed();
        assertQueueHolds("[]");
    }

    @Test
    void popCommittedAfterItsTimeoutConsumesNoElement() {
        QueuedClientCommand late = timedOut();
        shell.commit("push a");
        shell.commitAnswered(late, Command.of("pop", "0"));
        assertQueueHolds("[a]");
    }

    /** With the Ratis engine, no node sweeps blocked commands that have no client. */
    @Test
    void commandThatBlocksAfterItsTimeoutIsCancelled() {
        shell.loop.leadsSince = Long.MAX_VALUE;
        shell.commitAnswered(timedOut(), Command.of("pop", "0"));
        assertQueueHolds("[]");
        assertTrue(shell.wiring.replicatedClients().blockedCommands().isEmpty());
    }

    @Test
    void popServedBetweenTimeoutAndCancellationConsumesNoElement() {
        shell.commitAnswered(timedOut(), Command.of("pop", "0"));
        shell.commit("push a");
        assertQueueHolds("[a]");
    }

    /** Submits a pop that times out, and returns its operation so that the test can commit it late. */
    private QueuedClientCommand timedOut() {
        shell.configure(3);
        TestClient guest = shell.connect().send("pop 0");
        shell.manualThread.run();
        QueuedClientCommand pop = shell.loop.take();
        shell.machines.fail(List.of(pop), ReplicationErrors.UNKNOWN);
        assertTrue(guest.received().startsWith("-UNKNOWN"));
        return pop;
    }

    @Test
    void followerPushesBackElementPoppedBeforeLeaderLearnsOfDisconnect() {
        TestClient gone = blockedAtLeader();
        QueuedClientCommand pop = gone.session.home().replies().blockedAtLeader();
        gone.session.closed();
        shell.machines.fail(List.of(pop), ReplicationErrors.UNKNOWN);
        shell.commit("push a");
        assertQueueHolds("[a]");
    }

    @Test
    void followerPushesBackElementThatLeaderSendsAfterDisconnect() {
        TestClient gone = blockedAtLeader();
        QueuedClientCommand pop = gone.session.home().replies().blockedAtLeader();
        gone.session.inputEnded();
        relay(pop, reply -> reply.text("a"));
        assertEquals("", gone.received());
        shell.commit("push a");
        assertQueueHolds("[a]");
    }

    @Test
    void followerPushesBackElementOfPopThatNeverBlocked() {
        TestClient gone = forwardedPop();
        gone.session.closed();
        assertPutBackAfter(reply -> reply.text("a"));
    }

    @Test
    void followerPushesBackElementTooLongForLeaderToSend() {
        TestClient guest = forwardedPop();
        assertPutBackAfter(reply -> reply.error(ExactlyOneReplyGuard.TOO_LONG));
        assertTrue(guest.received().startsWith("-NOREPLY"));
    }

    private void assertPutBackAfter(Consumer<ReplyCodec> answer) {
        QueuedClientCommand pop = shell.loop.take();
        Command command = pop.command();
        relay(pop, answer);
        shell.commit("push a");
        shell.commitAnswered(pop, command);
        assertQueueHolds("[a]");
    }

    @Test
    void elementDeliveredByFollowerIsNotPushedBack() {
        TestClient guest = blockedAtLeader();
        relay(guest.session.home().replies().blockedAtLeader(), reply -> reply.text("a"));
        assertEquals("$a", guest.received());
        guest.session.closed();
        shell.commit("push a");
        assertQueueHolds("[]");
    }

    /** Only the client's own node knows which replies the client has received. */
    @Test
    void nodePushesNothingBackForAnotherNodesClient() {
        shell.commit("pop 0", "push a");
        assertQueueHolds("[]");
    }

    @Test
    void rebuiltMachineDoesNotPushBackTwice() {
        elementPushedBeforeCancellationIsCommittedIsNotLost();
        shell.machines.onLocalDivergence(1, 0, false);
        shell.manualThread.advanceTime(1_000_000_000L);
        shell.replayAfter(0);
        assertQueueHolds("[a]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLUSTERDOWN no leader", ReplicationErrors.UNKNOWN})
    void failedPushBackIsRetried(String error) {
        fail(pendingPushBack(), error);
        assertQueueHolds("[a]");
    }

    @Test
    void pushBackIsGivenUpAfterAMinute() {
        fail(failFor(59, pendingPushBack()), "CLUSTERDOWN no leader");
        assertQueueHolds("[a]");
        received(shell.connect().send("pop 0"));
        assertNull(failFor(70, pendingPushBack()));
        assertQueueHolds("[]");
    }

    @Test
    void pushBackIsNotGivenUpTogetherWithEarlierPushBack() {
        QueuedClientCommand first = failFor(40, pendingPushBack());
        TestClient gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.manualThread.run();
        List<QueuedClientCommand> cancel = List.copyOf(shell.loop.submitted);
        shell.loop.submitted.clear();
        shell.commit("push b");
        shell.commit(cancel.toArray(QueuedClientCommand[]::new));
        fail(failFor(40, first), "CLUSTERDOWN no leader");
        assertQueueHolds("[b]");
    }

    /** Fails a write and its retries for the given time. Returns the next attempt; null if the write was given up. */
    private QueuedClientCommand failFor(int seconds, QueuedClientCommand write) {
        long end = shell.environment.nanoTime() + seconds * 1_000_000_000L;
        while (write != null && shell.environment.nanoTime() < end) {
            shell.machines.fail(List.of(write), "CLUSTERDOWN no leader");
            for (int i = 0; i < 1000 && shell.loop.submitted.isEmpty(); i++) {
                shell.manualThread.run();
                shell.manualThread.advanceTime(1_000_000);
            }
            write = shell.loop.submitted.isEmpty() ? null : shell.loop.take();
        }
        return write;
    }

    @Test
    void pushBackExecutedWithoutReplyIsNotRepeated() {
        executeWithoutReply();
        assertQueueHolds("[a]");
    }

    @Test
    void pushBackWithUnknownOutcomeIsNotResentInNewSession() {
        Command done = executeWithoutReply();
        QueuedClientCommand again = shell.loop.take();
        assertEquals(":1", received(shell.connect().send("raft session close " + done.string(2))));
        shell.commit(again);
        assertQueueHolds("[a]");
    }

    private Command executeWithoutReply() {
        QueuedClientCommand unpop = pendingPushBack();
        Command command = unpop.command();
        fail(unpop, ReplicationErrors.UNKNOWN);
        shell.commitAnswered(unpop, command);
        return command;
    }

    @Test
    void pushBackSessionIsClosedAfterwards() {
        elementPushedBeforeCancellationIsCommittedIsNotLost();
        assertEquals(0, shell.wiring.replicatedClients().sessions().size());
    }

    /** Returns a submitted but uncommitted write that pushes an element back. */
    private QueuedClientCommand pendingPushBack() {
        TestClient gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.commit("push a");
        settle();
        shell.commitAll();
        settle();
        return shell.loop.take();
    }
}
