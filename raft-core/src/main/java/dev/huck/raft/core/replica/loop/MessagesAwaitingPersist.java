package dev.huck.raft.core.replica.loop;

import dev.huck.raft.core.consensus.RaftEffect.SendAfterPersist;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Outgoing messages that may be sent only once their term is on disk. Used only on the event-loop thread. */
final class MessagesAwaitingPersist {
    private static final int MAX_MESSAGES = 256;

    private final ArrayDeque<SendAfterPersist> waiting = new ArrayDeque<>();
    private long persisted;

    void add(SendAfterPersist message) {
        if (waiting.size() == MAX_MESSAGES) {
            // Drop the oldest message, as a network might: the disk is hung, and newer messages supersede it.
            waiting.removeFirst();
        }
        waiting.addLast(message);
    }

    /** Records that all writes up to the given sequence number are durable. */
    void persisted(long sequence) {
        persisted = Math.max(persisted, sequence);
    }

    void release(Consumer<RaftMessage> send) {
        while (!waiting.isEmpty() && waiting.getFirst().sequence() <= persisted) {
            send.accept(waiting.removeFirst().message());
        }
    }

    int size() {
        return waiting.size();
    }
}
