package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.Durability;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Logs, at most once a minute, which nodes a recovering node waits for and what the operator can do. */
public final class RecoveryProgressLogger {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    /** A recovery that ends within this time, as after a normal election, needs no warning. */
    private static final long FIRST_LOG_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeEnvironment environment;
    private final PeerMessenger peers;
    private final Durability level;
    private long nextLogAt;

    public RecoveryProgressLogger(NodeEnvironment environment, PeerMessenger peers, Durability level) {
        this.environment = environment;
        this.peers = peers;
        this.level = level;
        this.nextLogAt = environment.nanoTime() + FIRST_LOG_DELAY_NANOS;
    }

    public void logWaiting(RaftEffect.RecoveryWaiting waits) {
        if (environment.nanoTime() - nextLogAt < 0) {
            return;
        }
        nextLogAt = environment.nanoTime() + LOG_INTERVAL_NANOS;
        if (waits.loss() == DataLossCause.CORRUPTION) {
            LOG.warn("this node has lost its log, or parts of it, and waits for a leader to send it again; until then"
                    + " it neither votes nor counts towards a commit. Start the other members; if none of them can"
                    + " lead, restore a backup of the data");
        } else {
            LOG.warn(
                    "this node may have lost entries that it acknowledged, and waits for a leader, or for answers from"
                            + " all voters; none has come from {}. Start the nodes that are down. If such a member never"
                            + " comes back, those that lost nothing can only continue without this node if they are a"
                            + " majority",
                    waits.silent().isEmpty() ? "a leader" : peers.describe(waits.silent()));
        }
    }

    public void logGivenUp(RaftEffect.DataLossAccepted givenUp, Configuration configuration) {
        LOG.error(
                "SO MANY VOTERS LOST POWER AT ONCE THAT ACKNOWLEDGED WRITES MAY BE LOST: all of {} have answered, and"
                        + " those that lost nothing are not a majority. The cluster continues with the most complete log,"
                        + " which ends at index {} of term {}. At durability {}, this can cost {}",
                configuration.members().stream().map(Member::address).collect(Collectors.joining(", ")),
                givenUp.best().index(),
                givenUp.best().term(),
                level,
                switch (level) {
                    case HIGH -> "nothing that was synced";
                    case MEDIUM -> "the writes of the last second before the power failure, plus one sync";
                    case LOW ->
                        "the writes that the operating system had not flushed yet, often those of the last half minute";
                });
    }

    public void logRecovered() {
        LOG.info("this node has recovered everything that it may have lost, and votes again");
    }
}
