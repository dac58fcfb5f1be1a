package dev.huck.runtime.group.relay;

/** The messages of a relayed connection. Each begins with its type's position (1 byte) and the connection's number (8). */
enum RelayMessageType {
    // To the replica: the methods of GroupConnection.
    OPEN,
    SETTINGS,
    COMMAND,
    TRACK,
    CONSUMED,
    DELIVERED,
    INPUT_ENDED,
    UNBLOCK,
    CLOSE,

    // To the client's node: the methods of GroupConnection.Listener, and the result of UNBLOCK.
    OUTPUT,
    RETIRING,
    ENDED,
    UNBLOCKED
}
