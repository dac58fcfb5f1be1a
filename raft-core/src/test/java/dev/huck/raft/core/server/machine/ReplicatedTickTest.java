package dev.huck.raft.core.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.testing.CommandProcessingFixture.TestClient;
import dev.huck.raft.core.testing.QueueMachineTestBase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that ticks advance replicated time while there are no writes. */
class ReplicatedTickTest extends QueueMachineTestBase {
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
        assertEquals(InternalLogCommands.TICK, shell.loop.take().command);
    }
}
