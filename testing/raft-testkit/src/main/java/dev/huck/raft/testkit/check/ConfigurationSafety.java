package dev.huck.raft.testkit.check;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.check.CommittedLog;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.Report;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.entry.Entries;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that a node's active configuration is the newest one in its log, including the part of the log that a snapshot
 * replaces (dissertation §4.1).
 */
public final class ConfigurationSafety {
    private final Report report;
    private final CommittedLog committed;
    private final List<Known> known = new ArrayList<>();

    /** The positions of entries that are not configuration entries. */
    private final Set<LogPosition> others = new HashSet<>();

    private record Known(long index, long term, Configuration configuration) {}

    public ConfigurationSafety(Report report, CommittedLog committed) {
        this.report = report;
        this.committed = committed;
    }

    /** Records that a node has appended an entry. */
    public void appended(LogEntry entry) {
        if (Entries.type(entry.payload()) != Entries.CONFIGURATION) {
            others.add(new LogPosition(entry.index(), entry.term()));
            return;
        }
        for (Known one : known) {
            if (one.index == entry.index() && one.term == entry.term()) {
                return;
            }
        }
        known.add(new Known(entry.index(), entry.term(), Entries.configuration(entry.index(), entry.payload())));
    }

    /** Returns the highest index at which any log ever held a configuration. */
    public long newest() {
        return known.stream().mapToLong(Known::index).max().orElse(0);
    }

    /** Forgets all configurations, because the first node lost its log before any other node had received an entry. */
    public void unfounded() {
        known.clear();
    }

    /** Checks that a node's log holds no configuration newer than the active one. */
    public void observe(CoreView core) {
        Configuration inForce = core.configuration();
        for (Known one : known) {
            if (one.index < inForce.index() || !holds(core, one)) {
                continue;
            }
            if (one.index > inForce.index() || !one.configuration.members().equals(inForce.members())) {
                report.violated(
                        "configuration safety",
                        "the log of store " + core.storeId() + " holds " + one.configuration + ", but the active configuration is "
                                + inForce);
            }
        }
    }

    /** Checks that a node's log still contains its active configuration. Cheaper than {@link #observe}. */
    public void observeHeld(CoreView core) {
        long index = core.configuration().index();
        boolean gone = index > core.position().index()
                || (index > core.base().index() && others.contains(new LogPosition(index, core.termAt(index))));
        if (gone) {
            report.violated(
                    "configuration safety",
                    "on store " + core.storeId() + " the active configuration is " + core.configuration()
                            + ", which its log does not hold any more: it ends at " + core.last());
        }
    }

    private boolean holds(CoreView core, Known one) {
        if (one.index > core.last().index()) {
            return false;
        }
        long term = one.index > core.base().index()
                ? core.termAt(one.index)
                : one.index <= committed.last() ? committed.term(one.index) : 0;
        return term == one.term;
    }
}
