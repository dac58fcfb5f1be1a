package dev.huck.raft.core.check;

import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.consensus.Held;

/**
 * Checks that the consensus core's memory stays within its limits: cached entries, unapplied proposals, entries passed
 * to the state machine, messages in flight to a peer, and reads that wait for a read index (dissertation §10.2, flow
 * control of pipelined appends).
 */
public final class CoreMemory {
    private static final String BOUNDS = "memory stays within its bounds";

    /** The maximum number of reads that wait for a read index, as documented. */
    private static final int READS = 4096;

    private final Report report;
    private final Limits limits;

    public CoreMemory(Report report, Limits limits) {
        this.report = report;
        this.limits = limits;
    }

    /**
     * Checks a node's memory use between two event-loop iterations.
     *
     * @param core the node's consensus core
     * @param held the core's memory use
     */
    public void observe(CoreView core, Held held) {
        if (held.cached() > limits.cacheBytes() && held.cachedFrom() <= held.persisted()) {
            report.violated(
                    BOUNDS,
                    "store " + core.storeId() + " keeps " + held.cached() + " bytes of entries from "
                            + held.cachedFrom() + " on in memory, may keep " + limits.cacheBytes() + ", and up to "
                            + held.persisted() + " they are durable");
        }
        open(core, "proposed and not applied", held.proposed(), limits.budgetBytes() + 1);
        open(core, "handed to the machine and not applied", held.applying(), limits.applyBytes());
        open(core, "under way to a peer", held.window(), limits.windowBytes());
        if (held.messages() > limits.windowMessages()) {
            report.violated(
                    BOUNDS,
                    "store " + core.storeId() + " has " + held.messages() + " messages under way to a peer, "
                            + limits.windowMessages() + " at most");
        }
        if (held.reads() > READS) {
            report.violated(
                    BOUNDS,
                    "store " + core.storeId() + " keeps " + held.reads() + " reads that wait for an index, " + READS
                            + " at most");
        }
    }

    /** Checks that a flow-control window was not yet full when its newest item was added. */
    private void open(CoreView core, String what, long before, long size) {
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
     * @param core the core
     * @param held the memory use according to the core's counters
     * @param anew the memory use, recomputed from the core's data structures
     */
    public void compare(CoreView core, Held held, Held anew) {
        if (!held.equals(anew)) {
            report.violated(
                    BOUNDS, "store " + core.storeId() + " counts " + held + " in memory, and there are " + anew);
        }
    }
}
