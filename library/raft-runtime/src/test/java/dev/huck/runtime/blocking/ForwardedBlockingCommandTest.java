package dev.huck.runtime.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.QueueMachineTestBase;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests blocking commands that a follower forwards to the leader. */
class ForwardedBlockingCommandTest extends QueueMachineTestBase {
    @Test
    void immediatePopAtLostLeaderIsAnsweredFromLog() {
        TestClient guest = forwardedPop();
        QueuedClientCommand pop = shell.loop.take();
        shell.commit("push a");
        loseLeader(pop);
        shell.commitForwarded(pop);
        assertEquals("$a", guest.received());
    }

    @Test
    void followerSeesInLogThatCommandBlocksAndCompletes() {
        TestClient guest = forwardedPop();
        QueuedClientCommand pop = shell.loop.take();
        shell.commitForwarded(pop);
        assertEquals("", guest.received());
        assertTrue(guest.session.isBlocked());
        shell.commit("push a");
        assertEquals("$a", guest.received());
        assertFalse(guest.session.isBlocked());

        ReplyCodec popped = new ReplyCodec();
        popped.text("a");
        shell.machines.relayReply(pop, 3, popped.take().get(0));
        assertEquals("", guest.received(), "the leader's answer comes too late");
    }

    /** The read is first on its connection, so no other command can be answered before it. */
    @Test
    void returnedReadIsNotHeldBackByLaterBlockingCommand() {
        shell.loop.forwards = true;
        TestClient guest = shell.connect();
        guest.read(Consistency.MEDIUM, "rung");
        guest.send("pop 0");
        shell.manualThread.run();
        QueuedClientCommand read = shell.loop.take();
        ReplyCodec popped = new ReplyCodec();
        popped.simple("a");
        shell.machines.relayReply(shell.loop.take(), 0, popped.take().get(0));
        read.willReturn();
        shell.machines.returnRequests(List.of(read));
        shell.manualThread.run();
        shell.machines.readReady(List.of(shell.loop.take()), 0, 0);
        String replies = guest.received();
        assertTrue(replies.startsWith("-CLUSTERDOWN the state may already include a later write"), replies);
        assertTrue(replies.endsWith(" +a"), replies);
    }

    /** The leader may end the command before this node's state machine thread learns that the client has left. */
    @Test
    void commandsBehindForwardedBlockedCommandAreDroppedOnDisconnect() {
        shell.loop.forwards = true;
        TestClient guest = shell.connect().send("pop 0", "push x");
        shell.manualThread.run();
        QueuedClientCommand pop = shell.loop.take();
        shell.machines.relayReply(pop, 0, new byte[0]);
        shell.manualThread.run();
        shell.machines.fail(List.of(pop), "UNKNOWN");
        guest.session.inputEnded();
        assertEquals("", guest.received());
        assertTrue(guest.connection.closed);
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void clientUnblockEndsCommandBlockedAtLeader() {
        TestClient guest = blockedAtLeader();
        TestClient other = unblock(guest, true);
        shell.manualThread.run();
        QueuedClientCommand unblock = shell.loop.take();
        assertEquals(
                new CommandPosition(2, 0), InternalLogCommands.targetOf(Objects.requireNonNull(unblock.command())));
        shell.commitForwarded(unblock);
        assertEquals(":1", other.received());
        assertEquals("", guest.received(), "the leader answers");
    }

    @Test
    void commandBlockedAtLostLeaderIsResentToNextLeader() {
        TestClient guest = blockedAtLeader();
        QueuedClientCommand pop =
                Objects.requireNonNull(guest.session.home().replies().blockedAtLeader());
        long lost = shell.term;
        shell.beginTerm();
        shell.commit("push a");
        assertEquals("", guest.received());
        assertEquals(List.of(), shell.loop.submitted, "the command is not resent while the old link holds it");
        pop.willReturn();
        shell.machines.resolveFromLog(List.of(pop), lost);
        shell.manualThread.run();
        shell.commitForwarded(shell.loop.take());
        assertEquals("$a", guest.received());
    }

    @Test
    void commandCancelledByFormerLeaderIsResentToNextLeader() {
        TestClient guest = blockedAtLeader();
        QueuedClientCommand pop =
                Objects.requireNonNull(guest.session.home().replies().blockedAtLeader());
        ReplyCodec released = new ReplyCodec();
        released.error(BlockedClients.RELEASED);
        shell.machines.relayReply(pop, 3, released.take().get(0));
        shell.beginTerm();
        shell.commit("push a");
        assertEquals("", guest.received());
        shell.commitForwarded(shell.loop.take());
        assertEquals("$a", guest.received());
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void blockedCommandServedByLostLeaderIsAnsweredFromLog() {
        TestClient guest = blockedAtLeader();
        loseLeader(Objects.requireNonNull(guest.session.home().replies().blockedAtLeader()));
        shell.commit("push a");
        assertEquals("$a", guest.received());
        shell.beginTerm();
        assertEquals("", guest.received());
        assertEquals(List.of(), shell.loop.submitted, "it is not sent again");
    }
}
