package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Consistency;

/** A simulated client's command and its outcome, which is filled in during the run. */
public final class SimClientOperation {
    /** The operation's effect on the key's value, which is a number. */
    public enum OperationType {
        /** Reads the value. */
        GET,
        /** Sets the value to the operation's id. */
        SET,
        /** Increments the value. */
        INCR,
        /** Sets the value to a hash of the old value and the operation's id, like appending to a list. */
        APPEND,
        /** Is always rejected by the state machine with an application error. */
        DENY,
        /** Increments the value and then throws an unexpected exception in the state machine. */
        BREAK;

        /**
         * Computes the key's value after the operation.
         *
         * @param value the value before the operation
         * @param id the operation's id
         * @return the new value, which is also the reply to the client
         */
        public long apply(long value, long id) {
            return switch (this) {
                case GET, DENY -> value;
                case SET -> id;
                case INCR, BREAK -> value + 1;
                case APPEND -> (value + id) * 0x9E3779B97F4A7C15L;
            };
        }
    }

    /** The outcome, as far as the client knows it. */
    public enum OperationOutcome {
        /** The client has no reply yet. */
        PENDING,
        /** The operation took effect. */
        DONE,
        /** The operation was executed on all nodes, and its result is an error. */
        FAILED,
        /** The operation was not executed and never will be. */
        REFUSED,
        /** The operation may have been executed, or may still be executed later. */
        UNKNOWN
    }

    /** The operation's unique id, counted from 1. */
    public final long id;
    /** The number of the connection on which the operation was sent. */
    public final int connection;

    public final OperationType kind;
    public final int key;
    /** When the operation was sent, in simulated nanoseconds. */
    public final long invoked;
    /** The operation's read consistency; {@code HIGH} for a write. */
    public final Consistency consistency;
    /** The earliest log position that the reply may reflect, according to the operation's consistency. */
    public final long minPosition;

    public OperationOutcome outcome = OperationOutcome.PENDING;
    /** When the reply arrived, in simulated nanoseconds. */
    public long returned = Long.MAX_VALUE;
    /**
     * The log position at which a write took effect; for a read, the position of the last command that the reply
     * reflects.
     */
    public long position;
    /** The key's value after the operation. */
    public long value;

    /** Creates an operation that is about to be sent. */
    public SimClientOperation(
            long id,
            int connection,
            OperationType kind,
            int key,
            long invoked,
            Consistency consistency,
            long minPosition) {
        this.id = id;
        this.connection = connection;
        this.kind = kind;
        this.key = key;
        this.invoked = invoked;
        this.consistency = consistency;
        this.minPosition = minPosition;
    }

    public boolean isWrite() {
        return kind != OperationType.GET;
    }

    @Override
    public String toString() {
        return kind + (consistency == Consistency.LOW ? " at LOW" : "") + " #" + id + " of key " + key
                + " on connection " + connection
                + (outcome == OperationOutcome.DONE
                        ? " at " + (position >> 16) + "." + (position & 0xffff) + " = " + Long.toHexString(value)
                        : " " + outcome);
    }
}
