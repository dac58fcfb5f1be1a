package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.core.reply.ResultReply;
import dev.huck.raft.core.testing.MeteredConnection;
import dev.huck.raft.core.testing.MeteredConnection.Meter;
import dev.huck.raft.core.testing.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that unflushed replies, which no transport limit counts, stay small however many clients there are. */
final class UnflushedRepliesTest {
    private static final int CLIENTS = 60;
    /** The limit on unflushed bytes, plus one reply of a megabyte that exceeds the limit. */
    private static final long MOST = (1 << 20) + (1 << 20) + 1000;

    private final Meter meter = new Meter();
    private Shell shell;
    private List<MeteredConnection> connections;
    private List<ClientCommands> sessions;

    @BeforeEach
    void connect() throws IOException {
        shell = new Shell();
        connections = new ArrayList<>();
        sessions = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            MeteredConnection connection = new MeteredConnection(meter);
            connections.add(connection);
            sessions.add(new ClientCommands(connection, shell.context, shell.machines));
        }
    }

    private void all(Consistency consistency, String... commands) {
        for (ClientCommands session : sessions) {
            for (String command : commands) {
                session.submit(Shell.command(command), ReadOptions.at(consistency));
            }
            session.flush();
        }
    }

    private void assertFlushes(int each) {
        for (MeteredConnection connection : connections) {
            assertEquals(each, connection.flushes);
        }
    }

    @Test
    void longRepliesToManyClientsInOneTurnLeaveOneByOne() {
        all(Consistency.LOW, "large");
        shell.stage.run();
        assertFlushes(1);
        assertTrue(meter.most <= MOST, meter.most + " bytes");
    }

    @Test
    void longRepliesOfReadsBeforeAWriteLeaveBeforeTheTurnEnds() {
        all(Consistency.LOW, "large", "inc");
        shell.commitAll();
        shell.stage.run();
        assertTrue(meter.most <= MOST, meter.most + " bytes");
    }

    @Test
    void longRepliesOfWritesInOneEntryLeaveBeforeTheTurnEnds() {
        all(Consistency.LOW, "swap");
        shell.commitAll();
        shell.stage.run();
        assertFlushes(1);
        assertTrue(meter.most <= MOST, meter.most + " bytes");
    }

    @Test
    void manyRepliesOfMiddlingLengthLeaveBeforeTheyComeToMuch() {
        all(Consistency.LOW, "long 60000", "inc");
        shell.commitAll();
        shell.stage.run();
        assertTrue(meter.most <= (1 << 20) + 60_100, meter.most + " bytes");
    }

    @Test
    void repliesToOneClientLeaveBeforeTheyComeToMuch() {
        ClientCommands session = sessions.get(0);
        for (int i = 0; i < 10; i++) {
            session.submit(Command.of("long", 60_000), ReadOptions.at(Consistency.LOW));
        }
        session.flush();
        shell.stage.run();
        assertEquals(5, connections.get(0).flushes);
        assertTrue(meter.most <= ReplyQueue.FLUSHED_AT + 60_100, meter.most + " bytes");
    }

    @Test
    void clientThatAsksForMuchDoesNotHoldUpTheNext() {
        ClientCommands greedy = sessions.get(0);
        for (int i = 0; i < 50; i++) {
            greedy.submit(Command.of("large"), ReadOptions.at(Consistency.LOW));
        }
        greedy.flush();
        List<Integer> before = new ArrayList<>();
        MeteredConnection modest = new MeteredConnection(meter) {
            @Override
            public void flush() {
                before.add(connections.get(0).flushes);
                super.flush();
            }
        };
        ClientCommands next = new ClientCommands(modest, shell.context, shell.machines);
        next.submit(Command.of("long", 10), ReadOptions.at(Consistency.LOW));
        next.flush();
        shell.stage.run();
        assertEquals(List.of(1), before);
        assertEquals(50, connections.get(0).flushes);
    }

    @Test
    void shortRepliesOfATurnLeaveInOneFlushForEachClient() {
        all(Consistency.LOW, "inc", "get", "PING", "inc", "long 100");
        shell.commitAll();
        shell.stage.run();
        assertFlushes(1);
    }

    @Test
    void whatIsAnsweredAtOnceLeavesBeforeTheBatchEnds() {
        ClientCommands session = sessions.get(0);
        for (int i = 0; i < 100; i++) {
            session.submit(Command.of("ECHO", new byte[40_000]));
        }
        session.flush();
        assertEquals(50, connections.get(0).flushes);
        assertTrue(meter.most <= ReplyQueue.FLUSHED_AT + 40_100, meter.most + " bytes");
    }

    @Test
    void aReadWhoseLeaseRanOutIsTakenBackAndNothingThatHasLeft() {
        ClientCommands session = sessions.get(0);
        session.submit(Command.of("large"), ReadOptions.at(Consistency.LOW));
        session.submit(Command.of("long", 50_000), ReadOptions.at(Consistency.LOW));
        session.submit(Command.of("large"), ReadOptions.at(Consistency.MEDIUM));
        session.flush();
        shell.loop.leaseValid = false;
        Operation read = shell.loop.take();
        shell.machines.readReady(List.of(read), 0, 3);
        shell.stage.run();
        assertEquals(List.of(read), shell.loop.submitted);
        // One flush for the long reply and one at the end of the batch; the lease read has sent nothing.
        assertEquals(2, connections.get(0).flushes);
        shell.machines.readReady(List.of(read), 0, 0);
        shell.stage.run();
        assertEquals(3, connections.get(0).flushes);
        assertEquals(0, shell.budget.held());
    }

    @Test
    void whatAProcessAsksOfItsOwnNodeIsMeasuredInBytes() {
        ResultReply replies = new ResultReply();
        replies.integer(1);
        int one = replies.mark();
        replies.bulk(new byte[100_000]);
        assertTrue(replies.mark() > 100_000);
        replies.rewind(one);
        assertEquals(one, replies.mark());
        replies.integer(2);
        assertEquals(List.of(Answer.of(new Result.Int(1)), Answer.of(new Result.Int(2))), replies.take());
        assertEquals(0, replies.mark());
    }
}
