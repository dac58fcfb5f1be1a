package dev.huck.raft.core.replica.peer;

import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.TransportMessage;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of peer messages that wait for the event loop. Each kind of message has its own limit, so that one
 * kind can't crowd out another; messages beyond the limit are dropped, as a network might drop them. A message of any
 * size is accepted if no other message of its kind is waiting. Thread-safe.
 */
public final class InboundMessageLimiter {
    static final long MAX_CONTROL_BYTES = 16 << 20;
    /** The estimated memory that a message needs in addition to the bytes of its frame. */
    static final long MESSAGE_OVERHEAD_BYTES = 128;

    /** The byte limit and current usage of one kind of waiting message. */
    private static final class MessageQuota {
        final long maxBytes;
        long bytes;
        int messages;

        MessageQuota(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        /**
         * Returns the bytes that must stay within the limit. A single waiting message counts as 0, because it is
         * accepted whatever its size.
         */
        long boundedBytes() {
            return messages == 1 ? 0 : bytes;
        }
    }

    /** The quota for log entries and snapshot chunks, which are resent if dropped, and for lists of clients. */
    private final MessageQuota replication;
    /**
     * The quota for forwarded commands and their replies. Dropping such a message closes its forwarding link, and the
     * commands in flight on that link get an unknown outcome.
     */
    private final MessageQuota forwarded;
    /**
     * The quota for all other messages, which are small: votes, acknowledgements and heartbeats. Tens of thousands fit.
     */
    private final MessageQuota control = new MessageQuota(MAX_CONTROL_BYTES);

    /** A message that waits for the event loop, with the quota and the bytes that it is charged. */
    public record AdmittedMessage(MessageQuota quotaFor, long bytes, Object item) {}

    /**
     * @param window the bytes that a peer sends before it waits for an acknowledgement; twice that amount fits, as a
     *     second sender's messages may arrive at the same time
     * @param budget bytes of commands that this node may hold
     */
    public InboundMessageLimiter(long window, long budget) {
        this.replication = new MessageQuota(2 * window);
        this.forwarded = new MessageQuota(budget);
    }

    /**
     * Accepts a message if its quota has capacity.
     *
     * @param frame the size of the message's frame in bytes
     * @param item the object that the event loop will process
     * @return the handle to pass to {@link #take}; null if the message is dropped
     */
    public synchronized @Nullable AdmittedMessage admit(PeerMessage message, int frame, Object item) {
        MessageQuota among = quotaFor(message);
        long bytes = frame + MESSAGE_OVERHEAD_BYTES;
        if (among.messages > 0 && among.bytes + bytes > among.maxBytes) {
            return null;
        }
        among.messages++;
        among.bytes += bytes;
        return new AdmittedMessage(among, bytes, item);
    }

    private MessageQuota quotaFor(PeerMessage message) {
        if (message instanceof RaftMessage.InstallSnapshot
                || message instanceof RaftMessage.FetchEntriesReply
                || message instanceof TransportMessage.TransportReply
                || (message instanceof RaftMessage.Append append
                        && !append.entries().isEmpty())) {
            return replication;
        }
        boolean carries =
                message instanceof ForwardingMessage.CommandBatch || message instanceof ForwardingMessage.ReplyBatch;
        return carries ? forwarded : control;
    }

    /** Releases a message's bytes from its quota and returns the item to process. */
    public synchronized Object take(AdmittedMessage arrived) {
        arrived.quotaFor.messages--;
        arrived.quotaFor.bytes -= arrived.bytes;
        return arrived.item;
    }

    /** Returns the bytes of all waiting messages. */
    public synchronized long bytes() {
        return replication.bytes + forwarded.bytes + control.bytes;
    }

    /**
     * Returns the sum of the byte limits. Only a message that is the single waiting one of its kind can exceed its
     * limit.
     */
    public long limit() {
        return replication.maxBytes + forwarded.maxBytes + control.maxBytes;
    }

    /** Returns the bytes of each kind of message, for invariant checks. */
    public synchronized NodeMemoryView.InboundBytes view() {
        return new NodeMemoryView.InboundBytes(
                replication.boundedBytes(), forwarded.boundedBytes(), control.boundedBytes());
    }
}
