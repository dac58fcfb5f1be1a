package dev.huck.runtime.disk;

/** What the {@link DiskBudget} needs from the engine of a replica. Thread-safe; never blocks. */
public interface CompactableLog {
    long appliedIndex();

    /** Whether the state is on disk, so that its snapshots are only markers. */
    boolean isStateOnDisk();

    /**
     * Takes a snapshot if the state has changed, and removes the entries that the snapshots cover, without keeping the
     * log's tail. Entries that a follower is still fetching stay.
     *
     * @param isUrgent whether to give up the entries after the previous snapshot too, and all preallocated space
     * @param then runs afterwards, even if the snapshot has failed; it may never run if the replica stops
     */
    void compact(boolean isUrgent, Runnable then);
}
