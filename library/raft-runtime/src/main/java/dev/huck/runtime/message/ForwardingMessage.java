package dev.huck.runtime.message;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import java.util.List;

/**
 * The messages with which a follower forwards clients' commands to the leader and gets the replies. They are handled
 * outside the consensus core, which sees only the resulting proposals.
 *
 * <p>Frames may be lost, repeated or reordered, but a command must be executed at most once. So the follower first
 * opens a link, whose id the leader chooses. A link belongs to one run of the follower and to one term in one run of
 * the leader, and its commands have consecutive sequence numbers. A command that arrives out of sequence closes the
 * link for good.
 */
public sealed interface ForwardingMessage extends PeerMessage {

    /** @return the sender's store id */
    long from();

    /** @return the receiver's store id */
    long to();

    /** A visitor with one method for each record type. */
    interface Handler {
        void on(OpenLink request);

        void on(LinkOpened reply);

        void on(CommandBatch commands);

        void on(ReplyBatch answers);

        void on(LinkClosed notice);

        void on(ClientDisconnected notice);

        void on(OutstandingCommands notice);
    }

    /** Calls the handler's method for this record type. */
    void handle(Handler handler);

    @Override
    default void handle(PeerMessage.Handler handler) {
        handler.on(this);
    }

    /**
     * A follower's request to open a forwarding link to the leader.
     *
     * @param term the term in which the receiver leads
     * @param nonce a random number drawn for this link
     */
    record OpenLink(long from, long to, long term, long nonce) implements ForwardingMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The leader's confirmation that the forwarding link is open; the follower's previous link is closed.
     *
     * @param nonce the same value in request and reply
     * @param link the link's id, drawn by the leader
     */
    record LinkOpened(long from, long to, long nonce, long link) implements ForwardingMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * One client command that a follower forwards to the leader.
     *
     * @param connection the client's connection at the follower, unique in the follower's run
     * @param consistency the consistency of a read, as its position in {@link #LEVELS}; else {@link #WRITE} or {@link #APPEND}
     * @param detail for a read, the index that the state machine must have applied first; for a write, the number by
     *     which the follower recognizes the write in the log ({@code CommandOrigin}), or 0
     * @param rank the rank of a blocking write ({@code ClientRequest.rank}); else 0
     */
    record ForwardedCommand(long connection, int consistency, long detail, long rank, Command command) {
        /** A write that the leader runs for a proxy client, and answers. */
        public static final int WRITE = -1;

        /** A write with an origin that the leader only appends to the log. The leader replies only with an error. */
        public static final int APPEND = -3;

        /** The consistency levels by their code on the wire, which is the list index; so the order must not change. */
        public static final List<Consistency> LEVELS = List.of(Consistency.LOW, Consistency.MEDIUM, Consistency.HIGH);
    }

    /**
     * A batch of forwarded commands, in the order in which they have to take effect.
     *
     * @param sequence the sequence number of the first command in the link, from 0
     * @param items at least one
     */
    record CommandBatch(long from, long to, long link, long sequence, List<ForwardedCommand> items)
            implements ForwardingMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The leader's reply to one forwarded command.
     *
     * @param index the log index that the client has seen with this reply; for a blocked command, its position in the
     *     log ({@code CommandPosition.packed})
     * @param reply the encoded reply; empty if the command is blocked and will be answered later
     */
    record ForwardedReply(long sequence, long index, byte[] reply) {}

    /**
     * A batch of replies to forwarded commands; the replies for one connection are in order.
     *
     * @param answers at least one
     */
    record ReplyBatch(long from, long to, long link, List<ForwardedReply> answers) implements ForwardingMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The leader's notice that it accepts no more commands on a forwarding link.
     *
     * @param taken commands from this sequence number on were never executed and never will be; {@link Long#MAX_VALUE}
     *     if the leader does not know the link and so can't tell
     */
    record LinkClosed(long from, long to, long link, long taken) implements ForwardingMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The forwarded commands for which a follower still expects a reply, sent periodically while one of them is
     * blocked. The leader then resends lost replies, and learns of disconnected clients if a {@link ClientDisconnected} was lost.
     * Only sent to nodes that support blocking commands.
     *
     * @param next the sequence number of the next command; the message says nothing about commands from there on
     * @param waiting sequence numbers of the unanswered commands that the follower knows to be blocked
     * @param others sequence numbers of all other unanswered commands
     */
    record OutstandingCommands(long from, long to, long link, long next, List<Long> waiting, List<Long> others)
            implements ForwardingMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A follower's notice that a client has disconnected while one of its commands is blocked. Only sent to nodes that
     * support blocking commands.
     *
     * @param connection the client's connection at the follower
     */
    record ClientDisconnected(long from, long to, long link, long connection) implements ForwardingMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
