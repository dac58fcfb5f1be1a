package dev.huck.simulator.search;

/**
 * A possible next event at a node in the model checker.
 *
 * @param kind the kind of event
 * @param node the node, from 0
 * @param argument the number of the message, proposal, read or changed node
 */
record ModelCheckStep(StepType kind, int node, int argument) {
    enum StepType {
        /** A message arrives. */
        DELIVER,
        /** A message arrives after its receiver has been idle for longer than an election timeout. */
        DELIVER_LATE,
        /** A message arrives and stays in flight, so that it is delivered again. */
        REPEAT,
        /** A message is lost. */
        LOSE,
        /** An election timeout passes: the node campaigns, or steps down if it is a leader without a quorum. */
        TIMEOUT,
        /** A leader's heartbeat is due. */
        BEAT,
        /** The oldest pending disk write becomes durable. */
        WRITTEN,
        /** The oldest pending chunk of a received snapshot is stored. */
        STORED,
        /** The node crashes and restarts from its durable data. */
        RESTART,
        PROPOSE,
        READ,
        REMOVE,
        ADD,
        TRANSFER;

        private static final StepType[] ALL = values();
    }

    @SuppressWarnings("EnumOrdinal") // the ordinal is never stored outside this run
    long code() {
        return ((long) kind.ordinal() << 40) | ((long) node << 32) | argument;
    }

    static ModelCheckStep of(long code) {
        return new ModelCheckStep(StepType.ALL[(int) (code >>> 40)], (int) (code >>> 32) & 0xFF, (int) code);
    }

    boolean isDelivery() {
        return kind == StepType.DELIVER || kind == StepType.DELIVER_LATE || kind == StepType.REPEAT;
    }
}
