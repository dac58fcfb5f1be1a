package dev.huck.raft.api;

/**
 * A {@link Machine} that learns when the cluster has dropped one of its {@linkplain Machine#tick ticks}, because the
 * tick threw an {@link Error} on all nodes. The dropped tick has changed nothing, so its work is still due, and would
 * fail again.
 */
public interface DroppedTickHandler {
    /**
     * Called instead of the dropped tick, on every node and in every replay. Like a write, this method must be
     * deterministic. It should only skip or postpone work, and must not throw.
     *
     * @param context the log position and time of the dropped tick
     */
    void tickDropped(WriteContext context);
}
