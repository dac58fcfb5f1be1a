package dev.huck.raft.testkit.search;

/**
 * A possible next event at a node.
 *
 * @param kind the kind of event
 * @param node the node, from 0
 * @param argument the message's number, or which proposal, read or change it is
 */
record Step(Kind kind, int node, int argument) {
    enum Kind {
        /** A message arrives. */
        DELIVER,
        /** A message arrives after nothing has happened at its receiver for longer than an election timeout. */
        DELIVER_LATE,
        /** A message arrives and stays in flight, as it will be delivered again. */
        REPEAT,
        /** A message is lost. */
        LOSE,
        /** An election timeout passes: the node campaigns, or steps down if it leads and has lost its quorum. */
        TIMEOUT,
        /** A leader's heartbeat is due. */
        BEAT,
        /** The oldest write is durable. */
        WRITTEN,
        /** The oldest piece of a received snapshot is stored. */
        STORED,
        /** The node crashes and restarts from its durable data. */
        RESTART,
        PROPOSE,
        READ,
        REMOVE,
        ADD,
        TRANSFER;

        private static final Kind[] ALL = values();
    }

    @SuppressWarnings("EnumOrdinal") // never used outside of this run
    long code() {
        return ((long) kind.ordinal() << 40) | ((long) node << 32) | argument;
    }

    static Step of(long code) {
        return new Step(Kind.ALL[(int) (code >>> 40)], (int) (code >>> 32) & 0xFF, (int) code);
    }

    boolean isDelivery() {
        return kind == Kind.DELIVER || kind == Kind.DELIVER_LATE || kind == Kind.REPEAT;
    }
}
