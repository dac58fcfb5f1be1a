package dev.huck.raft.testkit.check;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.core.consensus.invariant.QuorumCounter;
import dev.huck.runtime.cluster.Configuration;
import java.util.Arrays;

/**
 * Checks that a leader steps down when it does not hear from a quorum. Otherwise a leader that can send but not receive
 * would forever prevent the election of a leader that can commit (dissertation §6.2). There is one instance per
 * process.
 */
public final class LeaderStepDownCheck {
    private final InvariantViolationReporter report;
    private final long maxSilenceNanos;
    /** The nodes heard from, and when. These are arrays for speed, because every message is recorded. */
    private long[] stores = new long[8];

    private long[] heard = new long[8];
    private int known;
    private Configuration configuration = Configuration.EMPTY;
    private long term;
    /** Since when the node has led this term with the same voters and without a process pause. */
    private long since;
    /** Until this time the leader counts as in contact with a quorum, even if no further message arrives. */
    private long quorumValidUntil;

    /**
     * @param maxSilenceNanos how long a leader may continue without a quorum
     */
    public LeaderStepDownCheck(InvariantViolationReporter report, long maxSilenceNanos) {
        this.report = report;
        this.maxSilenceNanos = maxSilenceNanos;
    }

    /**
     * Records that a message has arrived.
     *
     * @param store the sender's store id
     * @param at when the message was sent or when it arrived, depending on the check, in nanoseconds of any clock
     */
    public void heard(long store, long at) {
        int slot = slot(store);
        if (slot == known) {
            if (known == stores.length) {
                stores = Arrays.copyOf(stores, 2 * known);
                heard = Arrays.copyOf(heard, 2 * known);
            }
            stores[known] = store;
            heard[known++] = at;
        }
        heard[slot] = Math.max(heard[slot], at);
    }

    private int slot(long store) {
        int slot = 0;
        while (slot < known && stores[slot] != store) {
            slot++;
        }
        return slot;
    }

    private long heardAt(long store, long otherwise) {
        int slot = slot(store);
        return slot == known ? otherwise : heard[slot];
    }

    /**
     * Restarts the timer, because the process was paused.
     *
     * @param now nanoseconds of the same clock
     */
    public void onProcessResumed(long now) {
        since = now;
    }

    /**
     * Checks that the node, if it leads, has heard from a quorum recently.
     *
     * @param now nanoseconds of the same clock
     */
    // This check runs after every event. A Raft core replaces its configuration object when the configuration changes.
    @SuppressWarnings("ReferenceEquality")
    public void observe(ConsensusView core, long now) {
        if (core.role() != Role.LEADER) {
            term = 0;
            return;
        }
        if (core.term() != term || core.configuration() != configuration) {
            term = core.term();
            configuration = core.configuration();
            since = now;
            quorumValidUntil = now + maxSilenceNanos;
        }
        if (now > quorumValidUntil && now - since > maxSilenceNanos && !hearsQuorum(core.storeId(), now)) {
            report.violated(
                    "a leader without a quorum steps down",
                    "store " + core.storeId() + " leads term " + term + " and has heard no quorum for "
                            + maxSilenceNanos / 1_000_000 + " ms");
        }
    }

    private boolean hearsQuorum(long self, long now) {
        quorumValidUntil = Long.MAX_VALUE;
        boolean hears = QuorumCounter.isQuorum(configuration, store -> {
            long until = store == self ? Long.MAX_VALUE : heardAt(store, since) + maxSilenceNanos;
            if (until >= now) {
                quorumValidUntil = Math.min(quorumValidUntil, until);
            }
            return until >= now;
        });
        quorumValidUntil = hears ? quorumValidUntil : now;
        return hears;
    }
}
