package dev.huck.raft.core.machine;

/**
 * Thrown when a command fails in a way that may differ between nodes, such as an I/O error, so that the state machine's
 * state can't be trusted.
 */
public final class MachineFault extends Exception {
    private static final long serialVersionUID = 1;
    private final Throwable thrown;

    public MachineFault(Throwable thrown) {
        super(thrown);
        this.thrown = thrown;
    }

    public Throwable thrown() {
        return thrown;
    }
}
