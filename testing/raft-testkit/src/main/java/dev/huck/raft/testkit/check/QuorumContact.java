package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Role;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.Quorums;
import dev.huck.raft.core.check.Report;
import dev.huck.raft.core.cluster.Configuration;
import java.util.Arrays;

/**
 * Checks that a leader steps down when it does not hear from a quorum. Otherwise a leader that can send but not receive
 * would forever prevent the election of a leader that can commit (dissertation §6.2). There is one instance per
 * process.
 */
public final class QuorumContact {
    private final Report report;
    private final long mostNanos;
    /** The nodes heard from, and when. These are arrays for speed, because every message is recorded. */
    private long[] stores = new long[8];

    private long[] heard = new long[8];
    private int known;
    private Configuration configuration = Configuration.EMPTY;
    private long term;
    /** Since when the node has led this term with the same voters and without a process pause. */
    private long since;
    /** Until this time the leader counts as in contact with a quorum, even if no further message arrives. */
    private long enoughUntil;

    /**
     * @param mostNanos how long a leader may continue without a quorum
     */
    public QuorumContact(Report report, long mostNanos) {
        this.report = report;
        this.mostNanos = mostNanos;
    }

    /**
     * Records that a message has arrived.
     *
     * @param store the sender's store id
     * @param at when the message was sent or when it arrived, depending on the check, in nanoseconds of any clock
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
     * Restarts the timer, because the process was paused.
     *
     * @param now nanoseconds of the same clock
     */
    public void stoodStill(long now) {
        since = now;
    }

    /**
     * Checks that the node, if it leads, has heard from a quorum recently.
     *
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
                    "a leader without a quorum steps down",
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
