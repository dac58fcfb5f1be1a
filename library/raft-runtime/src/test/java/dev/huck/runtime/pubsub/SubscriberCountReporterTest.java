package dev.huck.runtime.pubsub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how node 1 of two keeps the replicated subscriber counts up to date. */
class SubscriberCountReporterTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String CONFIRMATION = "*3 $subscribe $news :1";

    private CommandProcessingFixture node;

    @BeforeEach
    void start() throws IOException {
        node = new CommandProcessingFixture();
        node.boot();
        node.configure(4);
        node.manualThread.run();
    }

    private String settled(TestClient client) {
        node.manualThread.run();
        while (!node.loop.submitted.isEmpty()) {
            node.commitAll();
            node.manualThread.run();
        }
        return client.received();
    }

    private String publish() {
        return settled(node.connect().send("publish news a"));
    }

    private long revision(long member) {
        node.manualThread.run();
        return node.wiring.replicatedClients().subscriberCounts().of(member).revision();
    }

    /** Fails the pending update with an unknown outcome, and returns the update as a line of words. */
    private String loseUpdate() {
        node.manualThread.run();
        QueuedClientCommand update = node.loop.take();
        Command command = update.command();
        node.machines.fail(List.of(update), "UNKNOWN the leader was lost");
        node.manualThread.run();
        return "raft "
                + IntStream.range(0, command.count()).mapToObj(command::string).collect(Collectors.joining(" "));
    }

    @Test
    void clusterWithoutSubscribersWritesNothing() {
        TestClient client = node.connect().send("unsubscribe news", "monitor");
        assertEquals("*3 $unsubscribe $news :0 +OK", client.received());
        node.manualThread.advanceTime(10 * SECOND);
        assertTrue(node.loop.submitted.isEmpty());
    }

    @Test
    void subscriptionReceivesTheMessagesThatPrecedeItsConfirmation() {
        TestClient client = node.connect().send("subscribe news");
        assertEquals("", client.received());
        node.commit("raft publish news early");
        assertEquals("", client.received());
        node.commitAll();
        node.commit("raft publish news counted");
        assertEquals(CONFIRMATION + " *3 $message $news $early *3 $message $news $counted", client.received());
    }

    @Test
    void pipelinedPublishIsCountedAfterTheSubscription() {
        TestClient client = node.new TestClient(true).send("subscribe news", "publish news a");
        assertTrue(settled(client).contains(":1 :1"));
    }

    @Test
    void pipelinedSubscriptionsShareALogEntry() {
        TestClient client = node.connect().send("subscribe a", "subscribe b", "subscribe c", "subscribe news");
        for (int entries = 0; entries < 2; entries++) {
            assertEquals("", client.received());
            node.commitAll();
        }
        assertTrue(client.received().endsWith("$news :4"));
    }

    @Test
    void subscriptionIsConfirmedWithoutAQuorumAndCountedLater() {
        TestClient client = node.connect().send("subscribe news");
        loseUpdate();
        node.manualThread.advanceTime(SECOND);
        assertEquals(CONFIRMATION, client.received());
        assertEquals(CONFIRMATION, node.connect().send("subscribe news").received(), "only the first client waits");
        settled(client);
        assertEquals(":2", publish());
    }

    @Test
    void lateUpdateDoesNotUndoAnUnsubscription() {
        TestClient client = node.connect().send("subscribe news");
        String late = loseUpdate();
        node.manualThread.advanceTime(SECOND / 2);
        assertEquals(CONFIRMATION, settled(client));
        settled(client.send("unsubscribe"));
        node.commit(late, "raft publish news a");
        node.manualThread.run();
        assertTrue(node.wiring.replicatedClients().subscriberCounts().isEmpty());
    }

    @Test
    void countsOfAnEarlierRunAreRemoved() {
        node.commit("raft subscribers set 1 0 7 subscribe news 5");
        settled(node.connect());
        assertEquals(":0", publish());
    }

    @Test
    void countsThatTheLeaderHasClearedAreReportedAgain() {
        TestClient client = node.connect().send("subscribe news", "psubscribe n*");
        settled(client);
        node.commit("raft subscribers clear 1 " + revision(1) + " -7");
        settled(client);
        assertEquals(":2", publish());
    }

    @Test
    void countsOfOtherMembersSurviveASnapshot() throws IOException {
        node.commit("raft subscribers set 2 0 7 subscribe news 2 psubscribe n* 3");
        node.takeSnapshot();
        node.manualThread.run();
        node.files.run();
        node = new CommandProcessingFixture(node.disk);
        node.boot();
        assertEquals(":5", publish());
        assertEquals(7, revision(2));
    }

    @Test
    void nonMemberIsNotCounted() {
        node.commit("raft subscribers set 3 0 7 subscribe news 2");
        assertEquals(":0", publish());
    }

    @Test
    void olderMemberTurnsTheReplicatedCountsOffUntilItIsUpgraded() {
        node.commit("raft subscribers set 2 0 7 subscribe news 2");
        node.configure(3);
        assertEquals(CONFIRMATION, node.connect().send("subscribe news").received());
        assertTrue(node.loop.submitted.isEmpty());
        assertEquals(":1", publish());
        assertTrue(node.wiring.replicatedClients().capture().subscriberCounts().isEmpty());
        node.configure(4);
        settled(node.connect());
        assertEquals(":1", publish());
    }

    @Test
    void manyLongNamesAreReportedInSeveralUpdates() {
        String names =
                IntStream.range(0, 1500).mapToObj(i -> "n".repeat(1000) + i).collect(Collectors.joining(" "));
        TestClient client = node.connect().send("subscribe " + names + " news");
        node.manualThread.run();
        assertTrue(node.loop.submitted.iterator().next().command().encodedLength() < 600_000);
        for (int updates = 0; updates < 2; updates++) {
            node.manualThread.advanceTime(SECOND * 3 / 4);
            node.commitAll();
            assertEquals("", client.received(), "the timeout restarts with each update");
        }
        assertTrue(settled(client).endsWith("$news :1501"));
        assertEquals(":1", publish());
    }
}
