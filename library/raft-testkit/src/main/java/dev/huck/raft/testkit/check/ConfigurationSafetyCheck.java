package dev.huck.raft.testkit.check;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.CommittedLog;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that a node's active configuration is the newest one in its log, including the part of the log that a snapshot
 * replaces (dissertation §4.1).
 */
public final class ConfigurationSafetyCheck {
    private final InvariantViolationReporter report;
    private final CommittedLog committed;
    private final List<ConfigurationEntry> known = new ArrayList<>();

    /** The positions of entries that are not configuration entries. */
    private final Set<LogPosition> nonConfigurationEntries = new HashSet<>();

    private record ConfigurationEntry(long index, long term, Configuration configuration) {}

    public ConfigurationSafetyCheck(InvariantViolationReporter report, CommittedLog committed) {
        this.report = report;
        this.committed = committed;
    }

    /** Records that a node has appended an entry. */
    public void appended(LogEntry entry) {
        if (LogEntryCodec.type(entry.payload()) != LogEntryCodec.CONFIGURATION) {
            nonConfigurationEntries.add(new LogPosition(entry.index(), entry.term()));
            return;
        }
        for (ConfigurationEntry one : known) {
            if (one.index == entry.index() && one.term == entry.term()) {
                return;
            }
        }
        known.add(new ConfigurationEntry(
                entry.index(), entry.term(), LogEntryCodec.configuration(entry.index(), entry.payload())));
    }

    /** Returns the highest index at which any log ever held a configuration. */
    public long newest() {
        return known.stream().mapToLong(ConfigurationEntry::index).max().orElse(0);
    }

    /** Forgets all configurations, because the first node lost its log before any other node had received an entry. */
    public void resetAfterLostBootstrap() {
        known.clear();
    }

    /** Checks that a node's log holds no configuration newer than the active one. */
    public void observe(ConsensusView core) {
        Configuration active = core.configuration();
        for (ConfigurationEntry one : known) {
            if (one.index < active.index() || !holds(core, one)) {
                continue;
            }
            if (one.index > active.index() || !one.configuration.members().equals(active.members())) {
                report.violated(
                        "configuration safety",
                        "the log of store " + core.storeId() + " holds " + one.configuration
                                + ", but the active configuration is " + active);
            }
        }
    }

    /** Checks that a node's log still contains its active configuration. Cheaper than {@link #observe}. */
    public void checkActiveIsInLog(ConsensusView core) {
        long index = core.configuration().index();
        boolean gone = index > core.position().index()
                || (index > core.base().index()
                        && nonConfigurationEntries.contains(new LogPosition(index, core.termAt(index))));
        if (gone) {
            report.violated(
                    "configuration safety",
                    "on store " + core.storeId() + " the active configuration is " + core.configuration()
                            + ", which its log does not hold any more: it ends at " + core.last());
        }
    }

    private boolean holds(ConsensusView core, ConfigurationEntry one) {
        if (one.index > core.last().index()) {
            return false;
        }
        long term = one.index > core.base().index()
                ? core.termAt(one.index)
                : one.index <= committed.last() ? committed.term(one.index) : 0;
        return term == one.term;
    }
}
