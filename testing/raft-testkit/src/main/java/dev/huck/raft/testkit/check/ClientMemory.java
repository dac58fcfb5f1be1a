package dev.huck.raft.testkit.check;

import dev.huck.raft.core.check.NodeView;
import dev.huck.raft.core.check.Report;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.SessionBounds;
import dev.huck.raft.core.contract.ConnectionView;

/**
 * A node's memory outside its core stays within its limits: waiting commands and replies, of all connections and of
 * each; commands being forwarded; messages that wait for the loop or for a write; sessions (dissertation §6.3).
 */
public final class ClientMemory {
    private static final String BOUNDS = "memory stays within its bounds";
    // The limits as documented, not as configured in the engine, where a mistake would confirm itself.

    /** Messages that wait for their term to be durable. */
    private static final int HELD_BACK = 256;
    /** Bytes of messages whose sender's incarnation is being recorded. */
    private static final long EARLY = 1 << 20;
    /** Bytes of small messages that wait for the loop. */
    private static final long CONTROL = 16 << 20;
    /** The most that one connection may hold before it is no longer read, whatever the budget. */
    private static final long LARGEST_SHARE = 16L << 20;
    /** This much of each connection is not counted. */
    private static final long FREE = 4 << 10;
    /** The cost of an empty session, and the overhead of each kept reply. */
    private static final long SESSION = 128;

    private static final long REPLY = 32;

    private final Report report;
    private final long budget;
    private final Limits limits;
    private final SessionBounds sessions;

    /**
     * Creates the check.
     *
     * @param report receives violations
     * @param budget bytes for commands and recorded replies
     * @param limits the nodes' limits
     * @param sessions the limits of client sessions
     */
    public ClientMemory(Report report, long budget, Limits limits, SessionBounds sessions) {
        this.report = report;
        this.budget = budget;
        this.limits = limits;
        this.sessions = sessions;
    }

    /**
     * Checks a node.
     *
     * @param node its memory use
     */
    public void observe(NodeView node) {
        long commands = node.commandBytes();
        if (commands < 0 || commands > budget + budget / 8) {
            violated("a node holds " + commands + " bytes of commands, of a budget of " + budget);
        }
        long forwarded = node.forwardedBytes();
        if (forwarded < 0 || (forwarded > 0 && forwarded >= limits.windowBytes())) {
            violated("a node forwards a command while " + forwarded + " bytes are under way, and may have "
                    + limits.windowBytes());
        }
        if (node.messagesHeldBack() > HELD_BACK) {
            violated("a node holds " + node.messagesHeldBack() + " messages back, " + HELD_BACK + " at most");
        }
        if (node.earlyBytes() < 0 || node.earlyBytes() > EARLY) {
            violated("a node holds " + node.earlyBytes() + " bytes of members whose incarnation is not on disk, "
                    + EARLY + " at most");
        }
        NodeView.Arrived arrived = node.arrived();
        arrived("entries and pieces of snapshots", arrived.repeated(), 2 * limits.windowMemory());
        arrived("forwarded commands and their replies", arrived.forwarded(), budget);
        arrived("other messages", arrived.control(), CONTROL);
        int open = node.sessions();
        if (open > Math.max(1, sessions.most())) {
            violated("a node keeps " + open + " sessions, " + sessions.most() + " at most");
        }
        // The current session is never evicted.
        long one = SESSION + 2 * (REPLY + (long) sessions.replyBytes());
        if (node.sessionBytes() > (open == 1 ? Math.max(one, sessions.totalBytes()) : sessions.totalBytes())) {
            violated("a node keeps " + open + " sessions of " + node.sessionBytes() + " bytes, " + sessions.totalBytes()
                    + " at most");
        }
    }

    private void arrived(String what, long bytes, long most) {
        if (bytes < 0 || bytes > most) {
            violated("a node has " + bytes + " bytes of " + what + " to take, " + most + " at most");
        }
    }

    /**
     * Compares a node's counters with its actual memory use.
     *
     * @param node the node
     */
    public void compare(NodeView node) {
        if (node.sessionBytes() != node.sessionBytesAnew()) {
            violated("a node counts " + node.sessionBytes() + " bytes of sessions, and there are "
                    + node.sessionBytesAnew());
        }
    }

    /**
     * Checks all open connections of a node: their own counters, and that the node's counter includes them.
     *
     * @param node the node
     * @param connections its clients' connections
     */
    public void observe(NodeView node, Iterable<? extends ConnectionView> connections) {
        long all = 0;
        for (ConnectionView connection : connections) {
            long held = connection.heldBytes();
            long there = connection.heldBytesAnew();
            if (held != there) {
                violated(connection + " is counted with " + held + " bytes, and holds " + there);
            }
            all += Math.max(0, there - FREE);
        }
        if (all > node.commandBytes()) {
            violated("the connections of a node hold " + all + " bytes, and it counts " + node.commandBytes());
        }
    }

    /**
     * Checks a connection that the node still reads: its commands, and the replies recorded since, use less than its
     * share.
     *
     * @param connection the connection
     */
    public void isRead(ConnectionView connection) {
        long share = Math.min(LARGEST_SHARE, budget / 4);
        if (connection.heldBytes() >= 2 * share) {
            violated(connection + " holds " + connection.heldBytes() + " bytes, and is read from; its share is "
                    + share);
        }
    }

    /**
     * Checks a node for which no client is waiting any more.
     *
     * @param node its memory use
     */
    public void isIdle(NodeView node) {
        if (node.commandBytes() != 0) {
            violated("all is answered, and a node still counts " + node.commandBytes() + " bytes of commands");
        }
    }

    /**
     * All clients have left, so no command waits any more.
     *
     * @param node its memory use
     */
    public void nobodyWaits(NodeView node) {
        if (node.waiting() != 0) {
            violated("all clients have their answers or are gone, and " + node.waiting() + " commands still wait");
        }
    }

    private void violated(String message) {
        report.violated(BOUNDS, message);
    }
}
