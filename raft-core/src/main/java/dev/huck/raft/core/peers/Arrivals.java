package dev.huck.raft.core.peers;

import dev.huck.raft.core.check.NodeView;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.PeerMessage;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of peer messages that wait for the event loop. Each kind of message has its own limit, so that one
 * kind can't crowd out another; messages beyond the limit are dropped, as a network might drop them. A message of any
 * size is accepted if no other message of its kind is waiting. Thread-safe.
 */
public final class Arrivals {
    static final long CONTROL_BYTES = 16 << 20;
    /** The estimated memory that a message needs in addition to the bytes of its frame. */
    static final long OVERHEAD = 128;

    /** The byte limit and current usage of one kind of waiting message. */
    private static final class Waiting {
        final long most;
        long bytes;
        int messages;

        Waiting(long most) {
            this.most = most;
        }

        /**
         * Returns the bytes that must stay within the limit. A single waiting message counts as 0, because it is
         * accepted whatever its size.
         */
        long counted() {
            return messages == 1 ? 0 : bytes;
        }
    }

    /** The quota for log entries and snapshot chunks, which the sender retransmits if they are dropped. */
    private final Waiting repeated;
    /**
     * The quota for forwarded commands and their replies. Dropping such a message closes its forwarding link, and the
     * commands in flight on that link get an unknown outcome.
     */
    private final Waiting forwarded;
    /**
     * The quota for all other messages, which are small: votes, acknowledgements and heartbeats. Tens of thousands fit.
     */
    private final Waiting control = new Waiting(CONTROL_BYTES);

    /** A message that waits for the event loop, with the quota and the bytes that it is charged. */
    public record Arrived(Waiting among, long bytes, Object item) {}

    /**
     * @param window the bytes that a peer sends before it waits for an acknowledgement; twice that amount fits, as a
     *     second sender's messages may arrive at the same time
     * @param budget bytes of commands that this node may hold
     */
    public Arrivals(long window, long budget) {
        this.repeated = new Waiting(2 * window);
        this.forwarded = new Waiting(budget);
    }

    /**
     * Accepts a message if its quota has capacity.
     *
     * @param message the message from a peer
     * @param frame the size of the message's frame in bytes
     * @param item the object that the event loop will process
     * @return the handle to pass to {@link #take}; null if the message is dropped
     */
    public synchronized @Nullable Arrived admit(PeerMessage message, int frame, Object item) {
        Waiting among = among(message);
        long bytes = frame + OVERHEAD;
        if (among.messages > 0 && among.bytes + bytes > among.most) {
            return null;
        }
        among.messages++;
        among.bytes += bytes;
        return new Arrived(among, bytes, item);
    }

    private Waiting among(PeerMessage message) {
        if (message instanceof Message.InstallSnapshot
                || message instanceof Message.Fetched
                || (message instanceof Message.Append append
                        && !append.entries().isEmpty())) {
            return repeated;
        }
        boolean carries = message instanceof Forwarding.Commands || message instanceof Forwarding.Answers;
        return carries ? forwarded : control;
    }

    /** Releases a message's bytes from its quota and returns the item to process. */
    public synchronized Object take(Arrived arrived) {
        arrived.among.messages--;
        arrived.among.bytes -= arrived.bytes;
        return arrived.item;
    }

    /** Returns the bytes of all waiting messages. */
    public synchronized long bytes() {
        return repeated.bytes + forwarded.bytes + control.bytes;
    }

    /**
     * Returns the sum of the byte limits. Only a message that is the single waiting one of its kind can exceed its
     * limit.
     */
    public long limit() {
        return repeated.most + forwarded.most + control.most;
    }

    /** Returns the bytes of each kind of message, for invariant checks. */
    public synchronized NodeView.Arrived view() {
        return new NodeView.Arrived(repeated.counted(), forwarded.counted(), control.counted());
    }
}
