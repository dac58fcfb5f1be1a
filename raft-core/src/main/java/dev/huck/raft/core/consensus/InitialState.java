package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Configurations;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Remnant;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a consensus core from a node's persistent state: the hard state, the newest snapshot, then every entry after
 * the log's base, in order.
 */
public final class InitialState {
    private final long storeId;
    private final HardState hardState;
    private final LogPosition snapshot;
    private final RaftLog log;
    private final Configurations configurations;
    private long stampEnd;
    private Loss loss = Loss.NONE;
    private @Nullable Remnant remnant;

    /** What a starting node does with its log, given how the log relates to the newest snapshot. */
    public enum Decision {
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
     * @param storeId this node's store
     * @param hardState term and vote; (0, 0) for a new node
     * @param snapshot what the newest snapshot covers; {@link LogPosition#START} for none
     * @param configuration the newest snapshot's configuration; {@link Configuration#EMPTY} for none
     * @param stamp the newest snapshot's timestamp
     * @param base the log's base
     * @param limits the core's size limits
     */
    public InitialState(
            long storeId,
            HardState hardState,
            LogPosition snapshot,
            Configuration configuration,
            long stamp,
            LogPosition base,
            Limits limits) {
        this.storeId = storeId;
        this.hardState = hardState;
        this.snapshot = snapshot;
        this.log = new RaftLog(base, limits.cacheBytes());
        this.configurations = new Configurations(configuration);
        this.stampEnd = stamp;
    }

    /**
     * Decides what a starting node does with its log, by comparing the log with the newest snapshot.
     *
     * @param base the log's base
     * @param last the log's last entry
     * @param termAtSnapshot the log's term at the snapshot's index; 0 if it has no entry there
     * @param snapshot what the snapshot covers; {@link LogPosition#START} for none
     * @return what to do
     */
    public static Decision decide(LogPosition base, LogPosition last, long termAtSnapshot, LogPosition snapshot) {
        if (snapshot.index() < base.index()) {
            return Decision.GAP;
        }
        if (snapshot.index() > last.index() || (snapshot.index() > 0 && termAtSnapshot != snapshot.term())) {
            return Decision.RESET_LOG;
        }
        return Decision.USE;
    }

    /**
     * Marks this node as recovering, because it may have lost entries that it acknowledged.
     *
     * @param cause the cause of the possible loss
     */
    public void recovering(Loss cause) {
        loss = cause;
    }

    Loss loss() {
        return loss;
    }

    /**
     * Records that the log was truncated at its first damaged entry.
     *
     * @param left what is known of the entries after the truncation point
     */
    public void cutOff(Remnant left) {
        remnant = left;
    }

    @Nullable
    Remnant remnant() {
        return remnant;
    }

    /**
     * Loads the next entry of the log.
     *
     * @param entry the entry after the one loaded last
     */
    public void load(LogEntry entry) {
        log.load(entry);
        stampEnd = Math.max(stampEnd, Entries.stampEnd(entry.payload()));
        if (Entries.type(entry.payload()) == Entries.CONFIGURATION) {
            Configuration configuration = Entries.configuration(entry.index(), entry.payload());
            if (configuration.index() > configurations.current().index()) {
                configurations.append(configuration);
            }
        }
    }

    /**
     * Creates the consensus core from the loaded state.
     *
     * @param limits the core's size limits
     * @param random the source of random election timeouts
     * @param now monotonic nanoseconds
     * @return the core
     */
    public Raft start(Limits limits, RandomGenerator random, long now) {
        if (log.last().term() > hardState.term()) {
            throw new AssertionError("the log ends in term " + log.last().term() + " beyond the node's term "
                    + hardState.term() + ": term and vote are lost");
        }
        return new Raft(this, limits, random, now);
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

    Configurations configurations() {
        return configurations;
    }

    long stampEnd() {
        return stampEnd;
    }
}
