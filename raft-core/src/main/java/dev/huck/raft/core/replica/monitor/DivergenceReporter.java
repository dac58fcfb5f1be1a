package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.logging.EngineLogger;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Logs and reports that the state machines of members have diverged. Used only on the event-loop thread, unless stated
 * otherwise.
 */
public final class DivergenceReporter {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final long self;
    private final PeerMessenger peers;
    private volatile long ownDivergenceIndex;

    DivergenceReporter(long self, PeerMessenger peers) {
        this.self = self;
        this.peers = peers;
    }

    /**
     * Returns the first log index at which this node's state machine was found to differ from all others; 0 for none.
     * Thread-safe.
     */
    public long ownDivergenceIndex() {
        return ownDivergenceIndex;
    }

    void log(StateDivergence finding, Configuration configuration) {
        String where = finding.location();
        if (finding.outlier() == self) {
            ownDivergenceIndex = finding.index();
            LOG.error(
                    "THIS NODE'S STATE DIFFERS FROM ALL OTHERS', first {}: the machine's {} differs from that on"
                            + " {}. It serves nothing until it has been rebuilt. Either the machine is not deterministic,"
                            + " or this node runs a changed program, or this computer's memory or disk is unreliable",
                    where,
                    finding.part() == null ? "result" : "data",
                    peers.describe(finding.others()));
        } else if (finding.outlier() != 0) {
            LOG.error(
                    "the state of {} differs from that of all others, first {}; that node stops serving and rebuilds"
                            + " its machine",
                    peers.describe(List.of(finding.outlier())),
                    where);
        } else {
            LOG.error(
                    "THE STATES OF THE NODES DIFFER, first {}: the state of {} differs from this node's, and there is"
                            + " no majority to tell which is right, so only one state is served (see RAFT HEALTH). Is the machine deterministic, and do"
                            + " all nodes run the same version of it? ({} members)",
                    where,
                    peers.describe(finding.others()),
                    configuration.members().size());
        }
    }

    /** Converts a detected divergence into an event for the node's listener. */
    NodeEvent toEvent(StateDivergence finding) {
        return new NodeEvent.Diverged(
                finding.index(),
                finding.exact(),
                finding.outlier() == 0 ? Optional.empty() : Optional.of(peers.describe(List.of(finding.outlier()))),
                finding.others().stream()
                        .map(store -> peers.describe(List.of(store)))
                        .toList());
    }
}
