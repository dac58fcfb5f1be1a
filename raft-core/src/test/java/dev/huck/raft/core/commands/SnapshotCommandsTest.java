package dev.huck.raft.core.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.core.testing.Shell;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code SAVE} guarantees a snapshot of all entries applied before it, but not of later entries. */
final class SnapshotCommandsTest {
    private Shell shell;
    private Shell.Guest client;

    @BeforeEach
    void connect() throws IOException {
        shell = new Shell();
        client = shell.connect();
    }

    private void write() {
        shell.loop.appliedIndex = shell.commit("inc").index();
        shell.stage.run();
    }

    private void capture() {
        shell.machines.capture();
        shell.stage.run();
    }

    private void store() {
        shell.files.run();
    }

    @Test
    void snapshotThatWasBegunBeforeTheLastWriteIsNotEnough() {
        write();
        capture();
        write();
        assertEquals("", client.send("SAVE").received());
        store();
        shell.loop.request.complete(null);
        assertEquals("", client.received());

        capture();
        store();
        shell.loop.request.complete(null);
        assertEquals("+OK", client.received());
        assertEquals(2, shell.snapshots.newest().position().index());
    }

    @Test
    void laterWriteDoesNotTurnASnapshotThatWasUpToDateIntoAnError() {
        write();
        capture();
        store();
        assertEquals("", client.send("SAVE").received());
        write();
        shell.loop.request.completeExceptionally(new HuckException.Rejected("ERR Nothing new to snapshot"));
        assertEquals("+OK", client.received());
    }

    @Test
    void snapshotThatFailsIsAnError() {
        write();
        capture();
        store();
        write();
        assertEquals("", client.send("SAVE").received());
        shell.loop.request.completeExceptionally(new HuckException.Rejected("ERR the disk is full"));
        assertEquals("-ERR the disk is full", client.received());
    }
}
