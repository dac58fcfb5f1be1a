package dev.huck.raft.core.consensus.invariant;

import java.util.function.LongSupplier;

/**
 * A node's memory use outside its consensus core, which the invariant checks read between two events.
 *
 * @param commandBytes bytes of all clients' commands and recorded replies, according to the node's counter
 * @param forwardedBytes bytes of commands being forwarded to the leader, not counting the newest command
 * @param messagesHeldBack number of outgoing messages that are held back until their term is durable
 * @param earlyBytes bytes of members' messages that wait until the sender's new incarnation is recorded
 * @param inboundBytes bytes of peer messages that the event loop has not processed yet
 * @param blockedCommands number of blocked commands, whichever node their clients are connected to
 * @param sessions number of open client sessions
 * @param sessionBytes bytes of all client sessions, according to the node's counter
 * @param recomputedSessionBytes recomputes those bytes from the sessions themselves, which is too slow for every event
 */
public record NodeMemoryView(
        long commandBytes,
        long forwardedBytes,
        int messagesHeldBack,
        long earlyBytes,
        InboundBytes inboundBytes,
        int blockedCommands,
        int sessions,
        long sessionBytes,
        LongSupplier recomputedSessionBytes) {

    /**
     * Bytes of peer messages that are queued for the event loop, by kind. A message that is the only one of its kind is
     * not counted.
     *
     * @param repeated bytes of appends with entries, and of snapshot chunks
     * @param forwarded bytes of forwarded client commands and their replies
     * @param control bytes of all other messages
     */
    public record InboundBytes(long repeated, long forwarded, long control) {}
}
