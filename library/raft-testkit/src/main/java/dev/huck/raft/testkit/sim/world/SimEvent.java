package dev.huck.raft.testkit.sim.world;

import org.jspecify.annotations.Nullable;

/** An event at a moment of virtual time. Events of the same moment run in the order of their creation. */
public final class SimEvent {
    /** The kind of an event, for the trace and its hash. */
    public enum EventType {
        /** A simulated thread runs a task. */
        TASK(1),
        /** A node's timer fires. */
        TIMER(2),
        /** A frame arrives at a node. */
        FRAME(3),
        /** Commands arrive at a node. */
        COMMANDS(4),
        /** A client connects or disconnects. */
        CONNECTION(5),
        /** Replies arrive at a client. */
        REPLIES(6),
        /** A client takes its next step. */
        CLIENT(7),
        /** A fault begins or ends. */
        FAULT(8),
        /** A node starts. */
        START(9),
        /** The simulation runs one of its own checks or control actions. */
        CONTROL(10);

        /** The kind's code in the trace hash. */
        final int code;

        EventType(int code) {
            this.code = code;
        }
    }

    long at;
    long sequence;
    public final EventType kind;
    /** The node's number, for the trace; -1 for none. */
    final int host;
    /** Identifies the event's content, for the trace hash. */
    final long detail;
    /** The event is skipped if this process is dead by then. Null for events outside nodes. */
    public final @Nullable SimProcess process;

    final Runnable action;
    boolean cancelled;

    SimEvent(
            long at,
            long sequence,
            EventType kind,
            int host,
            long detail,
            @Nullable SimProcess process,
            Runnable action) {
        this.at = at;
        this.sequence = sequence;
        this.kind = kind;
        this.host = host;
        this.detail = detail;
        this.process = process;
        this.action = action;
    }

    /** Whether this event is a task of the thread with the given name. */
    public boolean isTaskOf(String thread) {
        return kind == EventType.TASK && detail == thread.hashCode();
    }

    boolean isBefore(SimEvent other) {
        return at != other.at ? at < other.at : sequence < other.sequence;
    }
}
