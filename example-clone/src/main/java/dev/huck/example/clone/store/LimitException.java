package dev.huck.example.clone.store;

import dev.huck.raft.api.CommandException;

/** The error for a limit that Redis does not have. It undoes the whole transaction or script; see {@link Savepoint}. */
public final class LimitException extends CommandException {
    private static final long serialVersionUID = 1;

    public LimitException(String message) {
        super(message);
    }
}
