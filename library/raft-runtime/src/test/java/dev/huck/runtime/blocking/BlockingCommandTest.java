package dev.huck.runtime.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.request.ReplicationErrors;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.QueueMachineTestBase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests blocking commands on the leader. */
class BlockingCommandTest extends QueueMachineTestBase {
    @Test
    void blockedPopsAreServedInOrderWhenElementsArePushed() {
        TestClient first = shell.connect().send("pop 0");
        assertEquals("", received(first));
        TestClient second = shell.connect().send("pop 0");
        assertEquals("", received(second));
        TestClient other = shell.connect().send("push a");
        assertEquals(":1", received(other));
        assertEquals("$a", first.received(), "the client that blocked first is served first");
        assertEquals("", second.received());
        assertEquals(":1", received(other.send("push b")));
        assertEquals("$b", second.received());
        assertEquals(":1 $c", received(other.send("push c", "pop 0")));
    }

    @Test
    void popCommittedAfterItsTimeoutIsCancelledBySweep() {
        TestClient blockedClient = commitAfterATimeout();
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("$a", blockedClient.received());
    }

    @Test
    void popThatFailsWhileBlockedConsumesNoElement() {
        TestClient guest = shell.connect().send("pop 0");
        shell.manualThread.run();
        QueuedClientCommand pop = shell.loop.take();
        shell.commit(pop);
        shell.manualThread.run();
        shell.machines.fail(List.of(pop), ReplicationErrors.UNKNOWN);
        assertTrue(received(guest).startsWith("-UNKNOWN"));
        pass(200_000_000);
        assertEquals("", received(guest));
        assertEquals(":1 :2", received(guest.send("push a", "push b")));
    }

    @Test
    void nodeDoesNotSweepBlockedCommandsOfTermItDoesNotLead() {
        shell.loop.leadsSince = Long.MAX_VALUE;
        TestClient blockedClient = commitAfterATimeout();
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("", blockedClient.received());
    }

    /** Commits a pop whose client has already timed out, and returns a second client that is blocked behind it. */
    private TestClient commitAfterATimeout() {
        TestClient late = shell.connect().send("pop 0");
        shell.manualThread.run();
        shell.machines.fail(List.of(shell.loop.take()), ReplicationErrors.UNKNOWN);
        assertTrue(received(late).startsWith("-UNKNOWN"));
        shell.commit("pop 0");
        TestClient blockedClient = shell.connect().send("pop 0");
        assertEquals("", received(blockedClient));
        pass(200_000_000);
        assertEquals("", received(blockedClient));
        return blockedClient;
    }

    @Test
    void laterCommandsOfConnectionWaitBehindBlockedCommand() {
        TestClient guest = shell.connect().send("pop 0", "push x", "rung");
        assertEquals("", received(guest));
        guest.send("push y");
        assertEquals("", received(guest));
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("$a :1 $[] :2", received(guest));
        assertEquals(":3", received(guest.send("push z")));
    }

    @Test
    void blockedCommandTimesOutInReplicatedTime() {
        TestClient guest = shell.connect().send("pop 5000");
        assertEquals("", received(guest));
        pass(5_999);
        assertEquals("", received(guest));
        pass(6_001);
        assertEquals("$-1", received(guest));
    }

    @Test
    void disconnectedClientsPopConsumesNoElement() {
        TestClient gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        TestClient other = shell.connect();
        assertEquals("", received(other));
        received(other.send("push a"));
        assertEquals("$a", received(other.send("pop 0")));
    }

    /** The state machine thread may be busy, and other clients' writes reach the log without it. */
    @Test
    void elementPushedRightAfterDisconnectIsNotLost() {
        TestClient gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        TestClient other = shell.connect().send("push a");
        assertEquals(":1", received(other));
        assertEquals("$a", received(other.send("pop 0")));
    }

    /** A half-closed client may be gone, and the node can't tell. */
    @Test
    void halfClosedClientIsDisconnectedInsteadOfBlocking() {
        TestClient before = shell.connect().send("pop 0");
        received(before);
        before.session.inputEnded();
        received(before);
        assertTrue(before.connection.closed);

        TestClient after = shell.connect().send("pop 0");
        after.session.inputEnded();
        received(after);
        assertTrue(after.connection.closed);
    }

    @Test
    void halfClosedClientGetsElementThatIsAlreadyThere() {
        received(shell.connect().send("push a"));
        TestClient guest = shell.connect().send("pop 0");
        guest.session.inputEnded();
        assertEquals("$a", received(guest));
        assertFalse(guest.connection.closed);
    }

    @Test
    void blockedCommandIsResubmittedAfterLeaderChange() {
        TestClient guest = shell.connect().send("pop 0", "push later");
        received(guest);
        shell.beginTerm();
        assertEquals("", received(guest));
        assertTrue(guest.session.isBlocked());
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("$a :1", received(guest));
    }

    @Test
    void blockedCommandsKeepOrderAfterLeaderChange() {
        List<TestClient> guests = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            guests.add(shell.connect().send("pop 0"));
            received(guests.get(i));
        }
        shell.beginTerm();
        for (int i = 0; i < guests.size(); i++) {
            received(guests.get(i));
            shell.commit("push " + i);
            assertEquals("$" + i, guests.get(i).received());
        }
    }

    @Test
    void withoutForwardingLeaderChangeFailsBlockedCommandAsNotExecuted() throws IOException {
        shell = new CommandProcessingFixture(Options.builder().forward(false).build(), QueueMachine::new);
        shell.boot();
        TestClient guest = shell.connect().send("pop 0");
        received(guest);
        shell.term++;
        TestClient other = shell.connect();
        received(other.send("push a"));
        assertTrue(guest.received().startsWith("-CLUSTERDOWN leadership has changed"), "not released");
        assertEquals("$a", received(other.send("pop 0")));
    }

    @Test
    void blockedCommandIsRestoredFromSnapshot() throws IOException {
        received(shell.connect().send("pop 0"));
        shell.takeSnapshot();
        shell.manualThread.run();
        shell.files.run();
        CommandProcessingFixture restored = new CommandProcessingFixture(shell.disk, QueueMachine::new);
        restored.boot();
        shell = restored;
        shell.wall = 1_500;
        shell.stampsByClock = true;
        TestClient other = shell.connect();
        assertEquals(":1", received(other.send("push a")));
        other.send("pop 1");
        assertEquals("", received(other));
        pass(2_000);
        assertEquals("$-1", received(other), "the restored blocked command has consumed the element");
    }

    @Test
    void eachRetriedCommandGetsItsOwnTime() {
        TestClient one = shell.connect().send("stamp");
        TestClient two = shell.connect().send("stamp");
        assertEquals("", received(one) + received(two));
        String woken = received(shell.connect().send("push a"));
        assertEquals(":1", woken);
        List<String> stamps =
                List.of(one.received(), two.received(), received(shell.connect().send("push b")));
        assertEquals(3, Set.copyOf(stamps).size(), stamps.toString());
    }

    @Test
    void signalsOfCommandThatBlocksAreDiscarded() {
        TestClient guest = shell.connect().send("echoing");
        assertEquals("", received(guest));
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("+woken", guest.received());
    }

    @Test
    void rebuildDoesNotCancelBlockedCommand() {
        received(shell.connect().send("push a", "pop 0"));
        shell.term++;
        TestClient guest = shell.connect().send("pop 0");
        assertEquals("", received(guest));
        shell.machines.onLocalDivergence(1, 0, false);
        shell.manualThread.advanceTime(1_000_000_000L);
        shell.replayAfter(0);
        assertEquals("", received(guest));
        received(shell.connect().send("push b"));
        assertEquals("$b", guest.received());
    }

    @Test
    void blockedCommandFailsWhenNodeStopsReceivingEntries() {
        TestClient guest = shell.connect().send("pop 0");
        assertEquals("", received(guest));
        shell.loop.forwards = true; // The node has lost leadership and receives no more entries.
        for (int i = 0; i < 8; i++) {
            shell.manualThread.advanceTime(1_000_000_000L);
        }
        assertTrue(guest.received().startsWith("-UNKNOWN"));
    }

    @Test
    void clientUnblockAnswersBlockedCommandAsTimedOut() {
        TestClient guest = shell.connect().send("pop 0", "rung");
        received(guest);
        assertTrue(guest.session.isBlocked());
        assertEquals(":1", received(unblock(guest, false)));
        assertEquals("$-1 $[]", received(guest));
        assertFalse(guest.session.isBlocked());
        assertEquals(":1 $a", received(shell.connect().send("push a", "pop 0")));
    }

    @Test
    void clientUnblockWithErrorFailsBlockedCommand() {
        TestClient guest = shell.connect().send("pop 0");
        received(guest);
        assertEquals(":1", received(unblock(guest, true)));
        assertEquals("-UNBLOCKED client unblocked via CLIENT UNBLOCK", received(guest));
        assertEquals(":0", received(unblock(guest, true)));
        assertEquals(":1 $a", received(shell.connect().send("push a", "pop 0")));
    }

    @Test
    void elementPoppedBeforeUnblockIsCommittedIsDelivered() {
        TestClient guest = shell.connect().send("pop 0");
        received(guest);
        TestClient pusher = shell.connect().send("push a");
        TestClient other = unblock(guest, true);
        assertEquals(":1", received(pusher));
        assertEquals("$a", received(guest));
        assertEquals(":0", received(other));
    }
}
