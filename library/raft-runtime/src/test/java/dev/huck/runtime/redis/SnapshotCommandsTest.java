package dev.huck.runtime.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.HuckException;
import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code SAVE} guarantees a snapshot of all entries applied before it, but not of later entries. */
final class SnapshotCommandsTest {
    private CommandProcessingFixture shell;
    private CommandProcessingFixture.TestClient client;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    private void write() {
        shell.loop.appliedIndex = shell.commit("inc").index();
        shell.manualThread.run();
    }

    private void capture() {
        shell.takeSnapshot();
        shell.manualThread.run();
    }

    private void store() {
        shell.files.run();
    }

    @Test
    void saveTakesASecondSnapshotIfTheFirstBeganBeforeTheLastWrite() {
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
    void saveSucceedsWithUpToDateSnapshotDespiteALaterWrite() {
        write();
        capture();
        store();
        assertEquals("", client.send("SAVE").received());
        write();
        shell.loop.request.completeExceptionally(new HuckException.Rejected("ERR Nothing new to snapshot"));
        assertEquals("+OK", client.received());
    }

    @Test
    void saveReturnsAnErrorIfTheSnapshotFails() {
        write();
        capture();
        store();
        write();
        assertEquals("", client.send("SAVE").received());
        shell.loop.request.completeExceptionally(new HuckException.Rejected("ERR the disk is full"));
        assertEquals("-ERR the disk is full", client.received());
    }
}
