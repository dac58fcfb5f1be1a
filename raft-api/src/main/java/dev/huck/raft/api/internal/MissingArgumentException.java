package dev.huck.raft.api.internal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a state machine reads an argument of a {@link dev.huck.raft.api.Command} that the client did not send. If the state machine
 * does not catch the exception, the client gets Redis's error for a wrong number of arguments; the node does not treat
 * the exception as a bug in the state machine.
 */
public final class MissingArgumentException extends ArrayIndexOutOfBoundsException {
    private static final long serialVersionUID = 1;

    public MissingArgumentException(@Nullable String message) {
        super(message);
    }
}
