package dev.huck.runtime.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.ReplyResultCollector;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.MeteredConnection;
import dev.huck.runtime.testing.MeteredConnection.UnflushedBytesMeter;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that unflushed replies, which no transport limit counts, stay small however many clients there are. */
final class UnflushedRepliesTest {
    private static final int CLIENTS = 60;
    /** The limit on unflushed bytes, plus one reply of a megabyte that exceeds the limit. */
    private static final long MAX_UNFLUSHED_BYTES = (1 << 20) + (1 << 20) + 1000;

    private final UnflushedBytesMeter meter = new UnflushedBytesMeter();
    private CommandProcessingFixture shell;
    private List<MeteredConnection> connections;
    private List<ClientSession> sessions;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        connections = new ArrayList<>();
        sessions = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            MeteredConnection connection = new MeteredConnection(meter);
            connections.add(connection);
            sessions.add(new ClientSession(connection, shell.context, shell.machines));
        }
    }

    private void all(Consistency consistency, String... commands) {
        for (ClientSession session : sessions) {
            for (String command : commands) {
                session.submit(CommandProcessingFixture.command(command), ReadOptions.at(consistency));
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
    void longRepliesToManyClientsAreFlushedOneByOne() {
        all(Consistency.LOW, "large");
        shell.manualThread.run();
        assertFlushes(1);
        assertTrue(meter.peakBytes <= MAX_UNFLUSHED_BYTES, meter.peakBytes + " bytes");
    }

    @Test
    void transportWithoutMemoryLosesOnlyThatClient() {
        ClientConnection starved = (ClientConnection) Proxy.newProxyInstance(
                ClientConnection.class.getClassLoader(),
                new Class<?>[] {ClientConnection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("flush")) {
                        throw new OutOfMemoryError("direct buffer memory");
                    }
                    return method.invoke(connections.get(0), arguments);
                });
        sessions.set(0, new ClientSession(starved, shell.context, shell.machines));
        all(Consistency.LOW, "get");
        shell.manualThread.run();
        assertEquals(1, connections.get(CLIENTS - 1).flushes);
    }

    @Test
    void longRepliesOfReadsBeforeWriteAreFlushedDuringBatch() {
        all(Consistency.LOW, "large", "inc");
        shell.commitAll();
        shell.manualThread.run();
        assertTrue(meter.peakBytes <= MAX_UNFLUSHED_BYTES, meter.peakBytes + " bytes");
    }

    @Test
    void longRepliesOfWritesInOneEntryAreFlushedDuringBatch() {
        all(Consistency.LOW, "swap");
        shell.commitAll();
        shell.manualThread.run();
        assertFlushes(1);
        assertTrue(meter.peakBytes <= MAX_UNFLUSHED_BYTES, meter.peakBytes + " bytes");
    }

    @Test
    void manyMediumRepliesAreFlushedAtTotalLimit() {
        all(Consistency.LOW, "long 60000", "inc");
        shell.commitAll();
        shell.manualThread.run();
        assertTrue(meter.peakBytes <= (1 << 20) + 60_100, meter.peakBytes + " bytes");
    }

    @Test
    void repliesToOneClientAreFlushedAtConnectionLimit() {
        ClientSession session = sessions.get(0);
        for (int i = 0; i < 10; i++) {
            session.submit(Command.of("long", 60_000), ReadOptions.at(Consistency.LOW));
        }
        session.flush();
        shell.manualThread.run();
        assertEquals(5, connections.get(0).flushes);
        assertTrue(meter.peakBytes <= ReplyQueue.FLUSH_THRESHOLD_BYTES + 60_100, meter.peakBytes + " bytes");
    }

    @Test
    void clientWithManyLargeRepliesDoesNotStarveNextClient() {
        ClientSession greedy = sessions.get(0);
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
        ClientSession next = new ClientSession(modest, shell.context, shell.machines);
        next.submit(Command.of("long", 10), ReadOptions.at(Consistency.LOW));
        next.flush();
        shell.manualThread.run();
        assertEquals(List.of(1), before);
        assertEquals(50, connections.get(0).flushes);
    }

    @Test
    void shortRepliesOfOneBatchAreFlushedOncePerClient() {
        all(Consistency.LOW, "inc", "get", "PING", "inc", "long 100");
        shell.commitAll();
        shell.manualThread.run();
        assertFlushes(1);
    }

    @Test
    void immediateRepliesAreFlushedAtConnectionLimit() {
        ClientSession session = sessions.get(0);
        for (int i = 0; i < 100; i++) {
            session.submit(Command.of("ECHO", new byte[40_000]));
        }
        session.flush();
        assertEquals(50, connections.get(0).flushes);
        assertTrue(meter.peakBytes <= ReplyQueue.FLUSH_THRESHOLD_BYTES + 40_100, meter.peakBytes + " bytes");
    }

    @Test
    void expiredLeaseDiscardsOnlyThatReadsReply() {
        ClientSession session = sessions.get(0);
        session.submit(Command.of("large"), ReadOptions.at(Consistency.LOW));
        session.submit(Command.of("long", 50_000), ReadOptions.at(Consistency.LOW));
        session.submit(Command.of("large"), ReadOptions.at(Consistency.MEDIUM));
        session.flush();
        shell.loop.leaseValid = false;
        QueuedClientCommand read = shell.loop.take();
        shell.machines.readReady(List.of(read), 0, 3);
        shell.manualThread.run();
        assertEquals(List.of(read), shell.loop.submitted);
        // One flush for the long reply and one at the end of the batch; the lease read has sent nothing.
        assertEquals(2, connections.get(0).flushes);
        shell.machines.readReady(List.of(read), 0, 0);
        shell.manualThread.run();
        assertEquals(3, connections.get(0).flushes);
        assertEquals(0, shell.budget.held());
    }

    @Test
    void inProcessRepliesAreMeasuredInBytes() {
        ReplyResultCollector replies = new ReplyResultCollector();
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
