package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.Session;

/** A session that also serves in-process clients. */
public interface CommandSession extends Session {
    /**
     * Submits a command with its own read options.
     *
     * @param options the read options; unset options are taken from the connection's defaults
     */
    void submit(Command command, ReadOptions options);

    /** Returns the highest log index that a reply to this client has reflected. Thread-safe. */
    long highestIndexShown();

    /** Returns the handler for the commands of the group to which the client has connected. */
    CommandSession handler();

    /** Selects a group before the first command. A session that can't route stays in its group. */
    default void select(String group) {}
}
