package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.core.host.Budget;
import dev.huck.raft.core.host.Flow;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.Shell.Guest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limits on the commands and replies that one connection can make a node hold. */
final class SessionLimitsTest {
    private Shell shell;
    private Guest client;

    @BeforeEach
    void connect() throws IOException {
        shell = new Shell();
        client = shell.connect();
    }

    private void submit(int count) {
        for (int i = 0; i < count; i++) {
            client.session.submit(Command.of("inc"));
        }
        client.session.flush();
    }

    private void commit(int count) {
        Operation[] operations = shell.loop.submitted.subList(0, count).toArray(new Operation[0]);
        shell.loop.submitted.subList(0, count).clear();
        shell.commit(operations);
        shell.stage.run();
    }

    @Test
    void readingGoesOnBelowTheLimit() {
        submit(Flow.MAX_OPERATIONS - 1);
        assertTrue(client.connection.reading);
    }

    @Test
    void readingStopsAtTheLimitAndResumesWhenHalfIsAnswered() {
        submit(Flow.MAX_OPERATIONS);
        assertFalse(client.connection.reading);
        commit(Flow.MAX_OPERATIONS / 2 - 1);
        assertFalse(client.connection.reading);
        commit(1);
        assertTrue(client.connection.reading);
    }

    @Test
    void bytesAreLimitedToo() {
        byte[] large = new byte[(int) (Budget.LARGEST_SHARE / 4)];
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
    void aReplyTooLongToKeepIsSentOnceWhicheverNodeHasTheClient() throws IOException {
        Shell other = new Shell();
        for (String command : List.of("RAFT SESSION OPEN", "RAFT SESSION DO 1000 1 1 swap")) {
            client.send(command);
            other.machines.apply(List.of(shell.commitAll()), Collections.singletonList(null));
        }
        assertTrue(client.received().length() > 1 << 20);
        client.send("RAFT SESSION DO 1000 1 1 swap");
        shell.commitAll();
        assertTrue(client.received().startsWith("-NOREPLY number 1"));
        other.stage.run();
        List<Object> here = new ArrayList<>();
        List<Object> there = new ArrayList<>();
        shell.machines.sessionFigures((name, figure) -> here.add(figure));
        other.machines.sessionFigures((name, figure) -> there.add(figure));
        assertEquals(here, there);
    }

    @Test
    void whatWasReadAlreadyIsStillTaken() {
        submit(Flow.MAX_OPERATIONS);
        submit(1);
        commit(Flow.MAX_OPERATIONS + 1);
        assertTrue(client.received().endsWith(":" + (Flow.MAX_OPERATIONS + 1)));
    }

    @Test
    void repliesThatWaitForTheirTurnAreLimited() {
        client.session.setReading(ReadOptions.at(Consistency.LOW));
        client.send("RAFTSNAPSHOT");
        for (int i = 0; i < 20; i++) {
            client.send("large");
        }
        client.send("inc");
        shell.stage.run();
        shell.commitAll();
        shell.stage.run();
        shell.loop.request.complete(null);
        String received = client.received();
        assertTrue(received.startsWith("+OK $"));
        String busy = "-BUSY too many replies are waiting for a slow command; nothing was read";
        assertEquals(4, received.split(busy, -1).length - 1);
        assertTrue(received.endsWith(" :1"));
        assertEquals(0, client.session.replies().recordedBytes);
    }
}
