package dev.huck.runtime.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests low-consistency reads with a minimum index or a maximum staleness, and the log index that a connection reports.
 */
final class ReadStalenessBoundsTest {
    private static final long MILLIS = 1_000_000L;
    private static final ReadOptions LOW = ReadOptions.at(Consistency.LOW);

    private final CommandProcessingFixture shell;
    private final TestClient client;

    ReadStalenessBoundsTest() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    private ReadOptions maxStale(long millis) {
        return LOW.maxStale(Duration.ofMillis(millis));
    }

    private long commitIndexRequests() {
        return shell.loop.calls.stream().filter("refresh"::equals).count();
    }

    @Test
    void readWaitsUntilItsMinimumIndexIsApplied() {
        shell.commit("inc");
        client.read(LOW.minIndex(2), "get");
        assertEquals("", client.received());
        shell.commit("inc");
        assertEquals(":2", client.received());
    }

    @Test
    void readWaitingForMinimumIndexTimesOut() {
        client.read(LOW.minIndex(2), "get");
        shell.manualThread.advanceTime(9_900 * MILLIS);
        assertEquals("", client.received());
        shell.manualThread.advanceTime(300 * MILLIS);
        String answer = client.received();
        assertTrue(
                answer.startsWith("-CLUSTERDOWN this node has applied the log up to 0, but the read needs 2"), answer);
    }

    @Test
    void pipelinedReadsTimeOutTogether() {
        client.read(LOW.minIndex(2), "get");
        client.read(LOW.minIndex(2), "get");
        client.read(LOW.minIndex(3), "get");
        shell.manualThread.advanceTime(10_200 * MILLIS);
        assertEquals(3, client.received().split("-CLUSTERDOWN", -1).length - 1);
    }

    @Test
    void laterReadHasItsOwnTimeout() {
        client.read(LOW.minIndex(2), "get");
        shell.manualThread.advanceTime(9_000 * MILLIS);
        client.read(LOW.minIndex(2), "get");
        shell.manualThread.advanceTime(1_200 * MILLIS);
        assertTrue(client.received().startsWith("-CLUSTERDOWN"));
        shell.manualThread.advanceTime(8_500 * MILLIS);
        assertEquals("", client.received());
        shell.manualThread.advanceTime(400 * MILLIS);
        assertTrue(client.received().startsWith("-CLUSTERDOWN"));
        // A read that arrives on an idle connection gets the full timeout too.
        client.read(LOW.minIndex(2), "get");
        shell.manualThread.advanceTime(9_900 * MILLIS);
        assertEquals("", client.received());
        shell.commit("inc");
        shell.commit("inc");
        assertEquals(":2", client.received());
    }

    @Test
    void readIsRejectedIfLaterWriteCommitsBelowItsMinimumIndex() {
        client.read(LOW.minIndex(5), "get");
        client.send("inc");
        shell.commitAll();
        String answer = client.received();
        assertTrue(answer.startsWith("-CLUSTERDOWN ") && answer.endsWith(":1"), answer);
    }

    @Test
    void boundedStalenessReadRunsOnceLeadersCommitIndexIsApplied() {
        client.read(maxStale(0), "get");
        assertEquals("", client.received());
        assertEquals(1, commitIndexRequests());
        shell.machines.onCommitIndexConfirmed(1, shell.manualThread.now());
        assertEquals("", client.received(), "proven up to date at index 1, which is not applied yet");
        shell.commit("inc");
        assertEquals(":1", client.received());
    }

    @Test
    void confirmationIsReusedWhileWithinStalenessBound() {
        shell.machines.onCommitIndexConfirmed(0, shell.manualThread.now());
        shell.manualThread.advanceTime(400 * MILLIS);
        client.read(maxStale(500), "get");
        assertEquals(":0", client.received());
        shell.manualThread.advanceTime(101 * MILLIS);
        client.read(maxStale(500), "get");
        assertEquals("", client.received());
        assertEquals(1, commitIndexRequests());
    }

    @Test
    void boundedStalenessReadFailsWithoutLeaderConfirmation() {
        shell.machines.onCommitIndexConfirmed(0, shell.manualThread.now());
        shell.manualThread.advanceTime(1000 * MILLIS);
        client.read(maxStale(500), "get");
        assertEquals("", client.received());
        shell.manualThread.advanceTime(400 * MILLIS);
        assertEquals("", client.received());
        shell.manualThread.advanceTime(500 * MILLIS);
        String answer = client.received();
        assertTrue(answer.startsWith("-CLUSTERDOWN this node last confirmed "), answer);
    }

    @Test
    void pipelinedBoundedStalenessReadsFailTogether() {
        for (int i = 0; i < 5; i++) {
            client.read(maxStale(500), "get");
        }
        shell.manualThread.advanceTime(900 * MILLIS);
        assertEquals(5, client.received().split("-CLUSTERDOWN", -1).length - 1);
    }

    @Test
    void confirmationIsDiscardedWhenMachineIsRebuilt() throws IOException {
        shell.machines.onCommitIndexConfirmed(0, shell.manualThread.now());
        shell.manualThread.run();
        client.read(maxStale(60_000), "get");
        assertEquals(":0", client.received());
        shell.commit("error");
        shell.manualThread.advanceTime(20_000 * MILLIS); // The state machine is rebuilt during this time.
        client.read(maxStale(60_000), "get");
        assertEquals("", client.received());
    }

    @Test
    void raftIndexReturnsHighestIndexSeenByConnection() {
        shell.commit("inc", "inc");
        shell.commit("inc");
        assertEquals(":0", client.send("RAFT INDEX").received());
        assertEquals("+OK", client.send("raft read low").received());
        assertEquals(":3 :2", client.send("get", "raft index").received());
        client.send("inc", "raft index");
        shell.commitAll();
        assertEquals(":4 :3", client.received());
        assertEquals(3, client.session.highestIndexShown());
    }

    @Test
    void raftReadSetsConnectionsReadOptions() {
        assertEquals("+OK", client.send("RAFT READ LOW MAXSTALE 250 MININDEX 1").received());
        client.send("get");
        shell.commit("inc");
        assertEquals("", client.received());
        shell.machines.onCommitIndexConfirmed(1, shell.manualThread.now());
        assertEquals(":1", client.received());
        assertEquals("+OK", client.send("raft read default").received());
        client.send("get");
        assertEquals(Consistency.HIGH, shell.loop.take().consistency());
    }

    @Test
    void raftReadRejectsInvalidArguments() {
        String wrong = "-ERR syntax error";
        assertEquals(wrong, client.send("RAFT READ").received().startsWith("-ERR") ? wrong : "taken");
        assertEquals(wrong, client.send("RAFT READ some").received());
        assertEquals(wrong, client.send("RAFT READ HIGH MAXSTALE 5").received());
        assertEquals(wrong, client.send("RAFT READ LOW MAXSTALE").received());
        assertEquals(
                "-ERR value is out of range, must be positive",
                client.send("RAFT READ LOW MAXSTALE -1").received());
        assertEquals(
                "-ERR value is not an integer or out of range",
                client.send("RAFT READ LOW MININDEX x").received());
        assertEquals(wrong, client.send("RAFT READ DEFAULT MININDEX 3").received());
    }
}
