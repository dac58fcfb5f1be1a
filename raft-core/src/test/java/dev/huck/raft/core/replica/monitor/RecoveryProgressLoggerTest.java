package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.raft.core.testing.RecordedLog;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.TestTransport;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryProgressLoggerTest {
    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    private long now;
    private final NodeEnvironment environment = new NodeTestEnvironment(store -> store) {
        @Override
        public long nanoTime() {
            return now;
        }
    };
    private final PeerMessenger peers = new PeerMessenger(
            1, new DataDirectoryIncarnation(1, 1), "host:1", new TestTransport(), 1, new NodeMetrics());

    @Test
    void waitingNodeSaysOnceAMinuteWhoseAnswerIsMissing() {
        RecoveryProgressLogger progress = new RecoveryProgressLogger(environment, peers, Durability.MEDIUM);
        for (long second = 0; second < 125; second++) {
            now = TimeUnit.SECONDS.toNanos(second);
            progress.logWaiting(
                    new RaftEffect.RecoveryWaiting(DataLossCause.POWER, second < 60 ? List.of(2L) : List.of()));
        }
        assertEquals(1, log.count("none has come from store 2."));
        assertEquals(1, log.count("none has come from a leader."));
    }

    @ParameterizedTest
    @CsvSource({
        "HIGH, nothing that was synced",
        "MEDIUM, the writes of the last second",
        "LOW, the writes that the operating system had not flushed"
    })
    void acceptedDataLossIsLoggedWithItsCostAtTheDurability(Durability level, String cost) {
        new RecoveryProgressLogger(environment, peers, level)
                .logGivenUp(new RaftEffect.DataLossAccepted(new LogPosition(9, 2)), Configuration.EMPTY);
        assertEquals(1, log.count("index 9 of term 2. At durability " + level + ", this can cost " + cost));
    }
}
