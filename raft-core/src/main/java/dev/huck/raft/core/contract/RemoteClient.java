package dev.huck.raft.core.contract;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.core.entry.Origin;
import org.jspecify.annotations.Nullable;

/** A client connected to another node, as the leader sees it. Not thread-safe. */
public interface RemoteClient {

    /**
     * Takes a read.
     *
     * @param command the command
     * @param reading consistency and bounds
     */
    void submit(Command command, ReadOptions reading);

    /**
     * Takes a command that is written to the log. The machine was asked about it on the client's node, which alone knows who that
     * is; it is not asked again.
     *
     * @param command the command, as it is to be written
     * @param origin by which the client's node recognizes it in the log; null for none
     * @param rank see {@link Request#rank}
     */
    void submitRouted(Command command, @Nullable Origin origin, long rank);

    /** Ends the batch. */
    void flush();

    /** The client has left. Its commands that wait end, those that are in the log take effect. */
    void closed();

    /** @return whether no command is in progress */
    boolean isIdle();

    /** @return the highest index that replies have reflected. Thread-safe */
    long highestIndexShown();
}
