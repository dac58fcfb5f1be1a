package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Role;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.Quorums;
import dev.huck.raft.core.check.Report;
import dev.huck.raft.core.cluster.Configuration;
import java.util.Arrays;

/**
 * A leader that does not hear from a quorum steps down. Otherwise a leader that is only heard by others would prevent
 * them forever from electing one that can commit (dissertation §6.2). One per process.
 */
public final class QuorumContact {
    private final Report report;
    private final long mostNanos;
    /** The nodes heard from, and when. Arrays, because every message is recorded. */
    private long[] stores = new long[8];

    private long[] heard = new long[8];
    private int known;
    private Configuration configuration = Configuration.EMPTY;
    private long term;
    /** Since when it has led this term with these voters and without a pause. */
    private long since;
    /** Until then a quorum counts as heard, even if nothing more arrives. */
    private long enoughUntil;

    /**
     * A check.
     *
     * @param report told of violations
     * @param mostNanos how long a leader may continue without a quorum
     */
    public QuorumContact(Report report, long mostNanos) {
        this.report = report;
        this.mostNanos = mostNanos;
    }

    /**
     * A message has arrived.
     *
     * @param store the sender
     * @param at when it was sent or when it arrived, depending on the check: nanoseconds of any clock
     */
    public void heard(long store, long at) {
        int place = place(store);
        if (place == known) {
            if (known == stores.length) {
                stores = Arrays.copyOf(stores, 2 * known);
                heard = Arrays.copyOf(heard, 2 * known);
            }
            stores[known] = store;
            heard[known++] = at;
        }
        heard[place] = Math.max(heard[place], at);
    }

    private int place(long store) {
        int place = 0;
        while (place < known && stores[place] != store) {
            place++;
        }
        return place;
    }

    private long heardAt(long store, long otherwise) {
        int place = place(store);
        return place == known ? otherwise : heard[place];
    }

    /**
     * The process was paused, so the time starts again.
     *
     * @param now nanoseconds of the same clock
     */
    public void stoodStill(long now) {
        since = now;
    }

    /**
     * Checks the node.
     *
     * @param core the node's core
     * @param now nanoseconds of the same clock
     */
    // called after every event; a core replaces its configuration object when it changes
    @SuppressWarnings("ReferenceEquality")
    public void observe(CoreView core, long now) {
        if (core.role() != Role.LEADER) {
            term = 0;
            return;
        }
        if (core.term() != term || core.configuration() != configuration) {
            term = core.term();
            configuration = core.configuration();
            since = now;
            enoughUntil = now + mostNanos;
        }
        if (now > enoughUntil && now - since > mostNanos && !hearsQuorum(core.storeId(), now)) {
            report.violated(
                    "a leader without its quorum gives way",
                    "store " + core.storeId() + " leads term " + term + " and has heard no quorum for "
                            + mostNanos / 1_000_000 + " ms");
        }
    }

    private boolean hearsQuorum(long self, long now) {
        enoughUntil = Long.MAX_VALUE;
        boolean hears = Quorums.isQuorum(configuration, store -> {
            long until = store == self ? Long.MAX_VALUE : heardAt(store, since) + mostNanos;
            if (until >= now) {
                enoughUntil = Math.min(enoughUntil, until);
            }
            return until >= now;
        });
        enoughUntil = hears ? enoughUntil : now;
        return hears;
    }
}
