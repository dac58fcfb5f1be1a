package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.core.contract.ReplicationErrors;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.Shell.Guest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the command order and the replies for a client of a follower that forwards to the leader. */
final class ForwardedSessionTest {
    private static final ReadOptions LOW = ReadOptions.at(Consistency.LOW);

    private final Shell shell;
    private final Guest client;

    ForwardedSessionTest() throws IOException {
        shell = new Shell(Options.builder().forward(true).build());
        shell.loop.forwards = true;
        client = shell.connect();
    }

    private Operation departed() {
        shell.stage.run();
        Operation next = shell.loop.take();
        assertTrue(next.forward);
        return next;
    }

    private void answered(Operation operation, long index, long value) {
        ReplyBytes reply = new ReplyBytes();
        reply.integer(value);
        shell.machines.relayed(operation, index, reply.take().get(0));
    }

    @Test
    void clientThatSendsNoMoreIsNotWaitedForByTheLeaderEither() {
        client.send("inc");
        client.session.inputEnded();
        Operation write = departed();
        assertFalse(client.connection.closed);
        shell.machines.relayed(write, 0, new byte[0]);
        shell.stage.run();
        assertTrue(client.connection.closed);
    }

    @Test
    void theLeaderIsToldAtOnceThatAClientHasLeftWhichWaitsThere() {
        client.send("inc");
        Operation write = departed();
        shell.machines.relayed(write, 0, new byte[0]);
        shell.stage.run();
        client.session.closed();
        assertEquals(List.of("abandoned " + write.command), shell.loop.told, "before others can push anything");
    }

    @Test
    void oneCommandLeavesOnceAndIsAnsweredOnce() {
        client.send("inc");
        Operation write = departed();
        assertTrue(shell.loop.submitted.isEmpty());
        answered(write, 1, 41);
        answered(write, 1, 42); // A duplicate of the reply frame.
        assertEquals(":41", client.received());
        shell.stage.run();
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void repliesStandInTheOrderOfTheCommandsWhateverTheOrderOfTheirArrival() {
        client.send("inc", "inc", "PING", "inc");
        Operation first = departed();
        Operation second = departed();
        Operation third = departed();
        answered(third, 3, 3);
        answered(second, 2, 2);
        assertEquals("", client.received());
        answered(first, 1, 1);
        assertEquals(":1 :2 +PONG :3", client.received());
    }

    @Test
    void aReadHereWaitsForWhatTheLeaderHasShown() {
        client.send("inc");
        answered(departed(), 1, 1);
        assertEquals(":1", client.received());
        client.read(LOW, "get");
        assertEquals("", client.received());
        shell.commit("inc");
        assertEquals(":1", client.received());
        assertEquals(1, client.session.highestIndexShown());
    }

    @Test
    void readsAtLowStayOnTheNode() {
        shell.commit("inc");
        client.read(LOW, "get");
        shell.stage.run();
        assertEquals(":1", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void withFollowerReadsAllReadsStayOnTheNode() throws IOException {
        Shell both =
                new Shell(Options.builder().forward(true).followerReads(true).build());
        both.loop.forwards = true;
        for (Consistency level : List.of(Consistency.MEDIUM, Consistency.HIGH)) {
            both.connect().read(level, "get");
            both.stage.run();
            assertFalse(both.loop.take().forward, level.toString());
        }
        both.connect().send("inc");
        both.stage.run();
        assertTrue(both.loop.take().forward, "writes are still forwarded");
    }

    @Test
    void aHighReadIsServedWhereItArrives() {
        client.read(ReadOptions.at(Consistency.HIGH), "get");
        shell.stage.run();
        assertFalse(shell.loop.take().forward);
    }

    @Test
    void aCommandDoesNotLeaveWhileAReadBeforeItWaitsHere() {
        client.read(LOW.minIndex(1), "get");
        client.send("inc");
        assertEquals("", client.received());
        assertTrue(shell.loop.submitted.isEmpty(), "it would come back through the log before the read");
        shell.commit("inc");
        assertEquals(":1", client.received());
        departed();
    }

    @Test
    void aCommandMayFollowAReadThatIsForwardedToo() {
        client.read(ReadOptions.at(Consistency.MEDIUM), "get");
        client.send("inc");
        assertEquals(Operation.Kind.READ, departed().kind);
        assertEquals(Operation.Kind.WRITE, departed().kind);
    }

    @Test
    void nothingOvertakesWhatWasHeldBackWhenThisNodeComesToLead() {
        client.read(LOW.minIndex(1), "get");
        client.send("inc");
        shell.stage.run();
        assertTrue(shell.loop.submitted.isEmpty());
        shell.loop.forwards = false;
        client.send("add 5");
        shell.stage.run();
        // On the leader, a write keeps its link to its connection, so it need not wait for the read.
        for (String name : List.of("inc", "add")) {
            Operation next = shell.loop.take();
            assertEquals(name, Objects.requireNonNull(next.command).name());
            assertFalse(next.forward);
        }
    }

    @Test
    void aFailedWriteOfUnknownOutcomeIsNotSentAgain() {
        client.send("inc");
        Operation write = departed();
        shell.machines.fail(List.of(write), ReplicationErrors.UNKNOWN);
        String answer = client.received();
        assertTrue(answer.startsWith("-UNKNOWN "), answer);
        answered(write, 1, 1); // This reply arrives too late.
        assertEquals("", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void anErrorOfTheLeaderReachesTheClientAsItIs() {
        client.send("inc");
        ReplyBytes reply = new ReplyBytes();
        reply.error("BUSY leadership is being handed over; try again");
        shell.machines.relayed(departed(), 0, reply.take().get(0));
        assertEquals("-BUSY leadership is being handed over; try again", client.received());
    }

    @Test
    void machinesErrorFromTheLeaderIsNoRefusalWhateverItsWords() {
        String text = "UNKNOWN account 'carol'";
        ReplyBytes reply = new ReplyBytes(true);
        reply.failure(text);
        reply.error(text);
        List<Answer.Outcome> outcomes = new ArrayList<>();
        for (byte[] each : reply.take()) {
            LocalClient local = new LocalClient(shell.context, shell.machines);
            CompletableFuture<Answer> answer = local.ask(Command.of("inc")).toCompletableFuture();
            shell.machines.relayed(departed(), 0, each);
            shell.stage.run();
            assertEquals(new Result.Error(text), answer.getNow(null).result());
            outcomes.add(answer.getNow(null).outcome());
        }
        assertEquals(List.of(Answer.Outcome.ANSWERED, Answer.Outcome.UNKNOWN), outcomes);
    }

    /** Older nodes decode these replies, and sessions store them. */
    @Test
    void withoutTheMarkAMachinesErrorHasTheBytesOfAnyOther() {
        ReplyBytes reply = new ReplyBytes();
        reply.failure("ERR no");
        reply.error("ERR no");
        List<byte[]> both = reply.take();
        assertArrayEquals(both.get(1), both.get(0));
    }

    @Test
    void aReplyThatCanNotBeReadIsNoReply() {
        client.send("inc");
        shell.machines.relayed(departed(), 0, new byte[] {99});
        String answer = client.received();
        assertTrue(answer.startsWith("-UNKNOWN "), answer);
    }

    private void giveBack(Operation... operations) {
        List.of(operations).forEach(Operation::willReturn);
        shell.machines.giveBack(List.of(operations));
    }

    @Test
    void whatNobodyHasTakenIsSentAgainInOrder() {
        client.send("inc");
        Operation first = departed();
        client.send("add 5");
        Operation second = departed();
        giveBack(first);
        assertFalse(second.isInOrder(), "it would overtake the first");
        giveBack(second);
        assertEquals(first, departed());
        assertEquals(second, departed());
        assertTrue(first.isInOrder() && second.isInOrder());
        answered(first, 1, 1);
        answered(second, 2, 6);
        assertEquals(":1 :6", client.received());
    }

    @Test
    void commandsWaitForALeaderButNotForEver() {
        shell.loop.leaderPatience = 3_000_000_000L;
        client.send("inc");
        shell.stage.run();
        assertTrue(shell.loop.submitted.isEmpty());
        shell.loop.leaderPatience = 0;
        shell.machines.leads("127.0.0.1:7482");
        assertTrue(departed().mayReturn());
    }
}
