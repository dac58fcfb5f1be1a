package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.QueueMachineTestBase;
import org.junit.jupiter.api.Test;

/** Tests commands that the state machine replaces with other commands, directly or through a preparation. */
class CommandReplacementTest extends QueueMachineTestBase {
    @Test
    void disconnectDuringPreparationLeavesNoBlockedOrQueuedCommand() {
        TestClient guest = shell.connect().send("later", "push second");
        guest.session.closed();
        received(guest);
        TestClient other = shell.connect();
        assertEquals(":1", received(other.send("push a")));
        assertEquals("$a", received(other.send("pop 0")));
    }

    @Test
    void commandsAreReplacedBeforeTheyAreReplicated() {
        TestClient guest = shell.connect();
        assertEquals(":1 :2 :3", received(guest.send("put a", "found b", "push c")));
        assertEquals("$put a $found b $c", received(guest.send("pop 0", "pop 0", "pop 0")));
        assertEquals("-ERR nothing found", received(guest.send("found nothing")));
    }

    @Test
    void preparationReturningNullOrItselfGivesError() {
        TestClient guest = shell.connect();
        assertEquals(
                "-ERR the command could not be prepared (see the log of the node); nothing was done",
                received(guest.send("nothing")));
        assertEquals("-ERR the command is prepared again and again; nothing was done", received(guest.send("itself")));
        assertEquals(":1", received(guest.send("push a")));
    }
}
