package dev.huck.runtime.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.QueueMachineTestBase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that ticks advance replicated time while there are no writes. */
class ReplicatedTickTest extends QueueMachineTestBase {
    private static final long MILLI = 1_000_000;
    private static final long HOUR = 3_600_000 * MILLI;

    @Test
    void tickIsWrittenOnlyWhenMachineTimerIsDue() {
        TestClient guest = shell.connect();
        assertEquals("+OK", received(guest.send("alarm 9000")));
        pass(8_999);
        assertEquals(List.of(), shell.loop.submitted, "nothing is written while nothing is due");
        pass(9_000);
        assertEquals("$[rung]", received(guest.send("rung")));
        pass(20_000);
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void readClockAdvancesOnLeaderAndFollower() {
        TestClient guest = shell.connect().send("push a");
        assertEquals(":1", received(guest));
        for (Role role : List.of(Role.LEADER, Role.FOLLOWER)) {
            shell.loop.role = role;
            pass(shell.wall + 1_000);
            assertEquals(":" + shell.wall, received(guest.send("clock")), role.toString());
        }
    }

    /** The next leader's clock may be behind, and then the deadline would not have passed after all. */
    @Test
    void readThatReliesOnClockWaitsForTick() {
        TestClient guest = shell.connect();
        received(guest.send("alarm 9000"));
        shell.wall = 9_000;
        guest.read(Consistency.LOW, "rung");
        assertEquals("$[]", guest.received(), "a low-consistency read sees the time of the last write");
        guest.send("rung");
        shell.manualThread.run();
        shell.machines.readReady(List.of(shell.loop.take()), shell.machines.appliedIndex(), 0);
        assertEquals("", guest.received());
        assertEquals("$[rung]", received(guest));
    }

    /** The leader's own tick may not have reached the follower yet. */
    @Test
    void followerWritesTickBeforeAnsweringReadThatReliesOnClock() {
        TestClient guest = shell.connect();
        received(guest.send("alarm 9000"));
        shell.loop.forwards = true;
        shell.wall = 9_000;
        guest.send("rung");
        shell.manualThread.run();
        shell.machines.readReady(List.of(shell.loop.take()), shell.machines.appliedIndex(), 0);
        assertEquals("", guest.received());
        assertEquals(InternalLogCommands.TICK, shell.loop.take().command());
    }

    @Test
    void timeOfAReadFollowsTheClockAndIsInTheLog() {
        TestClient guest = shell.connect();
        received(guest.send("push a"));
        long index = shell.machines.appliedIndex();
        pass(HOUR);
        assertEquals("$[a]", received(guest.send("all")));
        assertEquals(index, shell.machines.appliedIndex(), "a read that ignores the time writes nothing");
        assertEquals(":" + HOUR, received(guest.send("now")));
        assertEquals(index + 1, shell.machines.appliedIndex());
    }

    @Test
    void busyReaderCausesOneTickForEachResolution() {
        TestClient guest = shell.connect();
        received(guest.send("push a"));
        long index = shell.machines.appliedIndex();
        for (int i = 0; i < 1_000; i++) {
            pass(shell.wall + MILLI);
            long seen = Long.parseLong(received(guest.send("now")).substring(1));
            assertTrue(shell.wall - seen <= 100 * MILLI);
        }
        assertEquals(9, shell.machines.appliedIndex() - index);
    }

    @Test
    void readWaitsForOneTickEvenIfThatTickIsSlow() {
        TestClient guest = shell.connect();
        pass(HOUR);
        readTime(guest);
        shell.commitAll();
        shell.wall += HOUR;
        assertEquals(":" + HOUR, guest.received());
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void readBeforeAPipelinedWriteSeesTheTimeOfThatWrite() {
        TestClient guest = shell.connect();
        pass(HOUR);
        guest.send("now", "push a");
        shell.manualThread.run();
        shell.commitAll();
        assertEquals(":" + (HOUR - 1) + " :1", guest.received());
    }

    @Test
    void lowReadDoesNotWaitButAdvancesTheTimeForLaterReads() {
        TestClient guest = shell.connect();
        received(guest.send("push a"));
        pass(HOUR);
        assertEquals(":1000", guest.read(Consistency.LOW, "now").received());
        assertEquals(":1000", guest.read(Consistency.LOW, "now").received());
        assertEquals(1, shell.loop.submitted.size());
        shell.commitAll();
        assertEquals(":" + HOUR, guest.read(Consistency.LOW, "now").received());
    }

    /** The entries of this leader have times near 0. */
    @Test
    void followerWhoseClockIsAheadDoesNotTickForEveryRead() {
        TestClient guest = shell.connect();
        shell.loop.forwards = true;
        shell.stampsByClock = false;
        pass(HOUR);
        readTime(guest);
        QueuedClientCommand tick = shell.loop.take();
        long index = shell.machines.appliedIndex() + 1;
        ReplyCodec reply = new ReplyCodec();
        reply.integer(1);
        shell.machines.relayReply(tick, index, reply.take().get(0));
        assertEquals("", guest.received(), "the leader's reply has overtaken the entry");
        shell.commit("push a");
        assertEquals(":" + 1_000 * index, guest.received());
        readTime(guest);
        assertEquals(":" + 1_000 * index, guest.received());
        assertEquals(List.of(), shell.loop.submitted);

        pass(HOUR + 101 * MILLI);
        readTime(guest);
        assertEquals(InternalLogCommands.TICK, shell.loop.take().command());
    }

    /** Sends a read of the time, and confirms that the state is recent enough for it. */
    private void readTime(TestClient guest) {
        guest.send("now");
        shell.manualThread.run();
        shell.machines.readReady(List.of(shell.loop.take()), shell.machines.appliedIndex(), 0);
        shell.manualThread.run();
    }
}
