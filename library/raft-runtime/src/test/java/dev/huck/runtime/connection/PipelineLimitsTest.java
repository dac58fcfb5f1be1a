package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limits on the commands and replies that one connection can make a node hold. */
final class PipelineLimitsTest {
    private CommandProcessingFixture shell;
    private TestClient client;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    private void submit(int count) {
        for (int i = 0; i < count; i++) {
            client.session.submit(Command.of("inc"));
        }
        client.session.flush();
    }

    private void commit(int count) {
        QueuedClientCommand[] operations =
                shell.loop.submitted.subList(0, count).toArray(new QueuedClientCommand[0]);
        shell.loop.submitted.subList(0, count).clear();
        shell.commit(operations);
        shell.manualThread.run();
    }

    @Test
    void readingContinuesBelowCommandLimit() {
        submit(ConnectionBackpressure.MAX_OPERATIONS - 1);
        assertTrue(client.connection.reading);
    }

    @Test
    void readingPausesAtCommandLimitAndResumesWhenHalfAreAnswered() {
        submit(ConnectionBackpressure.MAX_OPERATIONS);
        assertFalse(client.connection.reading);
        commit(ConnectionBackpressure.MAX_OPERATIONS / 2 - 1);
        assertFalse(client.connection.reading);
        commit(1);
        assertTrue(client.connection.reading);
    }

    @Test
    void readingPausesAtByteLimit() {
        byte[] large = new byte[(int) (ClientMemoryBudget.MAX_CONNECTION_BYTES / 4)];
        for (int i = 0; i < 4; i++) {
            assertTrue(client.connection.reading);
            client.session.submit(Command.of("inc", large));
            client.session.flush();
        }
        assertFalse(client.connection.reading);
        commit(4);
        assertTrue(client.connection.reading);
    }

    @Test
    void sessionReplyTooLongToStoreIsSentOnceAndNodesStayEqual() throws IOException {
        CommandProcessingFixture other = new CommandProcessingFixture();
        for (String command : List.of("RAFT SESSION OPEN", "RAFT SESSION DO 1000 1 1 swap")) {
            client.send(command);
            other.machines.apply(List.of(shell.commitAll()), Collections.singletonList(null), true);
        }
        assertTrue(client.received().length() > 1 << 20);
        client.send("RAFT SESSION DO 1000 1 1 swap");
        shell.commitAll();
        assertTrue(client.received().startsWith("-NOREPLY number 1"));
        other.manualThread.run();
        List<Object> here = new ArrayList<>();
        List<Object> there = new ArrayList<>();
        shell.machines.reportSessionStats((name, figure) -> here.add(figure));
        other.machines.reportSessionStats((name, figure) -> there.add(figure));
        assertEquals(here, there);
    }

    @Test
    void commandsAlreadyReadAreAcceptedBeyondLimit() {
        submit(ConnectionBackpressure.MAX_OPERATIONS);
        submit(1);
        commit(ConnectionBackpressure.MAX_OPERATIONS + 1);
        assertTrue(client.received().endsWith(":" + (ConnectionBackpressure.MAX_OPERATIONS + 1)));
    }

    @Test
    void bufferedRepliesBehindSlowCommandAreLimited() {
        assertEquals("+OK", client.send("raft read low").received());
        client.send("RAFTSNAPSHOT");
        for (int i = 0; i < 20; i++) {
            client.send("large");
        }
        client.send("inc");
        shell.manualThread.run();
        shell.commitAll();
        shell.manualThread.run();
        shell.loop.request.complete(null);
        String received = client.received();
        assertTrue(received.startsWith("+OK $"));
        String busy = "-BUSY too many replies are waiting for a slow command; nothing was read";
        assertEquals(4, received.split(busy, -1).length - 1);
        assertTrue(received.endsWith(" :1"));
        assertEquals(0, client.session.home().replies().bufferedReplyBytes());
    }
}
