package dev.huck.simulator.core;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * The durable contents of a node's disk. Immutable: a write returns a new object.
 *
 * @param hardState term and vote
 * @param base the position before the log's first entry
 * @param log the log's entries
 * @param snapshot the last position that the newest snapshot covers
 * @param configuration the configuration in the newest snapshot
 * @param loss why the node may have lost entries that it acknowledged
 */
public record DurableState(
        HardState hardState,
        LogPosition base,
        List<LogEntry> log,
        LogPosition snapshot,
        Configuration configuration,
        DataLossCause loss) {

    /**
     * Creates the disk of a node with an empty log.
     *
     * @param configuration the cluster's configuration; {@link Configuration#EMPTY} for a node that knows no cluster
     */
    public static DurableState empty(Configuration configuration) {
        return new DurableState(
                new HardState(0, 0),
                LogPosition.START,
                List.of(),
                LogPosition.START,
                configuration,
                DataLossCause.NONE);
    }

    /** Returns the position of the log's last entry. */
    public LogPosition last() {
        return log.isEmpty()
                ? base
                : new LogPosition(
                        log.get(log.size() - 1).index(), log.get(log.size() - 1).term());
    }

    /** Returns the term of the entry at an index, or 0 if the log does not hold that index. */
    public long termAt(long index) {
        if (index == base.index()) {
            return base.term();
        }
        long at = index - base.index() - 1;
        return at >= 0 && at < log.size() ? log.get((int) at).term() : 0;
    }

    /** Returns the contents of the disk after a write. */
    public DurableState after(RaftEffect.Persist write) {
        HardState hard = write.hardState() == null ? hardState : write.hardState();
        LogPosition newBase = base;
        List<LogEntry> entries = new ArrayList<>(log);
        if (write.reset() != null) {
            newBase = write.reset();
            entries.clear();
        }
        if (write.truncateFrom() > 0) {
            entries.removeIf(entry -> entry.index() >= write.truncateFrom());
        }
        entries.addAll(write.entries());
        if (write.compactThrough() > newBase.index()) {
            for (LogEntry entry : entries) {
                if (entry.index() == write.compactThrough()) {
                    newBase = new LogPosition(entry.index(), entry.term());
                }
            }
            entries.removeIf(entry -> entry.index() <= write.compactThrough());
        }
        return new DurableState(hard, newBase, List.copyOf(entries), snapshot, configuration, loss);
    }

    /**
     * Returns the contents of the disk after a snapshot is published.
     *
     * @param position the last position that the snapshot covers
     * @param covered the configuration in the snapshot
     */
    public DurableState withSnapshot(LogPosition position, Configuration covered) {
        return new DurableState(hardState, base, log, position, covered, loss);
    }

    /**
     * Returns the contents of the disk with the recovery mark set or cleared.
     *
     * @param cause why the node may have lost entries that it acknowledged
     */
    public DurableState withLoss(DataLossCause cause) {
        return new DurableState(hardState, base, log, snapshot, configuration, cause);
    }

    /** Returns the state after a restart. If the installation of a snapshot was interrupted, the log is reset. */
    public DurableState afterRestart() {
        return switch (RaftStateLoader.decide(base, last(), termAt(snapshot.index()), snapshot)) {
            case USE -> this;
            case RESET_LOG -> new DurableState(hardState, snapshot, List.of(), snapshot, configuration, loss);
            case GAP -> throw new AssertionError("the log begins at " + base + ", after the snapshot " + snapshot);
        };
    }

    /**
     * Returns the newest configuration at or before an index.
     *
     * @param index an index at or after the snapshot's index
     */
    public Configuration configurationAt(long index) {
        Configuration newest = configuration;
        for (LogEntry entry : log) {
            if (entry.index() <= index && LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION) {
                newest = LogEntryCodec.configuration(entry.index(), entry.payload());
            }
        }
        return newest;
    }
}
