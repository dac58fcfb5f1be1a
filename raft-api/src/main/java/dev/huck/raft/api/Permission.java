package dev.huck.raft.api;

/** Whether a user may run a command, and if not, which permission is missing. See {@link WriteContext#permission}. */
public enum Permission {
    /** The user may run the command. */
    GRANTED,
    /** Neither the state machine nor the node declares such a command. */
    UNKNOWN_COMMAND,
    /** The user may not run this command, or has been deleted. */
    COMMAND_DENIED,
    /** The user may not access one of the command's keys. */
    KEY_DENIED,
    /** The user may not access one of the command's channels. */
    CHANNEL_DENIED
}
