package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.testing.Shell.Guest;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests blocking commands that a follower forwards to the leader. */
class WaitingAtLeaderTest extends WithQueue {
    @Test
    void whatALostLeaderHasTakenForAClientAtOnceIsAnsweredFromTheLog() {
        Guest guest = forwarding();
        Operation pop = shell.loop.take();
        shell.commit("push a");
        lose(pop);
        shell.commitForwarded(pop);
        assertEquals("$a", guest.received());
    }

    @Test
    void followerSeesInTheLogThatItsCommandWaitsAndIsServed() {
        Guest guest = forwarding();
        Operation pop = shell.loop.take();
        shell.commitForwarded(pop);
        assertEquals("", guest.received());
        assertTrue(guest.session.isBlocked());
        shell.commit("push a");
        assertEquals("$a", guest.received());
        assertFalse(guest.session.isBlocked());

        ReplyBytes popped = new ReplyBytes();
        popped.text("a");
        shell.machines.relayed(pop, 3, popped.take().get(0));
        assertEquals("", guest.received(), "the leader's answer comes too late");
    }

    /** The read is first on its connection, so no other command can be answered before it. */
    @Test
    void readThatIsGivenBackIsNotHeldBackByACommandAfterIt() {
        shell.loop.forwards = true;
        Guest guest = shell.connect();
        guest.read(Consistency.MEDIUM, "rung");
        guest.send("pop 0");
        shell.stage.run();
        Operation read = shell.loop.take();
        ReplyBytes popped = new ReplyBytes();
        popped.simple("a");
        shell.machines.relayed(shell.loop.take(), 0, popped.take().get(0));
        read.willReturn();
        shell.machines.giveBack(List.of(read));
        shell.stage.run();
        shell.machines.readReady(List.of(shell.loop.take()), 0, 0);
        String replies = guest.received();
        assertTrue(replies.startsWith("-CLUSTERDOWN the state may already include a later write"), replies);
        assertTrue(replies.endsWith(" +a"), replies);
    }

    /** The leader may end the command before this node's state machine thread learns that the client has left. */
    @Test
    void whatFollowsAForwardedCommandThatWaitsIsDroppedWithIt() {
        shell.loop.forwards = true;
        Guest guest = shell.connect().send("pop 0", "push x");
        shell.stage.run();
        Operation pop = shell.loop.take();
        shell.machines.relayed(pop, 0, new byte[0]);
        shell.stage.run();
        shell.machines.fail(List.of(pop), "UNKNOWN");
        guest.session.inputEnded();
        assertEquals("", guest.received());
        assertTrue(guest.connection.closed);
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void anotherClientEndsWhatWaitsAtTheLeader() {
        Guest guest = waitsAtLeader();
        Guest other = unblock(guest, true);
        shell.stage.run();
        Operation unblock = shell.loop.take();
        assertEquals(new CommandId(2, 0), EngineCommands.subject(Objects.requireNonNull(unblock.command)));
        shell.commitForwarded(unblock);
        assertEquals(":1", other.received());
        assertEquals("", guest.received(), "the leader answers");
    }

    @Test
    void whatWaitedAtALostLeaderIsSentToTheNext() {
        Guest guest = waitsAtLeader();
        Operation pop = Objects.requireNonNull(guest.session.replies().waitingAtLeader);
        long lost = shell.term;
        shell.beginTerm();
        shell.commit("push a");
        assertEquals("", guest.received());
        assertEquals(List.of(), shell.loop.submitted, "the command is not resent while the old link holds it");
        pop.willReturn();
        shell.machines.unanswered(List.of(pop), lost);
        shell.stage.run();
        shell.commitForwarded(shell.loop.take());
        assertEquals("$a", guest.received());
    }

    @Test
    void whatAFormerLeaderReleasesIsSentToTheNext() {
        Guest guest = waitsAtLeader();
        Operation pop = Objects.requireNonNull(guest.session.replies().waitingAtLeader);
        ReplyBytes released = new ReplyBytes();
        released.error(WaitingWrites.RELEASED);
        shell.machines.relayed(pop, 3, released.take().get(0));
        shell.beginTerm();
        shell.commit("push a");
        assertEquals("", guest.received());
        shell.commitForwarded(shell.loop.take());
        assertEquals("$a", guest.received());
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void whatWasServedByALostLeaderIsAnsweredFromTheLog() {
        Guest guest = waitsAtLeader();
        lose(Objects.requireNonNull(guest.session.replies().waitingAtLeader));
        shell.commit("push a");
        assertEquals("$a", guest.received());
        shell.beginTerm();
        assertEquals("", guest.received());
        assertEquals(List.of(), shell.loop.submitted, "it is not sent again");
    }
}
