package dev.huck.runtime.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a follower learns from the log the outcome of forwarded writes that the leader never answers. */
final class ForwardedWriteTrackerTest {
    private static final long SECOND = 1_000_000_000L;

    private final CommandProcessingFixture shell;
    private final TestClient client;

    ForwardedWriteTrackerTest() throws IOException {
        shell = new CommandProcessingFixture(Options.builder()
                .forward(true)
                .requestTimeout(Duration.ofSeconds(10))
                .build());
        shell.loop.forwards = true;
        shell.configure(3);
        client = shell.connect();
    }

    private QueuedClientCommand nextForwarded() {
        shell.manualThread.run();
        return shell.loop.take();
    }

    /** Simulates the loss of the link to the leader, with these operations unanswered. */
    private void loseLeader(QueuedClientCommand... operations) {
        List.of(operations).forEach(QueuedClientCommand::willReturn);
        shell.machines.resolveFromLog(List.of(operations), shell.term);
    }

    private void leaderReplies(QueuedClientCommand operation, long value) {
        ReplyCodec reply = new ReplyCodec();
        reply.integer(value);
        shell.machines.relayReply(operation, 9, reply.take().get(0));
    }

    @Test
    void writeIsAnsweredOnceWhetherLogOrLeaderReplyComesFirst() {
        client.send("add 5");
        QueuedClientCommand write = nextForwarded();
        shell.commitForwarded(write);
        assertEquals(":5", client.received());
        leaderReplies(write, 5);
        loseLeader(write);
        shell.beginTerm();
        assertEquals("", client.received());
        client.send("inc");
        QueuedClientCommand next = nextForwarded();
        leaderReplies(next, 6);
        shell.commitForwarded(next);
        assertEquals(":6", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void committedWriteIsAnsweredFromLogAndUncommittedWriteIsResent() {
        client.send("inc", "add 5");
        QueuedClientCommand first = nextForwarded();
        QueuedClientCommand second = nextForwarded();
        loseLeader(first, second);
        assertEquals("", client.received());
        shell.commitForwarded(first);
        shell.beginTerm();
        assertEquals(":1", client.received());
        QueuedClientCommand again = nextForwarded();
        assertEquals(second, again, "it is in no log");
        shell.commitForwarded(again);
        assertEquals(":6", client.received());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void nothingIsResentBeforeEntryOfLaterTermIsApplied() {
        client.send("inc");
        QueuedClientCommand write = nextForwarded();
        loseLeader(write);
        shell.commit("inc"); // This entry belongs to the same term.
        client.send("add 5");
        shell.manualThread.run();
        assertTrue(shell.loop.submitted.isEmpty(), "neither the write, nor what comes after it");
        shell.beginTerm();
        assertEquals(write, nextForwarded());
        assertEquals("add", nextForwarded().command().name());
        assertEquals("", client.received());
    }

    @Test
    void unsentCommandFollowsResentCommand() {
        client.send("inc");
        QueuedClientCommand sent = nextForwarded();
        client.send("add 5");
        QueuedClientCommand never = nextForwarded();
        loseLeader(sent);
        never.willReturn();
        shell.machines.returnRequests(List.of(never));
        shell.manualThread.run();
        assertTrue(shell.loop.submitted.isEmpty());
        shell.beginTerm();
        assertEquals(sent, nextForwarded());
        assertEquals(never, nextForwarded());
    }

    @Test
    void readBetweenWritesSeesOnlyEarlierWrite() {
        client.send("inc");
        client.read(Consistency.MEDIUM, "get");
        client.send("add 5");
        QueuedClientCommand first = nextForwarded();
        QueuedClientCommand read = nextForwarded();
        QueuedClientCommand last = nextForwarded();
        loseLeader(first, read, last);
        shell.commitForwarded(first, last);
        shell.beginTerm();
        assertEquals(":1 :1 :6", client.received());
    }

    @Test
    void pipelineOfLocalReadsAndWritesIsAnsweredWithOneCommit() {
        client.read(Consistency.HIGH, "get")
                .send("inc")
                .read(Consistency.HIGH, "get")
                .send("add 5");
        assertFalse(nextForwarded().isForwarded());
        QueuedClientCommand first = nextForwarded();
        assertFalse(nextForwarded().isForwarded());
        QueuedClientCommand second = nextForwarded();
        shell.commitForwarded(first, second);
        assertEquals(":0 :1 :1 :6", client.received());
    }

    @Test
    void localReadDoesNotSeeLaterWriteThatLeaderHasAnswered() {
        client.read(Consistency.HIGH, "get").send("inc");
        nextForwarded();
        QueuedClientCommand write = nextForwarded();
        leaderReplies(write, 1);
        assertEquals("", client.received());
        shell.commitForwarded(write);
        assertEquals(":0 :1", client.received());
    }

    @Test
    void readDoesNotSeeLaterWriteThatLeaderHasAnswered() {
        client.read(Consistency.MEDIUM, "get");
        client.send("inc", "add 5");
        QueuedClientCommand read = nextForwarded();
        QueuedClientCommand first = nextForwarded();
        QueuedClientCommand second = nextForwarded();
        leaderReplies(first, 1);
        shell.commitForwarded(first, second);
        assertEquals("", client.received(), "its answer is still on the way");
        leaderReplies(read, 0);
        assertEquals(":0 :1 :6", client.received());
    }

    @Test
    void readNeverShowsNewerStateThanLaterReadAnsweredByLeader() {
        client.read(Consistency.MEDIUM, "get");
        client.read(Consistency.MEDIUM, "get");
        client.send("inc");
        QueuedClientCommand read = nextForwarded();
        leaderReplies(nextForwarded(), 0);
        shell.commit("inc");
        QueuedClientCommand write = nextForwarded();
        shell.commitForwarded(write);
        assertEquals("", client.received());
        loseLeader(read, write);
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-CLUSTERDOWN "), received);
        assertTrue(received.endsWith(" :0 :2"), received);
    }

    @Test
    void readDoesNotSeeLaterWriteThatHasNoOrigin() {
        shell.configure(2);
        client.read(Consistency.MEDIUM, "get");
        client.send("inc");
        QueuedClientCommand read = nextForwarded();
        QueuedClientCommand unmarked = nextForwarded();
        shell.configure(3);
        client.send("add 5");
        shell.commit("inc");
        shell.commitForwarded(nextForwarded());
        assertEquals("", client.received());
        leaderReplies(read, 0);
        leaderReplies(unmarked, 1);
        assertEquals(":0 :1 :6", client.received());
    }

    @Test
    void writeIsNotResentAfterLeaderAnsweredLaterWrite() {
        client.send("inc", "add 5");
        QueuedClientCommand refused = nextForwarded();
        QueuedClientCommand done = nextForwarded();
        leaderReplies(done, 5);
        loseLeader(refused);
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-CLUSTERDOWN "), received);
        assertTrue(received.endsWith(" :5"), received);
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void writeIsNotResentAfterLaterWriteAppearedInLog() {
        client.send("inc", "add 5");
        QueuedClientCommand refused = nextForwarded();
        QueuedClientCommand done = nextForwarded();
        loseLeader(done);
        shell.commitForwarded(done);
        assertEquals("", client.received());
        loseLeader(refused);
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-CLUSTERDOWN "), received);
        assertTrue(received.endsWith(" :5"), received);
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void writeOutcomeIsUnknownAfterSnapshotIsInstalled() throws IOException {
        shell.manualThread.run();
        shell.takeSnapshot();
        shell.manualThread.run();
        shell.files.run();
        shell.manualThread.run();
        client.send("inc");
        QueuedClientCommand write = nextForwarded();
        loseLeader(write);
        shell.machines.restore(new LogPosition(shell.machines.appliedIndex() + 1, shell.term + 1));
        shell.manualThread.run();
        shell.beginTerm();
        String received = client.received();
        assertTrue(received.startsWith("-UNKNOWN "), received);
    }

    @Test
    void unansweredWriteFailsWithUnknownAfterRequestTimeout() {
        client.send("inc");
        QueuedClientCommand write = nextForwarded();
        shell.manualThread.advanceTime(4 * SECOND);
        loseLeader(write);
        assertEquals("", client.received());
        shell.manualThread.advanceTime(5 * SECOND);
        assertEquals("", client.received());
        shell.manualThread.advanceTime(6 * SECOND);
        String received = client.received();
        assertTrue(received.startsWith("-UNKNOWN "), received);
        shell.commit("inc");
        shell.beginTerm();
        assertEquals("", client.received());
        client.read(Consistency.LOW, "get");
        assertEquals(":1", client.received(), "it was done after all");
    }

    @Test
    void eachWriteGetsAnOriginOfItsOwn() {
        client.send("inc");
        QueuedClientCommand first = nextForwarded();
        assertNotNull(first.origin());
        client.send("inc");
        assertNotEquals(first.origin(), nextForwarded().origin());
    }
}
