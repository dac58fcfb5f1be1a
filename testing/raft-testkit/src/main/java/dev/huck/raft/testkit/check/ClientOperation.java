package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Consistency;

/** A client's command and its outcome. Filled in during the run. */
public final class ClientOperation {
    /** The effect on the key's value, which is a number. */
    public enum Kind {
        /** Reads it. */
        GET,
        /** Sets it to the operation's id. */
        SET,
        /** Adds one. */
        INCR,
        /** Sets it to a hash of the old value and the operation's id, like appending to a list. */
        APPEND,
        /** Always refused by the machine with an error of its own. */
        DENY,
        /** Always adds one and then fails with an exception that no machine should throw. */
        BREAK;

        /**
         * The value afterwards.
         *
         * @param value before
         * @param id the operation's
         * @return the value, returned to the client too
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
    public enum Outcome {
        /** No answer yet. */
        PENDING,
        /** It took effect. */
        DONE,
        /** It was executed on all nodes, and its result is an error. */
        FAILED,
        /** It was not executed and never will be. */
        REFUSED,
        /** It may have been executed, or may still be. */
        UNKNOWN
    }

    /** Unique, from 1. */
    public final long id;
    /** The connection on which it was sent. */
    public final int connection;

    public final Kind kind;
    public final int key;
    /** When it was sent, virtual nanoseconds. */
    public final long invoked;
    /** Its read consistency; {@code HIGH} for a write. */
    public final Consistency consistency;
    /** The earliest position that it may show, according to its consistency. */
    public final long floor;

    public Outcome outcome = Outcome.PENDING;
    /** When the answer came. */
    public long returned = Long.MAX_VALUE;
    /** Where in the log it took effect; for a read, the last command that its state includes. */
    public long position;
    /** The value afterwards. */
    public long value;

    /**
     * Creates an operation that is about to be sent.
     *
     * @param id unique, from 1
     * @param connection on which it is sent
     * @param kind the effect
     * @param key the key
     * @param invoked when it is sent
     * @param consistency how it reads; {@code HIGH} for a write
     * @param floor the earliest position that it may show
     */
    public ClientOperation(
            long id, int connection, Kind kind, int key, long invoked, Consistency consistency, long floor) {
        this.id = id;
        this.connection = connection;
        this.kind = kind;
        this.key = key;
        this.invoked = invoked;
        this.consistency = consistency;
        this.floor = floor;
    }

    /** @return whether it changes something */
    public boolean isWrite() {
        return kind != Kind.GET;
    }

    @Override
    public String toString() {
        return kind + (consistency == Consistency.LOW ? " at LOW" : "") + " #" + id + " of key " + key
                + " on connection " + connection
                + (outcome == Outcome.DONE
                        ? " at " + (position >> 16) + "." + (position & 0xffff) + " = " + Long.toHexString(value)
                        : " " + outcome);
    }
}
