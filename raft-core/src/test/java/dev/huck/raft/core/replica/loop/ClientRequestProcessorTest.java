package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.ConsensusLimits;
import dev.huck.raft.core.model.cluster.HardState;
import dev.huck.raft.core.model.cluster.RejectionReason;
import dev.huck.raft.core.platform.env.BatchExecutor;
import dev.huck.raft.core.platform.env.ClusterClock;
import dev.huck.raft.core.platform.jvm.ChecksumCost;
import dev.huck.raft.core.platform.jvm.ProblemSources;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.testing.CommandProcessingFixture;
import dev.huck.raft.core.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientRequestProcessorTest {
    private static final long MILLIS = 1_000_000L;

    private final CommandProcessingFixture shell;
    private final Raft raft;
    private final ClientRequestProcessor requests;

    ClientRequestProcessorTest() throws IOException {
        shell = new CommandProcessingFixture();
        RaftStateLoader initial = new RaftStateLoader(
                1,
                new HardState(1, 0),
                LogPosition.START,
                Configuration.EMPTY,
                0,
                LogPosition.START,
                ConsensusLimits.DEFAULT);
        raft = initial.start(ConsensusLimits.DEFAULT, new SplittableRandom(1), shell.manualThread.now());
        requests = new ClientRequestProcessor(
                new ProcessResources(
                        shell.environment,
                        Options.builder().build(),
                        null,
                        shell.manualThread,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        new ProblemSources(),
                        new ChecksumCost(),
                        new ClusterClock(shell.environment),
                        null),
                raft,
                shell.machines,
                () -> {
                    throw new AssertionError("nobody is refused");
                },
                new BatchExecutor(shell.manualThread, Runnable::run),
                message -> {});
    }

    private TestClient reads(long maxStaleMillis) {
        TestClient client = shell.connect();
        client.read(ReadOptions.at(Consistency.LOW).maxStale(Duration.ofMillis(maxStaleMillis)), "get");
        return client;
    }

    @Test
    void stalenessIsMeasuredFromTheCommitIndexRequestNotFromItsAnswer() {
        requests.refresh();
        shell.manualThread.advanceTime(300 * MILLIS);
        requests.readReady(new RaftEffect.ReadReady(-1, 0));
        assertEquals("", reads(299).received());
        assertEquals(":0", reads(300).received());
    }

    @Test
    void pendingCommitIndexRequestIsNotRepeatedAndKeepsItsStartTime() {
        requests.refresh();
        shell.manualThread.advanceTime(200 * MILLIS);
        requests.refresh(); // a second reader asks while the first request is pending
        shell.manualThread.advanceTime(100 * MILLIS);
        requests.readReady(new RaftEffect.ReadReady(-1, 0));
        assertEquals("", reads(299).received());
        requests.refresh();
        requests.readReady(new RaftEffect.ReadReady(-2, 0));
        assertEquals(":0", reads(0).received());
    }

    @Test
    void stoppedNodeDoesNotRequestTheCommitIndexAgain() {
        requests.refresh();
        requests.stop();
        requests.rejected(new RaftEffect.Rejected(-1, RejectionReason.NOT_LEADER));
        raft.effects();
        requests.refresh();
        shell.manualThread.advanceTime(200 * MILLIS);
        assertEquals(List.of(), raft.effects());
    }

    @ParameterizedTest
    @CsvSource({"TRANSFERRING, -BUSY leadership is being handed over", "BUSY, -BUSY too many commands"})
    void writeThatTheLeaderRejectsIsAnsweredWithTheReason(RejectionReason reason, String error) {
        TestClient client = shell.connect().send("inc");
        requests.refuse(List.of(shell.loop.take()), reason);
        String reply = client.received();
        assertTrue(reply.startsWith(error), reply);
    }
}
