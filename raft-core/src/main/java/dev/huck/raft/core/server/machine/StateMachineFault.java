package dev.huck.raft.core.server.machine;

/**
 * Thrown when a command fails in a way that may differ between nodes, such as an I/O error, so that the state machine's
 * state can't be trusted.
 */
public final class StateMachineFault extends Exception {
    private static final long serialVersionUID = 1;
    private final Throwable thrown;

    public StateMachineFault(Throwable thrown) {
        super(thrown);
        this.thrown = thrown;
    }

    public Throwable thrown() {
        return thrown;
    }
}
