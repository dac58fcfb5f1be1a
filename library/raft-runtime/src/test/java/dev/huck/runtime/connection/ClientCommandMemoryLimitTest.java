package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the memory held by all clients' commands is bounded for every kind of command, and is released completely.
 */
final class ClientCommandMemoryLimitTest {
    private static final long LIMIT = 8 << 20;
    private static final int MEGABYTE = 1 << 20;
    private static final String BUSY =
            "-BUSY too many commands are in progress on this node (--memory-budget); nothing was done, try again";

    private CommandProcessingFixture shell;
    private ClientMemoryBudget budget;
    private final List<TestClient> guests = new ArrayList<>();
    private final List<CompletableFuture<Object>> requests = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        budget = new ClientMemoryBudget(LIMIT);
        shell = new CommandProcessingFixture(budget);
    }

    private TestClient connect() {
        TestClient guest = shell.connect();
        guests.add(guest);
        return guest;
    }

    /** Returns a client whose commands are queued behind a slow command until {@link #release} is called. */
    private TestClient stalledClient() {
        TestClient guest = connect().send("RAFTSNAPSHOT");
        shell.manualThread.run();
        requests.add(shell.loop.request);
        return guest;
    }

    private void release() {
        requests.forEach(request -> request.complete(null));
        shell.commitAll();
        shell.manualThread.run();
    }

    @AfterEach
    void assertAllMemoryReleased() {
        release();
        for (TestClient guest : guests) {
            guest.session.closed();
        }
        shell.manualThread.run();
        for (TestClient guest : guests) {
            assertEquals(0, guest.session.heldBytes());
            assertEquals(0, guest.session.home().replies().bufferedReplyBytes());
        }
        assertEquals(0, budget.held());
    }

    private static void submit(TestClient guest, String name, int bytes) {
        guest.session.submit(Command.of(name, new byte[bytes]));
        guest.session.flush();
    }

    private static int count(String text, String part) {
        return text.split(Pattern.quote(part), -1).length - 1;
    }

    @Test
    void queuedBuiltInCommandCountsAgainstBudget() {
        TestClient guest = stalledClient();
        submit(guest, "ECHO", MEGABYTE);
        assertTrue(guest.session.heldBytes() > MEGABYTE, guest.session.heldBytes() + " bytes");
        submit(guest, "ECHO", MEGABYTE);
        assertFalse(guest.connection.reading, "a quarter of the budget for one client");
        release();
        assertEquals(0, guest.session.heldBytes());
        assertTrue(guest.connection.reading);
    }

    @Test
    void everyKindOfCommandCountsAgainstBudget() {
        for (String name : List.of("ECHO", "PING", "inc", "get", "INFO", "RAFTADDPEER", "hello")) {
            TestClient guest = stalledClient();
            Command command = name.equals("get") ? large("when") : Command.of(name, new byte[300_000]);
            guest.session.submit(command, ReadOptions.at(Consistency.LOW));
            guest.session.flush();
            assertTrue(guest.session.heldBytes() > 300_000, name + ": " + guest.session.heldBytes() + " bytes");
            assertTrue(budget.held() > 290_000, name + ": " + budget.held() + " bytes");
            release();
            shell.loop.request.complete(null);
            shell.manualThread.run();
            assertEquals(0, guest.session.heldBytes(), name);
        }
    }

    private static Command large(String name) {
        return Command.of(name, new byte[300_000]);
    }

    @Test
    void largeCommandsOverBudgetAreRejectedWhileSmallCommandsAreServed() {
        for (int i = 0; i < 20; i++) {
            submit(stalledClient(), "ECHO", MEGABYTE);
        }
        assertTrue(budget.held() <= LIMIT && budget.held() > LIMIT - 2 * MEGABYTE, budget.held() + " bytes");
        TestClient small = connect().send("inc", "PING");
        small.read(Consistency.LOW, "get");
        TestClient large = connect();
        submit(large, "inc", MEGABYTE);
        assertEquals(BUSY, large.received());
        submit(large, "ECHO", MEGABYTE);
        assertTrue(large.received().startsWith("$"), "a command that is answered at once holds no memory");
        shell.commitAll();
        assertEquals(":1 +PONG :1", small.received());
        int refused = 0;
        release();
        for (TestClient guest : guests) {
            refused += count(guest.received(), BUSY);
        }
        assertTrue(refused >= 12 && refused <= 13, refused + " refused");
    }

    /** Otherwise reads pipelined after the command would not use the options that the client has just set. */
    @Test
    void readOptionsAreSetEvenWhenBudgetIsFull() {
        for (int i = 0; i < 20; i++) {
            submit(stalledClient(), "ECHO", MEGABYTE);
        }
        TestClient guest = stalledClient();
        guest.session.submit(Command.of("RAFT", "READ", "low", "MINIMUM"));
        submit(guest, "ECHO", MEGABYTE);
        guest.session.submit(Command.of("RAFT", "READ", "low"));
        guest.session.flush();
        release();
        assertTrue(guest.received().endsWith("-ERR syntax error " + BUSY + " +OK"), guest.received());
    }

    @Test
    void busyReplyKeepsItsPlaceInReplyOrder() {
        for (int i = 0; i < 20; i++) {
            submit(stalledClient(), "ECHO", MEGABYTE);
        }
        TestClient guest = connect();
        guest.session.submit(Command.of("inc"));
        guest.session.submit(Command.of("inc", new byte[MEGABYTE]));
        guest.session.submit(Command.of("get"), ReadOptions.at(Consistency.LOW));
        guest.session.flush();
        assertEquals(1, shell.loop.submitted.size());
        shell.commitAll();
        assertEquals(":1 " + BUSY + " :1", guest.received());
    }

    @Test
    void readOptionsCommandIsNotRejectedAfterTakingEffect() {
        budget.account(0, LIMIT + ClientMemoryBudget.UNCOUNTED);
        TestClient guest = stalledClient();
        for (int i = 0; i < 1000; i++) {
            guest.send("PING");
        }
        guest.send("RAFT READ LOW");
        budget.account(LIMIT + ClientMemoryBudget.UNCOUNTED, 0);
        release();
        assertTrue(guest.received().endsWith(BUSY + " +OK"), guest.received());
    }

    @Test
    void sharedArrayIsChargedUntilItsLastCommandIsAnswered() {
        byte[] read = "incinc".repeat(10_000).getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        TestClient guest = connect();
        for (int i = 0; i < 3; i++) {
            guest.session.submit(new Command(read, new int[] {3 * i, 3 * i + 3}));
        }
        guest.session.flush();
        long all = guest.session.heldBytes();
        assertTrue(all > read.length && all < read.length + 3000, all + " bytes");
        QueuedClientCommand[] two = {shell.loop.take(), shell.loop.take()};
        shell.commit(two);
        shell.manualThread.run();
        assertTrue(guest.session.heldBytes() > read.length, guest.session.heldBytes() + " bytes");
        release();
        assertEquals(0, guest.session.heldBytes());
    }

    @Test
    void batchWithTwoArraysIsChargedForBoth() {
        TestClient guest = connect();
        guest.session.submit(Command.of("inc", new byte[100_000]));
        guest.session.submit(Command.of("inc", new byte[200_000]));
        guest.session.flush();
        long all = guest.session.heldBytes();
        assertTrue(all > 300_000 && all < 303_000, all + " bytes");
    }

    @Test
    void clientFloodingMandatoryRepliesIsDisconnected() {
        TestClient guest = stalledClient();
        for (int i = 0; i < 100_000; i++) {
            guest.session.reply(sink -> sink.simple("transport's own"));
        }
        guest.session.flush();
        assertTrue(guest.connection.closed);
        assertTrue(budget.held() <= LIMIT + LIMIT / 8, budget.held() + " bytes");
        assertTrue(budget.held() > LIMIT + LIMIT / 8 - 1000, budget.held() + " bytes");
        TestClient modest = stalledClient();
        modest.session.reply(sink -> sink.simple("transport's own"));
        modest.session.flush();
        assertFalse(modest.connection.closed, "a client with little memory is served whatever other clients hold");
    }

    @Test
    void longErrorMessagesCountAgainstBudget() {
        TestClient guest = stalledClient();
        guest.session.home().error("ERR " + "x".repeat(MEGABYTE));
        guest.session.flush();
        assertTrue(guest.session.heldBytes() > MEGABYTE);
        for (int i = 0; i < 20; i++) {
            guest.session.home().error("ERR " + "x".repeat(MEGABYTE));
        }
        guest.session.flush();
        assertTrue(budget.held() <= LIMIT + LIMIT / 8, budget.held() + " bytes");
    }

    @Test
    void writeReplyTooLongToBufferBecomesUnknownAndShortReplyIsKept() {
        TestClient guest = stalledClient();
        for (int i = 0; i < 5; i++) {
            guest.send("swap", "inc");
        }
        shell.commitAll();
        shell.manualThread.run();
        assertTrue(
                guest.session.home().replies().bufferedReplyBytes() <= budget.connectionLimit(),
                guest.session.home().replies().bufferedReplyBytes() + " bytes");
        release();
        String received = guest.received();
        assertEquals(3, count(received, "-UNKNOWN the command was executed, but its reply was too long"));
        assertEquals(2, count(received, "$"));
        for (int i = 1; i <= 5; i++) {
            assertTrue(received.contains(" :" + 2 * i), "all took effect: " + i);
        }
    }

    @Test
    void bufferedReplyCountsAgainstSharedBudget() {
        TestClient guest = stalledClient();
        guest.send("swap");
        shell.commitAll();
        shell.manualThread.run();
        assertTrue(budget.held() > MEGABYTE - 10_000, budget.held() + " bytes");
        guest.send("swap", "inc");
        budget.account(0, 1L << 40);
        shell.commitAll();
        shell.manualThread.run();
        budget.account(1L << 40, 0);
        release();
        String received = guest.received();
        assertEquals(1, count(received, "-UNKNOWN "));
        assertTrue(received.endsWith(" :3"), "a short reply is covered by the fixed overhead");
    }

    @Test
    void disconnectedClientHoldsNoMemoryOnceItsWritesAreDecided() {
        TestClient guest = connect();
        submit(guest, "inc", MEGABYTE);
        submit(guest, "ECHO", MEGABYTE);
        guest.session.closed();
        shell.manualThread.run();
        assertTrue(budget.held() > MEGABYTE);
        QueuedClientCommand write = Objects.requireNonNull(shell.loop.take());
        shell.machines.fail(List.of(write), "UNKNOWN in time");
        shell.manualThread.run();
        assertEquals(0, budget.held());
    }
}
