package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.core.consensus.ConsensusMemoryUsage;
import dev.huck.runtime.cluster.ConsensusLimits;

/**
 * Checks that the consensus core's memory stays within its limits: cached entries, unapplied proposals, entries passed
 * to the state machine, messages in flight to a peer, and reads that wait for a read index (dissertation §10.2, flow
 * control of pipelined appends).
 */
public final class ConsensusMemoryLimitsCheck {
    private static final String BOUNDS = "memory stays within its bounds";

    /** The maximum number of reads that wait for a read index, as documented. */
    private static final int MAX_PENDING_READS = 4096;

    private final InvariantViolationReporter report;
    private final ConsensusLimits limits;

    public ConsensusMemoryLimitsCheck(InvariantViolationReporter report, ConsensusLimits limits) {
        this.report = report;
        this.limits = limits;
    }

    /**
     * Checks a node's memory use between two event-loop iterations.
     *
     * @param held the core's memory use
     */
    public void observe(ConsensusView core, ConsensusMemoryUsage held) {
        if (held.cached() > limits.cacheBytes() && held.cachedFrom() <= held.persisted()) {
            report.violated(
                    BOUNDS,
                    "store " + core.storeId() + " keeps " + held.cached() + " bytes of entries from "
                            + held.cachedFrom() + " on in memory, may keep " + limits.cacheBytes() + ", and up to "
                            + held.persisted() + " they are durable");
        }
        checkWindow(core, "proposed and not applied", held.proposed(), limits.budgetBytes() + 1);
        checkWindow(core, "handed to the machine and not applied", held.applying(), limits.applyBytes());
        checkWindow(core, "under way to a peer", held.window(), limits.windowBytes());
        if (held.messages() > limits.windowMessages()) {
            report.violated(
                    BOUNDS,
                    "store " + core.storeId() + " has " + held.messages() + " messages under way to a peer, "
                            + limits.windowMessages() + " at most");
        }
        if (held.reads() > MAX_PENDING_READS) {
            report.violated(
                    BOUNDS,
                    "store " + core.storeId() + " keeps " + held.reads() + " reads that wait for an index, "
                            + MAX_PENDING_READS + " at most");
        }
    }

    /** Checks that a flow-control window was not yet full when its newest item was added. */
    private void checkWindow(ConsensusView core, String what, long before, long size) {
        if (before < 0 || (before > 0 && before >= size)) {
            report.violated(
                    BOUNDS,
                    "store " + core.storeId() + " has more than one part of " + what + ", " + before
                            + " bytes without the newest, which was to wait for less than " + size);
        }
    }

    /**
     * Compares a core's counters with its actual memory use.
     *
     * @param held the memory use according to the core's counters
     * @param recomputed the memory use, recomputed from the core's data structures
     */
    public void compare(ConsensusView core, ConsensusMemoryUsage held, ConsensusMemoryUsage recomputed) {
        if (!held.equals(recomputed)) {
            report.violated(
                    BOUNDS, "store " + core.storeId() + " counts " + held + " in memory, and there are " + recomputed);
        }
    }
}
