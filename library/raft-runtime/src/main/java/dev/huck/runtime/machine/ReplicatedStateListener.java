package dev.huck.runtime.machine;

/** Is notified on the state machine thread when the replicated state changes. */
public interface ReplicatedStateListener {
    /** Called when an entry was applied, or when the state was taken out of service or replaced. */
    void changed();

    /** Called when a new state machine instance has replaced the old instance. */
    void replaced();
}
