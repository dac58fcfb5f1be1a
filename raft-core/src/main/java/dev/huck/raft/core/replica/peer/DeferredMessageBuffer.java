package dev.huck.raft.core.replica.peer;

import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Buffers the messages of members whose new incarnation is not recorded on disk yet. The buffer is limited in messages
 * per member and in total bytes. Further messages are dropped, as a network might drop them; senders retransmit
 * important messages.
 */
final class DeferredMessageBuffer {
    static final int MAX_MESSAGES_PER_MEMBER = 64;
    /** The maximum bytes buffered for all members together. */
    static final long MAX_BYTES = 1 << 20;
    /** The estimated memory that a message needs in addition to its entries or snapshot chunk. */
    static final long MESSAGE_OVERHEAD_BYTES = 128;

    private final Map<Long, List<RaftMessage>> messages = new HashMap<>();
    private long bytes;

    /** Buffers a message, or drops it if a limit is reached. */
    void add(long from, RaftMessage message) {
        List<RaftMessage> before = messages.computeIfAbsent(from, any -> new ArrayList<>());
        long cost = cost(message);
        if (before.size() < MAX_MESSAGES_PER_MEMBER && bytes + cost <= MAX_BYTES) {
            before.add(message);
            bytes += cost;
        }
    }

    /** Removes and returns a member's messages, in order. */
    List<RaftMessage> take(long from) {
        List<RaftMessage> kept = messages.remove(from);
        if (kept == null) {
            return List.of();
        }
        for (RaftMessage message : kept) {
            bytes -= cost(message);
        }
        return kept;
    }

    /** Returns the bytes of all buffered messages. */
    long bytes() {
        return bytes;
    }

    private static long cost(RaftMessage message) {
        long cost = MESSAGE_OVERHEAD_BYTES;
        if (message instanceof RaftMessage.Append append) {
            for (var entry : append.entries()) {
                cost += entry.cost();
            }
        } else if (message instanceof RaftMessage.InstallSnapshot piece) {
            cost += piece.bytes().length;
        }
        return cost;
    }
}
