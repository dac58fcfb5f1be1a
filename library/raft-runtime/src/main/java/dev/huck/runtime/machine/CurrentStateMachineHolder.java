package dev.huck.runtime.machine;

import dev.huck.raft.api.Machine;

/** Gives a connection's thread the current state machine instance, which routes its commands. Thread-safe. */
public interface CurrentStateMachineHolder {
    /** Returns the current instance. A rebuild or an installed snapshot replaces it. */
    Machine machine();

    /** Returns a number that changes whenever the instance is replaced. */
    int epoch();
}
