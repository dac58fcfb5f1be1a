package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.CommitFile;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three nodes acknowledge a write. One of them then forgets it, and continues with the third while the other is down. */
final class AppliedEntriesStayTest {
    private final ManualCluster cluster = new ManualCluster();
    private final List<TestNode> nodes = cluster.startVoters(3, AppliedEntriesStayTest::options);
    private final TestNode keeper = nodes.get(0);
    private final TestNode forgetter = nodes.get(1);
    private final TestNode absent = nodes.get(2);
    private LogPosition write = LogPosition.START;

    private static Options.Builder options() {
        return Options.builder().logTailBytes(0);
    }

    private void kill(TestNode victim) {
        victim.node.kill();
        cluster.awaitFailure(victim.node.closed());
    }

    private void writeWhileThirdNodeIsDown() {
        kill(absent);
        assertEquals(1, cluster.await(keeper.node.client().send("inc")).asLong());
        write = keeper.node.raft().last();
        kill(keeper);
        kill(forgetter);
    }

    private void forgetWrite() throws IOException {
        try (LogStore log = forgetter.openLog(Durability.HIGH)) {
            log.truncateSuffix(write.index());
        }
    }

    private void continueWithoutKeeper(boolean compacts) {
        List<TestNode> majority = List.of(forgetter.start(options()), absent.start(options()));
        for (int round = 0; round < 3; round++) {
            cluster.await(absent.node.client().send("add", "10")).asLong();
            cluster.run(3_000);
            if (compacts) {
                majority.forEach(each -> cluster.await(each.node.snapshot()));
            }
        }
        if (compacts) {
            // The terms of the compacted entries must outlast a restart.
            majority.forEach(this::kill);
            majority.forEach(each -> each.start(options()));
            majority.forEach(each -> assertTrue(each.node.raft().base().index() > write.index()));
        }
    }

    private LogPosition storedByKeeper(long index) throws IOException {
        LogEntry[] found = new LogEntry[1];
        try (LogStore log = keeper.openLog(Durability.HIGH)) {
            log.read(index, entry -> {
                found[0] = entry;
                return false;
            });
        }
        return new LogPosition(found[0].index(), found[0].term());
    }

    @ParameterizedTest(name = "the leader sends a snapshot: {0}")
    @ValueSource(booleans = {false, true})
    void nodeStopsAtEveryStartAndKeepsTheWrite(boolean bySnapshot) throws IOException {
        writeWhileThirdNodeIsDown();
        forgetWrite();
        continueWithoutKeeper(bySnapshot);
        for (int start = 0; start < 12; start++) {
            keeper.start(options());
            String message = cluster.awaitFailure(keeper.node.closed()).getMessage();
            assertTrue(message.contains("entries up to " + write.index() + " are committed on this node"), message);
            assertTrue(message.contains("--join and --readmit") && message.contains("force-config"), message);
            assertEquals(write, storedByKeeper(write.index()));
            assertEquals(List.of(), keeper.disk.list("snapshots"));
            cluster.run(2_000);
        }
    }

    @ParameterizedTest(name = "the leader sends a snapshot: {0}")
    @ValueSource(booleans = {false, true})
    void nodeCatchesUpIfTheOthersHaveKeptTheWrite(boolean bySnapshot) {
        writeWhileThirdNodeIsDown();
        continueWithoutKeeper(bySnapshot);
        keeper.start(options());
        cluster.run(5_000);
        assertEquals(31, cluster.await(keeper.node.client().send("get")).asLong());
        assertEquals(absent.node.raft().committedTerms(), keeper.node.raft().committedTerms());
    }

    @Test
    void entryThatWasNotCommittedIsReplaced() {
        kill(absent);
        kill(forgetter);
        var unanswered = keeper.node.client().send("inc");
        cluster.run(100);
        assertFalse(unanswered.toCompletableFuture().isDone());
        kill(keeper);
        continueWithoutKeeper(false);
        keeper.start(options());
        cluster.run(3_000);
        assertEquals(30, cluster.await(keeper.node.client().send("get")).asLong());
    }

    @Test
    void nodeThatIgnoresChunksWithTermsGetsThemWithout() {
        writeWhileThirdNodeIsDown();
        continueWithoutKeeper(true);
        cluster.loses = envelope -> envelope.message() instanceof RaftMessage.InstallSnapshot chunk
                && !chunk.committed().ends().isEmpty();
        keeper.start(options());
        cluster.runUntil(() -> keeper.node.raft().snapshot().index() > write.index());
    }

    @Test
    void commitsOfOneIntervalAreRecordedTogether() throws IOException {
        cluster.run(100);
        cluster.await(keeper.node.client().send("inc"));
        long first = keeper.node.raft().commitIndex();
        cluster.await(keeper.node.client().send("inc"));
        assertEquals(first, recordedIndex());
        cluster.run(20);
        assertEquals(first + 1, recordedIndex());
    }

    private long recordedIndex() throws IOException {
        List<LogPosition> ends = CommitFile.read(keeper.disk, keeper.storeId()).ends();
        return ends.get(ends.size() - 1).index();
    }
}
