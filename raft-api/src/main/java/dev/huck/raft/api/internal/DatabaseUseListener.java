package dev.huck.raft.api.internal;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Machine;

/** Implemented by a {@link Machine} that must also learn of the clients of its databases that send it no command. */
public interface DatabaseUseListener {
    /**
     * Called on a connection's thread when the node answers a command itself, for a client in a database other than 0.
     *
     * @param caller the client
     * @param database the client's database
     * @param command the name of the command, such as {@code select} or {@code publish}
     */
    void onDatabaseUsed(Caller caller, int database, String command);
}
