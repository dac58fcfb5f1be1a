package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import java.util.List;

/** Implemented by a state machine that loads the data of several reads into the processor's cache at the same time. */
public interface ReadPrefetcher {
    /**
     * Announces reads that will soon run. Called on the state machine thread; must neither change the state nor throw.
     *
     * @param reads the commands, whose arguments may be invalid
     */
    void prefetch(List<Command> reads);
}
