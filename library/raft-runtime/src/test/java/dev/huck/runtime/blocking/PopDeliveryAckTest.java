package dev.huck.runtime.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.request.ReplicationErrors;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.TextReplySink;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests delivery acknowledgements. A pop of the element "registered" asks for an acknowledgement, which pushes the
 * element "receipt".
 */
class PopDeliveryAckTest extends PopDeliveryTestBase {
    @Test
    void ackIsSentForCommandThatDidNotBlock() {
        shell.commit("push registered");
        assertEquals("$registered", received(shell.connect().send("pop 0")));
        assertQueueHolds("[receipt]");
    }

    @Test
    void ackIsSentForCommandThatBlocked() {
        served();
        assertQueueHolds("[receipt]");
    }

    private void served() {
        TestClient guest = shell.connect().send("pop 0");
        received(guest);
        shell.commit("push registered");
        assertEquals("$registered", guest.received());
    }

    @Test
    void ackIsNotSentForFollowingCommand() {
        served();
        shell.commit("push a");
        assertEquals("$a", received(shell.connect().send("pop 0")));
        assertQueueHolds("[receipt]");
    }

    @Test
    void ackWaitsUntilReplyHasLeftProcess() {
        List<Runnable> whenSent = new ArrayList<>();
        shell.commit("push registered");
        TestClient slow = shell.connect();
        slow.connection.sending = whenSent::add;
        assertEquals("$registered", received(slow.send("pop 0")));
        assertQueueHolds("[]");
        whenSent.forEach(Runnable::run);
        assertQueueHolds("[receipt]");
    }

    /** A transport closes the connection in this way for a client that has half-closed it. */
    @Test
    void ackIsSentIfConnectionClosesRightAfterReply() {
        shell.commit("push registered");
        TestClient guest = shell.connect().send("pop 0");
        guest.session.reply(sink -> {
            guest.connection.flush();
            guest.session.closed();
        });
        guest.session.flush();
        assertEquals("$registered", received(guest));
        assertQueueHolds("[receipt]");
    }

    @Test
    void ackIsNotSentForDisconnectedClient() {
        TestClient gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.commit("push registered");
        assertQueueHolds("[registered]");
    }

    @Test
    void ackIsNotSentForReplyTruncatedByTransport() {
        shell.commit("push registered");
        TestClient guest = shell.connect();
        ((TextReplySink) guest.connection.replies()).cuts = true;
        received(guest.send("pop 0"));
        assertQueueHolds("[registered]");
    }

    @Test
    void ackIsNotSentForAnotherNodesClient() {
        shell.commit("pop 0", "push registered");
        assertQueueHolds("[]");
    }

    @Test
    void ackForBufferedReplyIsSentOnceReplyIsWritten() {
        TestClient guest = shell.connect();
        QueuedClientCommand earlier = servedOutOfTurn(guest);
        assertQueueHolds("[]");
        shell.commit(earlier);
        assertTrue(guest.received().endsWith("$registered"));
        assertQueueHolds("[a, receipt]");
    }

    @Test
    void ackIsNotSentIfClientDisconnectsBeforeBufferedReplyIsWritten() {
        TestClient gone = shell.connect();
        QueuedClientCommand earlier = servedOutOfTurn(gone);
        gone.session.closed();
        shell.commit(earlier);
        assertQueueHolds("[a]");
    }

    /** Serves a pop while an earlier command is uncommitted, and returns that earlier command. */
    private QueuedClientCommand servedOutOfTurn(TestClient guest) {
        shell.commit("push registered");
        guest.send("push a", "pop 0");
        shell.manualThread.run();
        List<QueuedClientCommand> both = List.copyOf(shell.loop.submitted);
        shell.loop.submitted.clear();
        shell.commit(both.get(1));
        assertEquals("", guest.received());
        return both.get(0);
    }

    @Test
    void followerSendsAckWhenItAnswersFromLog() {
        TestClient guest = blockedAtLeader();
        shell.commit("push registered");
        assertEquals("$registered", guest.received());
        assertQueueHolds("[receipt]");
    }

    @Test
    void followerSendsAckAfterRelayingLeadersReply() {
        TestClient guest = blockedAtLeader();
        relay(guest.session.home().replies().blockedAtLeader(), reply -> reply.text("registered"));
        assertEquals("$registered", guest.received());
        shell.commit("push registered");
        assertQueueHolds("[receipt]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followerSendsAckIfLeaderRepliedBeforeLocalApply(boolean waits) {
        forwardedPop();
        QueuedClientCommand pop = shell.loop.take();
        Command command = pop.command();
        relay(pop, reply -> reply.text("registered"));
        if (waits) {
            shell.commitAnswered(pop, command);
            shell.commit("push registered");
        } else {
            shell.commit("push registered");
            shell.commitAnswered(pop, command);
        }
        assertQueueHolds("[receipt]");
    }

    @Test
    void followerSendsAckEvenIfItDidNotKnowMembersYet() {
        shell.loop.forwards = true;
        shell.connect().send("pop 0");
        shell.manualThread.run();
        QueuedClientCommand pop = shell.loop.take();
        Command command = pop.command();
        relay(pop, reply -> reply.text("registered"));
        shell.configure(3);
        shell.commit("push registered");
        shell.commitAnswered(pop, command);
        assertQueueHolds("[receipt]");
    }

    @Test
    void ackIsPendingUntilItIsApplied() {
        assertFalse(shell.machines.hasPendingDeliveryAcks());
        served();
        assertTrue(shell.machines.hasPendingDeliveryAcks());
        settle();
        settle();
        assertTrue(shell.machines.hasPendingDeliveryAcks());
        assertQueueHolds("[receipt]");
        assertFalse(shell.machines.hasPendingDeliveryAcks());
    }

    @Test
    void followerSendsNoAckForReplyTruncatedByTransport() {
        TestClient guest = blockedAtLeader();
        ((TextReplySink) guest.connection.replies()).cuts = true;
        relay(guest.session.home().replies().blockedAtLeader(), reply -> reply.text("registered"));
        shell.commit("push registered");
        assertQueueHolds("[registered]");
    }

    @Test
    void followerSendsNoAckForTooLongReply() {
        TestClient guest = blockedAtLeader();
        relay(guest.session.home().replies().blockedAtLeader(), reply -> reply.error(ExactlyOneReplyGuard.TOO_LONG));
        shell.commit("push registered");
        assertQueueHolds("[registered]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLUSTERDOWN no leader", ReplicationErrors.UNKNOWN})
    void failedAckIsRetried(String error) {
        served();
        settle();
        settle();
        fail(shell.loop.take(), error);
        assertQueueHolds("[receipt]");
    }
}
