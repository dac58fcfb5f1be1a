package dev.huck.runtime.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * The configurations in the log, and the configuration before the log's first entry. A configuration takes effect as
 * soon as it is appended, and is rolled back when its entry is truncated.
 */
public final class ConfigurationHistory {
    private final List<Configuration> history = new ArrayList<>();

    /**
     * Creates the history of a log that has no configuration entries.
     *
     * @param first the configuration before the log's first entry
     */
    public ConfigurationHistory(Configuration first) {
        history.add(first);
    }

    /**
     * @return the current configuration
     */
    public Configuration current() {
        return history.get(history.size() - 1);
    }

    /**
     * Whether a node may stand for election: it is a voter, or it was one until a configuration entry that is not known
     * to be committed (dissertation §4.2.2). Such a node may be the only one that has that entry, and then the
     * remaining voters can't elect a leader without it.
     *
     * @param commit the last entry that is known to be committed
     * @return true if it may campaign
     */
    public boolean mayCampaign(long storeId, long commit) {
        Configuration current = current();
        if (current.isVoter(storeId)) {
            return true;
        }
        // The second-to-last configuration is committed, or else the last one would not have been proposed.
        return current.index() > commit
                && history.size() > 1
                && history.get(history.size() - 2).isVoter(storeId);
    }

    /**
     * Whether a node was a member and has certainly been removed. A node that appears in none of these configurations
     * does not count as removed: the log may not have reached the entry that adds it.
     *
     * @param commit the last entry that is known to be committed
     * @return true if the removal is committed
     */
    public boolean wasRemoved(long storeId, long commit) {
        return current().index() <= commit
                && current().member(storeId) == null
                && history.stream().anyMatch(configuration -> configuration.member(storeId) != null);
    }

    /**
     * Adds the configuration of an entry that is appended.
     *
     * @param configuration at the entry's index
     */
    public void append(Configuration configuration) {
        history.add(configuration);
    }

    /**
     * Forgets the configurations of entries that are truncated from the end of the log.
     *
     * @param from the first of these entries
     */
    public void truncateSuffix(long from) {
        while (history.size() > 1 && current().index() >= from) {
            history.remove(history.size() - 1);
        }
    }

    /**
     * Forgets the configurations that were superseded at or before an entry, when the log is compacted through that
     * entry.
     *
     * @param through the last entry that is dropped
     */
    public void truncatePrefix(long through) {
        while (history.size() > 1 && history.get(1).index() <= through) {
            history.remove(0);
        }
    }

    /** Replaces the history by a snapshot's configuration, when the log is reset to that snapshot. */
    public void reset(Configuration configuration) {
        history.clear();
        history.add(configuration);
    }
}
