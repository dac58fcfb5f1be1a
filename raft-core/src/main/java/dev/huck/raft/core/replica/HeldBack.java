package dev.huck.raft.core.replica;

import dev.huck.raft.core.consensus.Effect.SendAfter;
import dev.huck.raft.core.message.Message;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Outgoing messages that may be sent only once their term is on disk. Used only on the event-loop thread. */
final class HeldBack {
    private static final int MOST = 256;

    private final ArrayDeque<SendAfter> waiting = new ArrayDeque<>();
    private long persisted;

    void add(SendAfter message) {
        if (waiting.size() == MOST) {
            waiting.removeFirst(); // Drop the oldest message, as a network might: the disk is hung, and newer messages supersede it.
        }
        waiting.addLast(message);
    }

    /** Records that all writes up to the given sequence number are durable. */
    void persisted(long sequence) {
        persisted = Math.max(persisted, sequence);
    }

    void release(Consumer<Message> send) {
        while (!waiting.isEmpty() && waiting.getFirst().sequence() <= persisted) {
            send.accept(waiting.removeFirst().message());
        }
    }

    int size() {
        return waiting.size();
    }
}
