package dev.huck.runtime.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that a client that does not read its replies costs no more than the memory of its commands. */
final class UnreadRepliesTest {
    /** Returns a client that submits reads and whose connection becomes unwritable after each flush. */
    private static CommandProcessingFixture.TestClient nonReadingClient(CommandProcessingFixture shell, int reads) {
        CommandProcessingFixture.TestClient guest = shell.connect();
        guest.connection.duringFlush = () -> guest.connection.writable = false;
        for (int i = 0; i < reads; i++) {
            guest.session.submit(Command.of("long", 60_000), ReadOptions.at(Consistency.LOW));
        }
        guest.session.flush();
        return guest;
    }

    @Test
    void commandsOfNonReadingClientWaitUntilConnectionIsWritable() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        CommandProcessingFixture.TestClient guest = nonReadingClient(shell, 10);
        shell.manualThread.run();
        assertEquals(1, guest.connection.flushes);
        shell.commit("inc"); // Other work continues meanwhile.
        shell.manualThread.run();
        assertEquals(1, guest.connection.flushes);
        guest.connection.writable = true;
        guest.session.writable();
        shell.manualThread.run();
        assertEquals(5, guest.connection.flushes);
        assertEquals(0, guest.session.heldBytes());
    }

    @Test
    void readOfNonReadingClientDoesNotSeeItsLaterWrite() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        CommandProcessingFixture.TestClient guest = shell.connect();
        guest.connection.writable = false;
        guest.read(Consistency.LOW, "get").send("inc").read(Consistency.LOW, "get");
        shell.commitAll();
        assertEquals(":0 :1", guest.received());
        guest.connection.writable = true;
        guest.session.writable();
        assertEquals(":1", guest.received());
    }

    @Test
    void nonReadingClientReleasesAllMemoryOnDisconnect() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        CommandProcessingFixture.TestClient guest = nonReadingClient(shell, 10);
        shell.manualThread.run();
        assertTrue(guest.session.heldBytes() > 0);
        guest.session.closed();
        shell.manualThread.run();
        assertEquals(0, guest.session.heldBytes());
        assertEquals(0, shell.budget.held());
    }

    /**
     * Such clients would otherwise starve other clients. The transport disconnects the clients with the most unread
     * replies.
     */
    @Test
    void nonReadingClientsHoldAtMostHalfOfMemoryBudget() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture(new ClientMemoryBudget(64 << 10));
        CommandProcessingFixture.TestClient first = nonReadingClient(shell, 70);
        shell.manualThread.run();
        assertEquals(1, first.connection.flushes);
        long kept = shell.budget.held();
        CommandProcessingFixture.TestClient second = nonReadingClient(shell, 70);
        shell.manualThread.run();
        assertTrue(second.connection.flushes > 1);
        assertTrue(shell.budget.held() <= 32 << 10, kept + " and then " + shell.budget.held());
    }
}
