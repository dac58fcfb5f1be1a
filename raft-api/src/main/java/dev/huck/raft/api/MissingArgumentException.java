package dev.huck.raft.api;

/**
 * Thrown when a state machine reads an argument of a {@link Command} that the client did not send. If the state machine
 * does not catch the exception, the client gets Redis's error for a wrong number of arguments; the node does not treat
 * the exception as a bug in the state machine.
 */
public final class MissingArgumentException extends ArrayIndexOutOfBoundsException {
    private static final long serialVersionUID = 1;

    MissingArgumentException(Command command) {
        super(CommandException.wrongNumberOfArguments(command).getMessage());
    }
}
