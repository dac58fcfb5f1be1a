package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.engine.ConnectionMemoryView;

/**
 * Checks that a node's memory use outside its consensus core stays within its limits. This covers pending commands and
 * replies (per connection and in total), forwarded commands, messages queued for the Raft thread or behind a disk
 * write, and client sessions (dissertation §6.3).
 */
public final class NodeMemoryCheck {
    private static final String BOUNDS = "memory stays within its bounds";
    // The limits below are copied from the documentation. If they were read from the Raft engine, a wrong limit in the
    // engine would go unnoticed.

    /** Maximum number of messages held back until their term is durable. */
    private static final int MAX_HELD_BACK_MESSAGES = 256;
    /** Maximum bytes of messages buffered while their sender's incarnation is written to disk. */
    private static final long MAX_EARLY_BYTES = 1 << 20;
    /** Maximum bytes of control messages queued for the Raft thread. */
    private static final long MAX_CONTROL_BYTES = 16 << 20;
    /** Maximum bytes that one connection may hold before the node stops reading from it, whatever the budget. */
    private static final long MAX_CONNECTION_BYTES = 16L << 20;
    /** This many bytes of each connection do not count against the budget. */
    private static final long UNCOUNTED_BYTES = 4 << 10;
    /** The bytes counted for an empty session and, in the next constant, the overhead of each cached reply. */
    private static final long SESSION_BYTES = 128;

    private static final long REPLY_OVERHEAD_BYTES = 32;

    private final InvariantViolationReporter report;
    private final long budget;
    private final ConsensusLimits limits;
    private final SessionLimits sessions;

    /**
     * @param budget the bytes allowed for commands and buffered replies
     */
    public NodeMemoryCheck(
            InvariantViolationReporter report, long budget, ConsensusLimits limits, SessionLimits sessions) {
        this.report = report;
        this.budget = budget;
        this.limits = limits;
        this.sessions = sessions;
    }

    /** Checks a node's memory counters against their limits. */
    public void observe(NodeMemoryView node) {
        long commands = node.commandBytes();
        if (commands < 0 || commands > budget + budget / 8) {
            violated("a node holds " + commands + " bytes of commands, of a budget of " + budget);
        }
        long forwarded = node.forwardedBytes();
        if (forwarded < 0 || (forwarded > 0 && forwarded >= limits.windowBytes())) {
            violated("a node forwards a command while " + forwarded + " bytes are under way, and may have "
                    + limits.windowBytes());
        }
        if (node.messagesHeldBack() > MAX_HELD_BACK_MESSAGES) {
            violated("a node holds " + node.messagesHeldBack() + " messages back, " + MAX_HELD_BACK_MESSAGES
                    + " at most");
        }
        if (node.earlyBytes() < 0 || node.earlyBytes() > MAX_EARLY_BYTES) {
            violated("a node holds " + node.earlyBytes()
                    + " bytes of messages from members whose incarnation is not on disk, " + MAX_EARLY_BYTES
                    + " at most");
        }
        NodeMemoryView.InboundBytes arrived = node.inboundBytes();
        checkInboundQueue("entries and snapshot chunks", arrived.repeated(), 2 * limits.windowMemory());
        checkInboundQueue("forwarded commands and their replies", arrived.forwarded(), budget);
        checkInboundQueue("other messages", arrived.control(), MAX_CONTROL_BYTES);
        int open = node.sessions();
        if (open > Math.max(1, sessions.maxSessions())) {
            violated("a node keeps " + open + " sessions, " + sessions.maxSessions() + " at most");
        }
        // The current session is never evicted.
        long one = SESSION_BYTES + 2 * (REPLY_OVERHEAD_BYTES + (long) sessions.replyBytes());
        if (node.sessionBytes() > (open == 1 ? Math.max(one, sessions.totalBytes()) : sessions.totalBytes())) {
            violated("a node keeps " + open + " sessions of " + node.sessionBytes() + " bytes, " + sessions.totalBytes()
                    + " at most");
        }
    }

    private void checkInboundQueue(String what, long bytes, long most) {
        if (bytes < 0 || bytes > most) {
            violated("a node has " + bytes + " bytes of " + what + " queued, " + most + " at most");
        }
    }

    /** Compares a node's counters with its actual memory use. */
    public void compare(NodeMemoryView node) {
        if (node.sessionBytes() != node.recomputedSessionBytes().getAsLong()) {
            violated("a node counts " + node.sessionBytes() + " bytes of sessions, and there are "
                    + node.recomputedSessionBytes().getAsLong());
        }
    }

    /** Checks the byte counter of each open connection of a node, and that the node's total includes those bytes. */
    public void observe(NodeMemoryView node, Iterable<? extends ConnectionMemoryView> connections) {
        long all = 0;
        for (ConnectionMemoryView connection : connections) {
            long held = connection.heldBytes();
            long there = connection.recomputeHeldBytes();
            if (held != there) {
                violated(connection + " is counted with " + held + " bytes, and holds " + there);
            }
            all += Math.max(0, there - UNCOUNTED_BYTES);
        }
        if (all > node.commandBytes()) {
            violated("the connections of a node hold " + all + " bytes, and it counts " + node.commandBytes());
        }
    }

    /**
     * Checks that a connection from which the node still reads holds less than twice its share of the budget in
     * commands and buffered replies.
     */
    public void checkReadableConnection(ConnectionMemoryView connection) {
        long share = Math.min(MAX_CONNECTION_BYTES, budget / 4);
        if (connection.heldBytes() >= 2 * share) {
            violated(connection + " holds " + connection.heldBytes() + " bytes, and is read from; its share is "
                    + share);
        }
    }

    /** Checks that a node counts no command bytes once all its clients are answered. */
    public void checkIdle(NodeMemoryView node) {
        if (node.commandBytes() != 0) {
            violated(
                    "all commands are answered, but a node still counts " + node.commandBytes() + " bytes of commands");
        }
    }

    /** Checks that no command is still blocked after all clients have left. */
    public void checkNoBlockedCommands(NodeMemoryView node) {
        if (node.blockedCommands() != 0) {
            violated("all clients have their answers or are gone, and " + node.blockedCommands()
                    + " commands are still blocked");
        }
    }

    private void violated(String message) {
        report.violated(BOUNDS, message);
    }
}
