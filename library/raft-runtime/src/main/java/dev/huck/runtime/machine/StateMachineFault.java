package dev.huck.runtime.machine;

/**
 * Thrown when a command fails in a way that may differ between nodes, such as an I/O error, so that the state machine's
 * state can't be trusted.
 */
public final class StateMachineFault extends Exception {
    private static final long serialVersionUID = 1;
    private final Throwable thrown;
    private final boolean isUndone;

    public StateMachineFault(Throwable thrown) {
        this(thrown, false);
    }

    StateMachineFault(Throwable thrown, boolean isUndone) {
        super(thrown);
        this.thrown = thrown;
        this.isUndone = isUndone;
    }

    /** Whether the state is as it was before the write that has failed. */
    public boolean isUndone() {
        return isUndone;
    }

    /** Returns the fault that ends a trial of a step, whose effects must be discarded although it has not failed. */
    static StateMachineFault completedTrial() {
        return new StateMachineFault(new CompletedTrial());
    }

    public boolean isCompletedTrial() {
        return thrown instanceof CompletedTrial;
    }

    private static final class CompletedTrial extends Exception {
        private static final long serialVersionUID = 1;
    }

    public Throwable thrown() {
        return thrown;
    }
}
