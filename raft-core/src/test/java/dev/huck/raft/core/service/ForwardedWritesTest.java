package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.Shell.Guest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a follower learns from the log the outcome of forwarded writes that the leader never answers. */
final class ForwardedWritesTest {
    private static final long SECOND = 1_000_000_000L;

    private final Shell shell;
    private final Guest client;

    ForwardedWritesTest() throws IOException {
        shell = new Shell(Options.builder()
                .forward(true)
                .requestTimeout(Duration.ofSeconds(10))
                .build());
        shell.loop.forwards = true;
        shell.configure(3);
        client = shell.connect();
    }

    private Operation departed() {
        shell.stage.run();
        return shell.loop.take();
    }

    /** Simulates the loss of the link to the leader, with these operations unanswered. */
    private void unanswered(Operation... operations) {
        List.of(operations).forEach(Operation::willReturn);
        shell.machines.unanswered(List.of(operations), shell.term);
    }

    private void answered(Operation operation, long value) {
        ReplyBytes reply = new ReplyBytes();
        reply.integer(value);
        shell.machines.relayed(operation, 9, reply.take().get(0));
    }

    @Test
    void whatIsInTheLogIsAnsweredFromThereOnceWhoeverIsFirst() {
        client.send("add 5");
        Operation write = departed();
        shell.commitForwarded(write);
        assertEquals(":5", client.received());
        answered(write, 5);
        unanswered(write);
        shell.beginTerm();
        assertEquals("", client.received());
        client.send("inc");
        Operation next = departed();
        answered(next, 6);
        shell.commitForwarded(next);
        assertEquals(":6", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void aWriteThatTheLastLeaderHadCommittedIsFoundWhenTheNextOneHasCommittedIt() {
        client.send("inc", "add 5");
        Operation first = departed();
        Operation second = departed();
        unanswered(first, second);
        assertEquals("", client.received());
        shell.commitForwarded(first);
        shell.beginTerm();
        assertEquals(":1", client.received());
        Operation again = departed();
        assertEquals(second, again, "it is in no log");
        shell.commitForwarded(again);
        assertEquals(":6", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void nothingIsSentAgainBeforeALaterTermHasAnEntry() {
        client.send("inc");
        Operation write = departed();
        unanswered(write);
        shell.commit("inc"); // This entry belongs to the same term.
        client.send("add 5");
        shell.stage.run();
        assertTrue(shell.loop.submitted.isEmpty(), "neither the write, nor what comes after it");
        shell.beginTerm();
        assertEquals(write, departed());
        assertEquals("add", departed().command.name());
        assertEquals("", client.received());
    }

    @Test
    void whatWasNeverSentComesAfterWhatIsSentAgain() {
        client.send("inc");
        Operation sent = departed();
        client.send("add 5");
        Operation never = departed();
        unanswered(sent);
        never.willReturn();
        shell.machines.giveBack(List.of(never));
        shell.stage.run();
        assertTrue(shell.loop.submitted.isEmpty());
        shell.beginTerm();
        assertEquals(sent, departed());
        assertEquals(never, departed());
    }

    @Test
    void aReadBetweenWritesSeesWhatCameBeforeIt() {
        client.send("inc");
        client.read(Consistency.MEDIUM, "get");
        client.send("add 5");
        Operation first = departed();
        Operation read = departed();
        Operation last = departed();
        unanswered(first, read, last);
        shell.commitForwarded(first, last);
        shell.beginTerm();
        assertEquals(":1 :1 :6", client.received());
    }

    @Test
    void aReadDoesNotSeeALaterWriteThatTheLeaderHasAnswered() {
        client.read(Consistency.MEDIUM, "get");
        client.send("inc", "add 5");
        Operation read = departed();
        Operation first = departed();
        Operation second = departed();
        answered(first, 1);
        shell.commitForwarded(first, second);
        assertEquals("", client.received(), "its answer is still on the way");
        answered(read, 0);
        assertEquals(":0 :1 :6", client.received());
    }

    @Test
    void aReadShowsNothingNewerThanALaterOneThatTheLeaderHasAnswered() {
        client.read(Consistency.MEDIUM, "get");
        client.read(Consistency.MEDIUM, "get");
        client.send("inc");
        Operation read = departed();
        answered(departed(), 0);
        shell.commit("inc");
        Operation write = departed();
        shell.commitForwarded(write);
        assertEquals("", client.received());
        unanswered(read, write);
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-CLUSTERDOWN "), received);
        assertTrue(received.endsWith(" :0 :2"), received);
    }

    @Test
    void aReadDoesNotSeeALaterWriteThatCanNotBeRecognized() {
        shell.configure(2);
        client.read(Consistency.MEDIUM, "get");
        client.send("inc");
        Operation read = departed();
        Operation unmarked = departed();
        shell.configure(3);
        client.send("add 5");
        shell.commit("inc");
        shell.commitForwarded(departed());
        assertEquals("", client.received());
        answered(read, 0);
        answered(unmarked, 1);
        assertEquals(":0 :1 :6", client.received());
    }

    @Test
    void aWriteIsNotSentAgainAfterALaterOneThatIsDone() {
        client.send("inc", "add 5");
        Operation refused = departed();
        Operation done = departed();
        answered(done, 5);
        unanswered(refused);
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-CLUSTERDOWN "), received);
        assertTrue(received.endsWith(" :5"), received);
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void aWriteIsNotSentAgainAfterALaterOneThatTheLogHasShown() {
        client.send("inc", "add 5");
        Operation refused = departed();
        Operation done = departed();
        unanswered(done);
        shell.commitForwarded(done);
        assertEquals("", client.received());
        unanswered(refused);
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-CLUSTERDOWN "), received);
        assertTrue(received.endsWith(" :5"), received);
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void aSnapshotMayHideTheWrite() throws IOException {
        shell.stage.run();
        shell.machines.capture();
        shell.stage.run();
        shell.files.run();
        shell.stage.run();
        client.send("inc");
        Operation write = departed();
        unanswered(write);
        shell.machines.restore(new LogPosition(shell.machines.appliedIndex() + 1, shell.term + 1));
        shell.stage.run();
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-UNKNOWN "), received);
    }

    @Test
    void nobodyWaitsLongerThanTheRequestTimeout() {
        client.send("inc");
        Operation write = departed();
        shell.stage.pass(4 * SECOND);
        unanswered(write);
        assertEquals("", client.received());
        shell.stage.pass(5 * SECOND);
        assertEquals("", client.received());
        shell.stage.pass(6 * SECOND);
        String received = client.received();
        assertTrue(received.startsWith("-UNKNOWN "), received);
        shell.commit("inc");
        shell.beginTerm();
        assertEquals("", client.received());
        client.read(Consistency.LOW, "get");
        assertEquals(":1", client.received(), "it was done after all");
    }

    @Test
    void writesAreOnlyMarkedIfAllMembersCanReadThat() {
        client.send("inc");
        Operation marked = departed();
        assertNotNull(marked.origin());
        client.send("inc");
        assertNotEquals(marked.origin(), departed().origin());
        shell.configure(2);
        client.send("inc");
        assertNull(departed().origin());
        unanswered(marked); // The leader may have learned of the older member before it logged the command.
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-UNKNOWN "), received);
    }
}
