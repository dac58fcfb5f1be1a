package dev.huck.runtime.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a follower whose leader only appends its writes, and sends no reply. */
final class AppendedWritesTest {
    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final TestClient client;

    AppendedWritesTest() throws IOException {
        shell.loop.forwards = true;
        shell.loop.answersForwardedWrites = true;
        shell.configure(3);
        client = shell.connect();
    }

    private QueuedClientCommand next() {
        shell.manualThread.run();
        return shell.loop.take();
    }

    private void assertNothingIsSubmitted() {
        shell.manualThread.run();
        assertEquals(List.of(), shell.loop.submitted);
    }

    private void leaderReplies(QueuedClientCommand operation, long value) {
        ReplyCodec reply = new ReplyCodec();
        reply.integer(value);
        shell.machines.relayReply(operation, 0, reply.take().get(0));
    }

    @Test
    void writeReachesTheEventLoopWithoutTheStateMachineThreadAndIsAnsweredWhenItIsApplied() {
        client.send("add 5");
        QueuedClientCommand write = shell.loop.take();
        assertTrue(write.isAppended());
        assertFalse(write.isApplied());
        shell.commitForwarded(write);
        assertEquals(":5", client.received());
        assertTrue(write.isApplied());
    }

    @Test
    void earlierReadDoesNotSeeTheWrite() {
        client.read(Consistency.HIGH, "get");
        client.send("add 5");
        assertFalse(next().isForwarded());
        shell.commitForwarded(next());
        assertEquals(":0 :5", client.received());
    }

    @Test
    void mediumReadAfterAnAppendedWriteStaysOnThisNode() {
        client.send("add 5");
        client.read(Consistency.MEDIUM, "get");
        assertTrue(next().isAppended());
        assertFalse(next().isForwarded());
    }

    @Test
    void writeAfterAForwardedReadFollowsItToTheProxyUntilBothAreAnswered() {
        client.read(Consistency.MEDIUM, "get");
        QueuedClientCommand read = next();
        client.send("add 5");
        QueuedClientCommand write = next();
        assertTrue(write.isProxied());
        leaderReplies(read, 0);
        leaderReplies(write, 5);
        assertEquals(":0 :5", client.received());
        client.send("inc");
        assertTrue(shell.loop.take().isAppended());
    }

    @Test
    void writeOfANodeThatHasBegunToLagWaitsForTheAppendedWritesAndThenGoesToTheProxy() {
        client.send("add 5");
        QueuedClientCommand first = next();
        shell.loop.answersForwardedWrites = false;
        client.send("inc");
        assertNothingIsSubmitted();
        shell.commitForwarded(first);
        assertTrue(next().isProxied());
    }

    @Test
    void writeThatIsNotInTheLostLeadersLogIsSentAgain() {
        client.send("add 5");
        QueuedClientCommand write = next();
        write.willReturn();
        shell.machines.resolveFromLog(List.of(write), shell.term);
        assertNothingIsSubmitted();
        shell.beginTerm();
        assertEquals(write, next());
        shell.commitForwarded(write);
        assertEquals(":5", client.received());
    }

    @Test
    void followerKeepsUpOnlyWhileItAppliesEachCommitIndexWithinAnElectionTimeout() {
        long timeout = Configuration.Settings.DEFAULT.electionMinNanos();
        ApplyLagTracker lag = new ApplyLagTracker();
        assertFalse(lag.update(announcing(100), 0, 0), "it has just started");
        assertFalse(lag.update(announcing(200), 100, 2 * timeout), "it has caught up too slowly");
        assertTrue(lag.update(announcing(300), 200, 3 * timeout));
        assertTrue(lag.update(announcing(400), 250, 4 * timeout));
        assertFalse(lag.update(announcing(400), 250, 4 * timeout + 1));
    }

    private static ReplicationState announcing(long commit) {
        return new ReplicationState(false, 0, 1, 2, Configuration.EMPTY, true, 0, 0, commit, 0, false, 0);
    }
}
