package dev.huck.runtime.group;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.SharedConnectionContext;
import java.util.concurrent.CompletionStage;

/** A replica that an engine has started. Thread-safe. */
public interface RunningReplica {
    Node node();

    /** Returns the kind of the group's state machine. */
    String kind();

    SharedConnectionContext context();

    StateMachineRunner runner();

    /** Returns the receiver of the group's peer frames. */
    Gateway gateway();

    /** Begins to hand over the leadership, to finish the commands in progress, and to stop. */
    void stop();

    /** Begins to stop at once. */
    void kill();

    /** Returns a stage that completes when the replica has stopped, exceptionally after a failure or {@link #kill}. */
    CompletionStage<Void> stopped();
}
