package dev.huck.raft.testkit.check;

import dev.huck.raft.core.check.NodeView;
import dev.huck.raft.core.check.Report;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.SessionBounds;
import dev.huck.raft.core.contract.ConnectionView;

/**
 * Checks that a node's memory use outside its consensus core stays within its limits. This covers pending commands and
 * replies (per connection and in total), forwarded commands, messages queued for the Raft thread or behind a disk
 * write, and client sessions (dissertation §6.3).
 */
public final class ClientMemory {
    private static final String BOUNDS = "memory stays within its bounds";
    // These limits are copied from the documentation. If they were read from the engine, a wrong limit there would go
    // unnoticed.

    /** Maximum number of messages held back until their term is durable. */
    private static final int HELD_BACK = 256;
    /** Maximum bytes of messages buffered while their sender's incarnation is written to disk. */
    private static final long EARLY = 1 << 20;
    /** Maximum bytes of control messages queued for the Raft thread. */
    private static final long CONTROL = 16 << 20;
    /** Maximum bytes that one connection may hold before the node stops reading from it, whatever the budget. */
    private static final long LARGEST_SHARE = 16L << 20;
    /** This many bytes of each connection do not count against the budget. */
    private static final long FREE = 4 << 10;
    /** The bytes counted for an empty session and, in the next constant, the overhead of each cached reply. */
    private static final long SESSION = 128;

    private static final long REPLY = 32;

    private final Report report;
    private final long budget;
    private final Limits limits;
    private final SessionBounds sessions;

    /**
     * @param budget the bytes allowed for commands and buffered replies
     */
    public ClientMemory(Report report, long budget, Limits limits, SessionBounds sessions) {
        this.report = report;
        this.budget = budget;
        this.limits = limits;
        this.sessions = sessions;
    }

    /** Checks a node's memory counters against their limits. */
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
            violated("a node holds " + node.earlyBytes() + " bytes of messages from members whose incarnation is not on disk, "
                    + EARLY + " at most");
        }
        NodeView.Arrived arrived = node.arrived();
        arrived("entries and snapshot chunks", arrived.repeated(), 2 * limits.windowMemory());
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
            violated("a node has " + bytes + " bytes of " + what + " queued, " + most + " at most");
        }
    }

    /** Compares a node's counters with its actual memory use. */
    public void compare(NodeView node) {
        if (node.sessionBytes() != node.sessionBytesAnew()) {
            violated("a node counts " + node.sessionBytes() + " bytes of sessions, and there are "
                    + node.sessionBytesAnew());
        }
    }

    /** Checks the byte counter of each open connection of a node, and that the node's total includes those bytes. */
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
     * Checks that a connection from which the node still reads holds less than twice its share of the budget in
     * commands and buffered replies.
     */
    public void isRead(ConnectionView connection) {
        long share = Math.min(LARGEST_SHARE, budget / 4);
        if (connection.heldBytes() >= 2 * share) {
            violated(connection + " holds " + connection.heldBytes() + " bytes, and is read from; its share is "
                    + share);
        }
    }

    /** Checks that a node counts no command bytes once all its clients are answered. */
    public void isIdle(NodeView node) {
        if (node.commandBytes() != 0) {
            violated("all commands are answered, but a node still counts " + node.commandBytes() + " bytes of commands");
        }
    }

    /** Checks that no command is still blocked after all clients have left. */
    public void nobodyWaits(NodeView node) {
        if (node.waiting() != 0) {
            violated("all clients have their answers or are gone, and " + node.waiting() + " commands are still blocked");
        }
    }

    private void violated(String message) {
        report.violated(BOUNDS, message);
    }
}
