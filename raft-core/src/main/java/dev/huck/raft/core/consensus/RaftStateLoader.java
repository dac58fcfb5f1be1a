package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationHistory;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.entry.SyncedEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a consensus core from a node's persistent state: the hard state, the newest snapshot, then every entry after
 * the log's base, in order.
 */
public final class RaftStateLoader {
    private final long storeId;
    private final HardState hardState;
    private final LogPosition snapshot;
    private final RaftLog log;
    private final ConfigurationHistory configurations;
    private final List<LogEntry> userChanges = new ArrayList<>();
    private long stampEnd;
    private long lead;
    private long committedBeforeStart;
    private DataLossCause loss = DataLossCause.NONE;
    private @Nullable SalvagedTail salvagedTail;

    /** What a starting node does with its log, given how the log relates to the newest snapshot. */
    public enum LogStartupAction {
        /** The log and the snapshot are consistent: use both. */
        USE,
        /**
         * The log ends before the snapshot or contradicts it, because an installation was interrupted. Reset the log to
         * the snapshot.
         */
        RESET_LOG,
        /** Entries between snapshot and log are missing: treat the log as damaged. */
        GAP
    }

    /**
     * Begins loading with the hard state and the newest snapshot.
     *
     * @param hardState term and vote; (0, 0) for a new node
     * @param snapshot what the newest snapshot covers; {@link LogPosition#START} for none
     * @param configuration the newest snapshot's configuration; {@link Configuration#EMPTY} for none
     * @param stamp the newest snapshot's timestamp
     */
    public RaftStateLoader(
            long storeId,
            HardState hardState,
            LogPosition snapshot,
            Configuration configuration,
            long stamp,
            LogPosition base,
            ConsensusLimits limits) {
        this.storeId = storeId;
        this.hardState = hardState;
        this.snapshot = snapshot;
        this.log = new RaftLog(base, limits.cacheBytes());
        this.configurations = new ConfigurationHistory(configuration);
        this.stampEnd = stamp;
    }

    /**
     * Decides what a starting node does with its log, by comparing the log with the newest snapshot.
     *
     * @param termAtSnapshot the log's term at the snapshot's index; 0 if it has no entry there
     * @param snapshot what the snapshot covers; {@link LogPosition#START} for none
     */
    public static LogStartupAction decide(
            LogPosition base, LogPosition last, long termAtSnapshot, LogPosition snapshot) {
        if (snapshot.index() < base.index()) {
            return LogStartupAction.GAP;
        }
        if (snapshot.index() > last.index() || (snapshot.index() > 0 && termAtSnapshot != snapshot.term())) {
            return LogStartupAction.RESET_LOG;
        }
        return LogStartupAction.USE;
    }

    /** Marks this node as recovering, because it may have lost entries that it acknowledged. */
    public void markRecovering(DataLossCause cause) {
        loss = cause;
    }

    DataLossCause loss() {
        return loss;
    }

    /**
     * Records that the log was truncated at its first damaged entry.
     *
     * @param tail what is known of the entries after the truncation point
     */
    public void setSalvagedTail(SalvagedTail tail) {
        salvagedTail = tail;
    }

    @Nullable
    SalvagedTail salvagedTail() {
        return salvagedTail;
    }

    /**
     * Loads the next entry of the log.
     *
     * @param entry the entry after the one loaded last
     */
    public void load(LogEntry entry) {
        log.load(entry);
        if (SyncedEntries.changesUsers(entry.payload())) {
            userChanges.add(entry);
        }
        stampEnd = Math.max(stampEnd, LogEntryCodec.stampEnd(entry.payload()));
        lead = LogEntryCodec.lead(entry.payload());
        if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION) {
            Configuration configuration = LogEntryCodec.configuration(entry.index(), entry.payload());
            if (configuration.index() > configurations.current().index()) {
                configurations.append(configuration);
            }
        }
    }

    /** Returns the loaded entries that change ACL users. */
    public List<LogEntry> userChanges() {
        return List.copyOf(userChanges);
    }

    /**
     * Creates the consensus core from the loaded state.
     *
     * @param random the source of random election timeouts
     * @param now monotonic nanoseconds
     */
    public Raft start(ConsensusLimits limits, RandomGenerator random, long now) {
        if (log.last().term() > hardState.term()) {
            throw new AssertionError("the log ends in term " + log.last().term() + " beyond the node's term "
                    + hardState.term() + ": term and vote are lost");
        }
        return new Raft(this, limits, random, now);
    }

    /**
     * Protects the entries that an earlier run knew to be committed, as far as the log still has them. Call after the last entry is
     * loaded. A node that may have lost unsynced entries protects only its snapshot: the durability allows that a majority has lost
     * them too.
     */
    public void protectCommitted(CommittedTerms recorded) {
        long limit = loss == DataLossCause.POWER ? snapshot.index() : log.lastIndex();
        for (LogPosition end : recorded.ends()) {
            // One leader has written all entries of a term, so those before a committed one are committed too.
            LogPosition kept = new LogPosition(Math.min(end.index(), limit), end.term());
            if (log.contains(kept)) {
                committedBeforeStart = kept.index();
                log.rememberCompacted(recorded);
            }
        }
        CoverageMark.START_PROTECTS_COMMITTED_ENTRIES.reachIf(committedBeforeStart > snapshot.index());
    }

    long committedBeforeStart() {
        return committedBeforeStart;
    }

    long storeId() {
        return storeId;
    }

    HardState hardState() {
        return hardState;
    }

    LogPosition snapshot() {
        return snapshot;
    }

    RaftLog log() {
        return log;
    }

    ConfigurationHistory configurations() {
        return configurations;
    }

    long stampEnd() {
        return stampEnd;
    }

    long lead() {
        return lead;
    }
}
