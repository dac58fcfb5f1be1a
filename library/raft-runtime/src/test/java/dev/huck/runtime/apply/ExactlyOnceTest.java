package dev.huck.runtime.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests client sessions from the connection to the state machine: a retried command takes effect once. */
class ExactlyOnceTest {
    private final MemoryDisk disk = new MemoryDisk();
    private CommandProcessingFixture shell;
    private TestClient guest;

    ExactlyOnceTest() throws IOException {
        shell = new CommandProcessingFixture(disk);
        guest = shell.connect();
    }

    private String write(String... commands) {
        guest.send(commands);
        shell.commitAll();
        return guest.received();
    }

    /** Opens a session, whose id is the timestamp of the first entry in a {@link CommandProcessingFixture}. */
    private String open() {
        assertEquals(":1000", write("raft session open"));
        return "raft session do 1000 ";
    }

    @Test
    void repeatedCommandIsAnsweredWithItsFirstReplyAndRunsOnce() {
        String session = open();
        assertEquals(":1", write(session + "1 1 inc"));
        assertEquals(":1", write(session + "1 1 inc"));
        assertEquals(":2", write(session + "2 2 inc"));
        assertTrue(write(session + "1 1 inc").startsWith("-ACKNOWLEDGED "));
        assertTrue(write(session + "4 3 inc").startsWith("-GAP "));
        assertEquals(":3", write("inc"));
    }

    @Test
    void duplicateInSameEntryOrFromAnotherNodeRunsOnce() {
        String session = open();
        assertEquals(":1 :1", write(session + "1 1 inc", session + "1 1 inc"));
        shell.commit("raft session do 1000 2 2 inc", "raft session do 1000 2 2 inc");
        assertEquals(":2", write(session + "2 2 inc"));
    }

    @Test
    void readInSessionNeedsNoLogEntry() {
        String session = open();
        write(session + "1 1 inc");
        guest.send(session + "9 9 hello");
        assertEquals("+hello", guest.received());
        guest.send(session + "9 9 get");
        assertEquals("", guest.received());
        assertInstanceOf(QueuedRead.class, shell.loop.submitted.get(0));
    }

    @Test
    void sequenceNumbersOfReadsAndRejectedCommandsAreSkipped() {
        String session = open();
        guest.send(session + "1 1 hello", session + "2 2 nosuchcommand");
        guest.received();
        assertEquals(":1", write(session + "3 3 inc"));
        assertTrue(write(session + "2 2 inc").startsWith("-ACKNOWLEDGED "));
    }

    @Test
    void errorReplyIsStoredForRetries() {
        String session = open();
        String failed = write(session + "1 1 faulty");
        assertTrue(failed.startsWith("-ERR internal error at index 2"), failed);
        assertEquals(failed, write(session + "1 1 faulty"));
        assertEquals("-WRONGTYPE no", write(session + "2 2 fails"));
        assertEquals("-WRONGTYPE no", write(session + "2 2 fails"));
        String inReply = write(session + "3 3 badreply");
        assertEquals(inReply, write(session + "3 3 badreply"));
        assertEquals(":1002", write("inc"));
    }

    @Test
    void invalidReplyIsStoredAsError() {
        String session = open();
        String answer = write(session + "1 1 badcall");
        assertEquals("-ERR internal error in the reply (see the log of the node)", answer);
        assertEquals(answer, write(session + "1 1 badcall"));
        assertEquals(":2", write(session + "2 2 inc"));
    }

    @Test
    void commandIncludedInSnapshotIsNotRepeatedAfterRestart() throws IOException {
        String session = open();
        assertEquals(":1", write(session + "1 1 inc"));
        shell.takeSnapshot();
        shell.manualThread.run();
        shell.files.run();
        CommandProcessingFixture restarted = new CommandProcessingFixture(disk);
        restarted.machines.boot();
        // A new test node numbers its entries from 1 again, and the snapshot covers two entries.
        restarted.commit("inc");
        restarted.commit("inc");
        shell = restarted;
        guest = shell.connect();
        assertEquals(":1", write(session + "1 1 inc"));
        assertEquals(":2", write(session + "2 2 inc"));
    }

    @Test
    void rebuildRestoresSessionsConsistentlyWithState() {
        String session = open();
        assertEquals(":1", write(session + "1 1 inc"));
        shell.commit("raft session do 1000 2 2 error");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(60_000_000_000L);
        shell.manualThread.run();
        shell.replayAfter(0);
        assertEquals(":2", write(session + "2 2 error"));
        assertEquals(":3", write("inc"));
    }

    @Test
    void commandsOfClosedSessionAreRejectedAndNeverRun() {
        String session = open();
        assertEquals(":1", write("raft session close 1000"));
        assertEquals(":0", write("raft session close 1000"));
        assertTrue(write(session + "1 1 inc").startsWith("-NOSESSION "));
        assertEquals(":1", write("inc"));
    }

    @Test
    void malformedSessionCommandIsRejectedBeforeItIsProposed() {
        for (String wrong : new String[] {
            "raft session do 1000 0 0 inc",
            "raft session do 1000 1 2 inc",
            "raft session do 1000 1 0 inc",
            "raft session do x 1 1 inc",
            "raft session do 1000 1 1",
            "raft session do 1000 1 1 ping",
            "raft session do 1000 1 1 raft session open",
            "raft session do 1000 1 1 nosuchcommand",
            "raft session",
            "raft session close",
            "raft session close x",
            "raft session open 1",
            "raft nonsense",
            "raft"
        }) {
            guest.send(wrong);
            String answer = guest.received();
            assertTrue(answer.startsWith("-ERR "), wrong + ": " + answer);
        }
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void malformedSessionCommandInLogHasNoEffect() {
        shell.commit("raft session do 1000 0 0 inc", "raft nonsense", "raft session close x");
        assertEquals(":1", write("inc"));
    }

    @Test
    void helpDocsAndInfoDescribeSessions() {
        open();
        guest.send("raft session help");
        assertTrue(guest.received().contains("first-unanswered"));
        guest.send("command docs raft");
        assertTrue(guest.received().contains("raft|session"));
        guest.send("info raft");
        assertTrue(guest.received().contains("raft_client_sessions:1"));
    }
}
