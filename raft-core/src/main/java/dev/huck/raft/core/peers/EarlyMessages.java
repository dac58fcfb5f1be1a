package dev.huck.raft.core.peers;

import dev.huck.raft.core.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Buffers the messages of members whose new incarnation is not recorded on disk yet. The buffer is limited in messages
 * per member and in total bytes. Further messages are dropped, as a network might drop them; senders retransmit
 * important messages.
 */
final class EarlyMessages {
    static final int MOST = 64;
    /** The maximum bytes buffered for all members together. */
    static final long MOST_BYTES = 1 << 20;
    /** The estimated memory that a message needs in addition to its entries or snapshot chunk. */
    static final long OVERHEAD = 128;

    private final Map<Long, List<Message>> messages = new HashMap<>();
    private long bytes;

    /** Buffers a message, or drops it if a limit is reached. */
    void keep(long from, Message message) {
        List<Message> before = messages.computeIfAbsent(from, any -> new ArrayList<>());
        long cost = cost(message);
        if (before.size() < MOST && bytes + cost <= MOST_BYTES) {
            before.add(message);
            bytes += cost;
        }
    }

    /** Removes and returns a member's messages, in order. */
    List<Message> take(long from) {
        List<Message> kept = messages.remove(from);
        if (kept == null) {
            return List.of();
        }
        for (Message message : kept) {
            bytes -= cost(message);
        }
        return kept;
    }

    /** Returns the bytes of all buffered messages. */
    long bytes() {
        return bytes;
    }

    private static long cost(Message message) {
        long cost = OVERHEAD;
        if (message instanceof Message.Append append) {
            for (var entry : append.entries()) {
                cost += entry.cost();
            }
        } else if (message instanceof Message.InstallSnapshot piece) {
            cost += piece.bytes().length;
        }
        return cost;
    }
}
