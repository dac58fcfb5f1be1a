package dev.huck.common;

import dev.huck.raft.api.CommandException;

/** The error of a write, with a clearer text than the text that older programs use and that nodes compare. */
public final class RewordedException extends CommandException {
    private static final long serialVersionUID = 1;

    private final String comparedMessage;

    public RewordedException(String message, String comparedMessage) {
        super(message);
        this.comparedMessage = comparedMessage;
    }

    public String comparedMessage() {
        return comparedMessage;
    }
}
