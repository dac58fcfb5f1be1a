package dev.huck.raft.api;

/**
 * For a {@link Machine} that issues numbers, such as fencing tokens or positions in a stream. Clients keep such numbers
 * when a group is dropped and created again, so the new group must not repeat them.
 */
public interface RecreationAware {
    /**
     * Returns a write that runs in a new group before the group serves clients, unless the cluster knows that no earlier
     * group had the same name. The write typically lets the numbers continue from {@link WriteContext#nanos}. It may run
     * more than once. Called on any thread.
     *
     * @return the write
     */
    Command afterRecreation();
}
