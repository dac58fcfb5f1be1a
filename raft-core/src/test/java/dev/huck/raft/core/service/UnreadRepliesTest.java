package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.core.host.Budget;
import dev.huck.raft.core.testing.Shell;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that a client that does not read its replies costs no more than the memory of its commands. */
final class UnreadRepliesTest {
    /** Returns a client that submits reads and whose connection becomes unwritable after each flush. */
    private static Shell.Guest deaf(Shell shell, int questions) {
        Shell.Guest guest = shell.connect();
        guest.connection.meanwhile = () -> guest.connection.writable = false;
        for (int i = 0; i < questions; i++) {
            guest.session.submit(Command.of("long", 60_000), ReadOptions.at(Consistency.LOW));
        }
        guest.session.flush();
        return guest;
    }

    @Test
    void theCommandsOfAClientThatDoesNotReadWaitUntilItHasCaughtUp() throws IOException {
        Shell shell = new Shell();
        Shell.Guest guest = deaf(shell, 10);
        shell.stage.run();
        assertEquals(1, guest.connection.flushes);
        shell.commit("inc"); // Other work continues meanwhile.
        shell.stage.run();
        assertEquals(1, guest.connection.flushes);
        guest.connection.writable = true;
        guest.session.writable();
        shell.stage.run();
        assertEquals(5, guest.connection.flushes);
        assertEquals(0, guest.session.heldBytes());
    }

    @Test
    void whatAClientHasAskedBeforeItWritesIsAnsweredWithoutTheWrite() throws IOException {
        Shell shell = new Shell();
        Shell.Guest guest = shell.connect();
        guest.connection.writable = false;
        guest.read(Consistency.LOW, "get").send("inc").read(Consistency.LOW, "get");
        shell.commitAll();
        assertEquals(":0 :1", guest.received());
        guest.connection.writable = true;
        guest.session.writable();
        assertEquals(":1", guest.received());
    }

    @Test
    void aClientThatLeavesWithItsRepliesUnreadLeavesNothingBehind() throws IOException {
        Shell shell = new Shell();
        Shell.Guest guest = deaf(shell, 10);
        shell.stage.run();
        assertTrue(guest.session.heldBytes() > 0);
        guest.session.closed();
        shell.stage.run();
        assertEquals(0, guest.session.heldBytes());
        assertEquals(0, shell.budget.held());
    }

    /**
     * Such clients would otherwise starve other clients. The transport disconnects the clients with the most unread
     * replies.
     */
    @Test
    void clientsThatDoNotReadKeepNoMoreThanHalfOfTheMemoryForCommands() throws IOException {
        Shell shell = new Shell(new Budget(64 << 10));
        Shell.Guest first = deaf(shell, 70);
        shell.stage.run();
        assertEquals(1, first.connection.flushes);
        long kept = shell.budget.held();
        Shell.Guest second = deaf(shell, 70);
        shell.stage.run();
        assertTrue(second.connection.flushes > 1);
        assertTrue(shell.budget.held() <= 32 << 10, kept + " and then " + shell.budget.held());
    }
}
