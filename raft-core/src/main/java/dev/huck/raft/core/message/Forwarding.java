package dev.huck.raft.core.message;

import dev.huck.raft.api.Command;
import java.util.List;

/**
 * Clients' commands that a follower forwards to the leader, and the replies. Handled by the shell; the core sees only
 * what is proposed.
 *
 * <p>Frames may be lost, repeated or reordered, but a command must be executed at most once. So a link is opened first,
 * with a number from the leader. It belongs to one run of the follower, and to one term in one run of the leader, and
 * its commands have consecutive places in it. Anything that does not arrive exactly in its place closes the link for
 * good.
 */
public sealed interface Forwarding extends PeerMessage {

    /** @return the sender's store id */
    long from();

    /** @return the receiver's store id */
    long to();

    /**
     * A follower asks to open a link.
     *
     * @param from sender
     * @param to receiver
     * @param term the term in which the receiver leads
     * @param nonce drawn for this link
     */
    record Open(long from, long to, long term, long nonce) implements Forwarding {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The link is open; the follower's earlier one is closed.
     *
     * @param from sender
     * @param to receiver
     * @param nonce echoed
     * @param link drawn by the leader
     */
    record Opened(long from, long to, long nonce, long link) implements Forwarding {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A command of a client.
     *
     * @param connection the client's connection at the follower, unique in the follower's run
     * @param consistency the consistency of a read, as its place in {@code LOW, MEDIUM, HIGH}; -1 for a write
     * @param detail of a read, the entry that the state must have applied before; of a write, the number by which the follower
     *     recognizes it in the log ({@code Origin}), or 0
     * @param rank of a write that may wait for others ({@code Request.rank}), from protocol 3 on; else 0
     * @param command the command
     */
    record Item(long connection, int consistency, long detail, long rank, Command command) {}

    /**
     * Commands, in the order in which they have to take effect.
     *
     * @param from sender
     * @param to receiver
     * @param link the link
     * @param place of the first command in the link, from 0
     * @param items at least one
     */
    record Commands(long from, long to, long link, long place, List<Item> items) implements Forwarding {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A command's reply.
     *
     * @param place the command's
     * @param index the log index that the client has seen with this reply; of a command that waits, its place in the log
     *     ({@code CommandId.packed})
     * @param reply the reply, encoded; empty if the command waits for others and will be answered later
     */
    record Answer(long place, long index, byte[] reply) {}

    /**
     * Replies; those of one connection are in order.
     *
     * @param from sender
     * @param to receiver
     * @param link the link
     * @param answers at least one
     */
    record Answers(long from, long to, long link, List<Answer> answers) implements Forwarding {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The leader accepts nothing more from a link.
     *
     * @param from sender
     * @param to receiver
     * @param link the link
     * @param taken commands from this place on were never executed and never will be; {@link Long#MAX_VALUE} if the
     *     leader does not know the link and so can't tell
     */
    record Closed(long from, long to, long link, long taken) implements Forwarding {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * What a follower still expects, sent now and then while something of it waits. So a lost answer is sent again, and the leader
     * learns of clients that have left if a {@link Left} was lost. Only sent to nodes that let commands wait.
     *
     * @param from sender
     * @param to receiver
     * @param link the link
     * @param next the place of the next command; nothing is said of commands from there on
     * @param waiting places of commands without an answer of which the follower knows that they wait for others
     * @param others places of all other commands without an answer
     */
    record Expected(long from, long to, long link, long next, List<Long> waiting, List<Long> others)
            implements Forwarding {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A client of the follower has left, though one of its commands waits. Only sent to nodes that let commands wait.
     *
     * @param from sender
     * @param to receiver
     * @param link the link
     * @param connection the client's connection at the follower
     */
    record Left(long from, long to, long link, long connection) implements Forwarding {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
