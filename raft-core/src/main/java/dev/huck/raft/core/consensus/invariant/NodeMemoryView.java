package dev.huck.raft.core.consensus.invariant;

/** A node's memory use outside its consensus core, which the invariant checks read between two events. */
public interface NodeMemoryView {

    /**
     * @return bytes of all clients' commands and recorded replies, according to the node's counter
     */
    long commandBytes();

    /**
     * @return bytes of commands being forwarded to the leader, not counting the newest command
     */
    long forwardedBytes();

    /**
     * @return number of outgoing messages that are held back until their term is durable
     */
    int messagesHeldBack();

    /** @return bytes of members' messages that wait until the sender's new incarnation is recorded */
    long earlyBytes();

    /**
     * @return bytes of peer messages that the event loop has not processed yet
     */
    InboundBytes inboundBytes();

    /**
     * Bytes of peer messages that are queued for the event loop, by kind. A message that is the only one of its kind is
     * not counted.
     *
     * @param repeated bytes of appends with entries, and of snapshot chunks
     * @param forwarded bytes of forwarded client commands and their replies
     * @param control bytes of all other messages
     */
    record InboundBytes(long repeated, long forwarded, long control) {}

    /**
     * @return number of blocked commands, whichever node their clients are connected to
     */
    int blockedCommands();

    /** @return number of open client sessions */
    int sessions();

    /**
     * @return bytes of all client sessions, according to the node's counter
     */
    long sessionBytes();

    /**
     * @return bytes of all client sessions, recomputed from the sessions themselves
     */
    long recomputeSessionBytes();
}
