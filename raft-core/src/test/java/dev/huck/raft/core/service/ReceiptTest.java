package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.contract.ReplicationErrors;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.testing.Shell.Guest;
import dev.huck.raft.core.testing.TextSink;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests delivery acknowledgements. A pop of the element "registered" asks for an acknowledgement, which pushes the
 * element "receipt".
 */
class ReceiptTest extends WithPops {
    @Test
    void isSentForACommandThatDidNotWait() {
        shell.commit("push registered");
        assertEquals("$registered", received(shell.connect().send("pop 0")));
        assertLeft("[receipt]");
    }

    @Test
    void isSentForACommandThatHasWaited() {
        served();
        assertLeft("[receipt]");
    }

    private void served() {
        Guest guest = shell.connect().send("pop 0");
        received(guest);
        shell.commit("push registered");
        assertEquals("$registered", guest.received());
    }

    @Test
    void isNotSentForTheNextCommand() {
        served();
        shell.commit("push a");
        assertEquals("$a", received(shell.connect().send("pop 0")));
        assertLeft("[receipt]");
    }

    @Test
    void waitsUntilTheReplyHasLeftTheProcess() {
        List<Runnable> whenSent = new ArrayList<>();
        shell.commit("push registered");
        Guest slow = shell.connect();
        slow.connection.sending = whenSent::add;
        assertEquals("$registered", received(slow.send("pop 0")));
        assertLeft("[]");
        whenSent.forEach(Runnable::run);
        assertLeft("[receipt]");
    }

    /** A transport closes the connection in this way for a client that has half-closed it. */
    @Test
    void isSentIfTheConnectionIsClosedRightAfterTheReply() {
        shell.commit("push registered");
        Guest guest = shell.connect().send("pop 0");
        guest.session.reply(sink -> {
            guest.connection.flush();
            guest.session.closed();
        });
        guest.session.flush();
        assertEquals("$registered", received(guest));
        assertLeft("[receipt]");
    }

    @Test
    void isNotSentForAClientThatHasLeft() {
        Guest gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        shell.commit("push registered");
        assertLeft("[registered]");
    }

    @Test
    void isNotSentForAReplyThatTheTransportHasCutOff() {
        shell.commit("push registered");
        Guest guest = shell.connect();
        ((TextSink) guest.connection.replies()).cuts = true;
        received(guest.send("pop 0"));
        assertLeft("[registered]");
    }

    @Test
    void isNotSentForTheClientOfAnotherNode() {
        shell.commit("pop 0", "push registered");
        assertLeft("[]");
    }

    @Test
    void isSentOnceAReplyHasHadItsTurn() {
        Guest guest = shell.connect();
        Operation earlier = servedOutOfTurn(guest);
        assertLeft("[]");
        shell.commit(earlier);
        assertTrue(guest.received().endsWith("$registered"));
        assertLeft("[a, receipt]");
    }

    @Test
    void isNotSentIfTheClientLeavesBeforeThat() {
        Guest gone = shell.connect();
        Operation earlier = servedOutOfTurn(gone);
        gone.session.closed();
        shell.commit(earlier);
        assertLeft("[a]");
    }

    /** Serves a pop while an earlier command is uncommitted, and returns that earlier command. */
    private Operation servedOutOfTurn(Guest guest) {
        shell.commit("push registered");
        guest.send("push a", "pop 0");
        shell.stage.run();
        List<Operation> both = List.copyOf(shell.loop.submitted);
        shell.loop.submitted.clear();
        shell.commit(both.get(1));
        assertEquals("", guest.received());
        return both.get(0);
    }

    @Test
    void followerSendsItIfItAnswersFromTheLog() {
        Guest guest = waitsAtLeader();
        shell.commit("push registered");
        assertEquals("$registered", guest.received());
        assertLeft("[receipt]");
    }

    @Test
    void followerSendsItIfItHasPassedOnTheLeadersReply() {
        Guest guest = waitsAtLeader();
        relay(guest.session.replies().waitingAtLeader, reply -> reply.text("registered"));
        assertEquals("$registered", guest.received());
        shell.commit("push registered");
        assertLeft("[receipt]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followerSendsItIfTheLeaderHasAnsweredBeforeTheCommandRanHere(boolean waits) {
        forwarding();
        Operation pop = shell.loop.take();
        Command command = pop.command;
        relay(pop, reply -> reply.text("registered"));
        pop.command = command;
        if (waits) {
            shell.commitForwarded(pop);
            shell.commit("push registered");
        } else {
            shell.commit("push registered");
            shell.commitForwarded(pop);
        }
        assertLeft("[receipt]");
    }

    @Test
    void followerSendsItAlthoughItDidNotKnowTheMembersYet() {
        shell.loop.forwards = true;
        shell.connect().send("pop 0");
        shell.stage.run();
        Operation pop = shell.loop.take();
        Command command = pop.command;
        relay(pop, reply -> reply.text("registered"));
        pop.command = command;
        shell.configure(3);
        shell.commit("push registered");
        shell.commitForwarded(pop);
        assertLeft("[receipt]");
    }

    @Test
    void isOwedUntilItIsApplied() {
        assertFalse(shell.machines.owesReceipts());
        served();
        assertTrue(shell.machines.owesReceipts());
        settle();
        settle();
        assertTrue(shell.machines.owesReceipts());
        assertLeft("[receipt]");
        assertFalse(shell.machines.owesReceipts());
    }

    @Test
    void followerSendsNoneForAReplyThatItsTransportHasCutOff() {
        Guest guest = waitsAtLeader();
        ((TextSink) guest.connection.replies()).cuts = true;
        relay(guest.session.replies().waitingAtLeader, reply -> reply.text("registered"));
        shell.commit("push registered");
        assertLeft("[registered]");
    }

    @Test
    void followerSendsNoneForAReplyThatWasTooLong() {
        Guest guest = waitsAtLeader();
        relay(guest.session.replies().waitingAtLeader, reply -> reply.error(ReplyGuard.TOO_LONG));
        shell.commit("push registered");
        assertLeft("[registered]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLUSTERDOWN no leader", ReplicationErrors.UNKNOWN})
    void isSentAgainIfItFails(String error) {
        served();
        settle();
        settle();
        fail(shell.loop.take(), error);
        assertLeft("[receipt]");
    }
}
