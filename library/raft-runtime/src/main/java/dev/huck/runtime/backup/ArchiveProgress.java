package dev.huck.runtime.backup;

/**
 * How far one node has archived the log of one group.
 *
 * @param cluster the group's cluster id
 * @param term the term of the entry {@code lastIndex}
 * @param lastIndex the last entry that the node has archived
 * @param confirmed covers no entry beyond {@code lastIndex}
 */
record ArchiveProgress(long cluster, long term, long lastIndex, Confirmation confirmed) {

    /**
     * A quorum has confirmed that every write that was acknowledged before a time is at or below an index.
     *
     * @param nanos since the epoch, by the cluster's clocks; earlier releases use the node's own
     */
    record Confirmation(long index, long nanos) {
        static final Confirmation NONE = new Confirmation(0, 0);
    }
}
