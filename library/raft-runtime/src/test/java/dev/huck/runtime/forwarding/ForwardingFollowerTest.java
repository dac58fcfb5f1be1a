package dev.huck.runtime.forwarding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.queue.QueuedWrite;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ReplicationErrors;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the command order and the replies for a client of a follower that forwards to the leader. */
final class ForwardingFollowerTest {
    private static final ReadOptions LOW = ReadOptions.at(Consistency.LOW);

    private final CommandProcessingFixture shell;
    private final TestClient client;

    ForwardingFollowerTest() throws IOException {
        shell = new CommandProcessingFixture(Options.builder().forward(true).build());
        shell.loop.forwards = true;
        client = shell.connect();
    }

    private QueuedClientCommand nextForwarded() {
        shell.manualThread.run();
        QueuedClientCommand next = shell.loop.take();
        assertTrue(next.isForwarded());
        return next;
    }

    private void leaderReplies(QueuedClientCommand operation, long index, long value) {
        ReplyCodec reply = new ReplyCodec();
        reply.integer(value);
        shell.machines.relayReply(operation, index, reply.take().get(0));
    }

    @Test
    void halfClosedClientIsDisconnectedWhenItsCommandBlocksAtLeader() {
        client.send("inc");
        client.session.inputEnded();
        QueuedClientCommand write = nextForwarded();
        assertFalse(client.connection.closed);
        shell.machines.relayReply(write, 0, new byte[0]);
        shell.manualThread.run();
        assertTrue(client.connection.closed);
    }

    @Test
    void leaderIsNotifiedAtOnceWhenBlockedClientDisconnects() {
        client.send("inc");
        QueuedClientCommand write = nextForwarded();
        shell.machines.relayReply(write, 0, new byte[0]);
        shell.manualThread.run();
        client.session.closed();
        assertEquals(List.of("abandoned " + write.command()), shell.loop.calls, "before others can push anything");
    }

    @Test
    void commandIsForwardedOnceAndAnsweredOnce() {
        client.send("inc");
        QueuedClientCommand write = nextForwarded();
        assertTrue(shell.loop.submitted.isEmpty());
        leaderReplies(write, 1, 41);
        leaderReplies(write, 1, 42); // A duplicate of the reply frame.
        assertEquals(":41", client.received());
        shell.manualThread.run();
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void repliesKeepCommandOrderWhateverTheirArrivalOrder() {
        client.send("inc", "inc", "PING", "inc");
        QueuedClientCommand first = nextForwarded();
        QueuedClientCommand second = nextForwarded();
        QueuedClientCommand third = nextForwarded();
        leaderReplies(third, 3, 3);
        leaderReplies(second, 2, 2);
        assertEquals("", client.received());
        leaderReplies(first, 1, 1);
        assertEquals(":1 :2 +PONG :3", client.received());
    }

    @Test
    void localReadWaitsForIndexOfLeadersEarlierReply() {
        client.send("inc");
        leaderReplies(nextForwarded(), 1, 1);
        assertEquals(":1", client.received());
        client.read(LOW, "get");
        assertEquals("", client.received());
        shell.commit("inc");
        assertEquals(":1", client.received());
        assertEquals(1, client.session.highestIndexShown());
    }

    @Test
    void lowConsistencyReadIsServedLocally() {
        shell.commit("inc");
        client.read(LOW, "get");
        shell.manualThread.run();
        assertEquals(":1", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void withFollowerReadsNoReadIsForwarded() throws IOException {
        CommandProcessingFixture both = new CommandProcessingFixture(
                Options.builder().forward(true).followerReads(true).build());
        both.loop.forwards = true;
        for (Consistency level : List.of(Consistency.MEDIUM, Consistency.HIGH)) {
            both.connect().read(level, "get");
            both.manualThread.run();
            assertFalse(both.loop.take().isForwarded(), level.toString());
        }
        both.connect().send("inc");
        both.manualThread.run();
        assertTrue(both.loop.take().isForwarded(), "writes are still forwarded");
    }

    @Test
    void highConsistencyReadIsNotForwarded() {
        client.read(ReadOptions.at(Consistency.HIGH), "get");
        shell.manualThread.run();
        assertFalse(shell.loop.take().isForwarded());
    }

    @Test
    void writeWithoutOriginIsNotForwardedWhileEarlierLocalReadWaits() {
        client.read(LOW.minIndex(1), "get");
        client.send("inc");
        assertEquals("", client.received());
        assertTrue(shell.loop.submitted.isEmpty(), "it would come back through the log before the read");
        shell.commit("inc");
        assertEquals(":1", client.received());
        nextForwarded();
    }

    @Test
    void writeIsForwardedRightAfterForwardedRead() {
        client.read(ReadOptions.at(Consistency.MEDIUM), "get");
        client.send("inc");
        assertInstanceOf(QueuedRead.class, nextForwarded());
        assertInstanceOf(QueuedWrite.class, nextForwarded());
    }

    @Test
    void heldBackCommandsKeepOrderWhenNodeBecomesLeader() {
        client.read(LOW.minIndex(1), "get");
        client.send("inc");
        shell.manualThread.run();
        assertTrue(shell.loop.submitted.isEmpty());
        shell.loop.forwards = false;
        client.send("add 5");
        shell.manualThread.run();
        // On the leader, a write keeps its link to its connection, so it need not wait for the read.
        for (String name : List.of("inc", "add")) {
            QueuedClientCommand next = shell.loop.take();
            assertEquals(name, Objects.requireNonNull(next.command()).name());
            assertFalse(next.isForwarded());
        }
    }

    @Test
    void writeWithUnknownOutcomeIsNotResent() {
        client.send("inc");
        QueuedClientCommand write = nextForwarded();
        shell.machines.fail(List.of(write), ReplicationErrors.UNKNOWN);
        String answer = client.received();
        assertTrue(answer.startsWith("-UNKNOWN "), answer);
        leaderReplies(write, 1, 1); // This reply arrives too late.
        assertEquals("", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void leadersErrorReachesClientUnchanged() {
        client.send("inc");
        ReplyCodec reply = new ReplyCodec();
        reply.error("BUSY leadership is being handed over; try again");
        shell.machines.relayReply(nextForwarded(), 0, reply.take().get(0));
        assertEquals("-BUSY leadership is being handed over; try again", client.received());
    }

    @Test
    void forwardedMachineErrorCountsAsAnsweredWhateverItsText() {
        String text = "UNKNOWN account 'carol'";
        ReplyCodec reply = new ReplyCodec(true);
        reply.failure(text);
        reply.error(text);
        List<Answer.Outcome> outcomes = new ArrayList<>();
        for (byte[] each : reply.take()) {
            LocalClient local = new LocalClient(shell.context, shell.machines);
            CompletableFuture<Answer> answer = local.ask(Command.of("inc")).toCompletableFuture();
            shell.machines.relayReply(nextForwarded(), 0, each);
            shell.manualThread.run();
            assertEquals(new Result.Error(text), answer.getNow(null).result());
            outcomes.add(answer.getNow(null).outcome());
        }
        assertEquals(List.of(Answer.Outcome.ANSWERED, Answer.Outcome.UNKNOWN), outcomes);
    }

    /** Older nodes decode the encoded error replies, and sessions store them. */
    @Test
    void unmarkedMachineErrorIsEncodedLikeAnyOtherError() {
        ReplyCodec reply = new ReplyCodec();
        reply.failure("ERR no");
        reply.error("ERR no");
        List<byte[]> both = reply.take();
        assertArrayEquals(both.get(1), both.get(0));
    }

    @Test
    void undecodableLeaderReplyBecomesUnknown() {
        client.send("inc");
        shell.machines.relayReply(nextForwarded(), 0, new byte[] {99});
        String answer = client.received();
        assertTrue(answer.startsWith("-UNKNOWN "), answer);
    }

    private void giveBack(QueuedClientCommand... operations) {
        List.of(operations).forEach(QueuedClientCommand::willReturn);
        shell.machines.returnRequests(List.of(operations));
    }

    @Test
    void returnedCommandsAreResentInOrder() {
        client.send("inc");
        QueuedClientCommand first = nextForwarded();
        client.send("add 5");
        QueuedClientCommand second = nextForwarded();
        giveBack(first);
        assertFalse(second.isInOrder(), "it would overtake the first");
        giveBack(second);
        assertEquals(first, nextForwarded());
        assertEquals(second, nextForwarded());
        assertTrue(first.isInOrder() && second.isInOrder());
        leaderReplies(first, 1, 1);
        leaderReplies(second, 2, 6);
        assertEquals(":1 :6", client.received());
    }

    @Test
    void commandWaitsUntilLeaderIsKnown() {
        shell.loop.leaderPatience = 3_000_000_000L;
        client.send("inc");
        shell.manualThread.run();
        assertTrue(shell.loop.submitted.isEmpty());
        shell.loop.leaderPatience = 0;
        shell.machines.onLeaderChanged("127.0.0.1:7482");
        assertTrue(nextForwarded().mayReturn());
    }
}
