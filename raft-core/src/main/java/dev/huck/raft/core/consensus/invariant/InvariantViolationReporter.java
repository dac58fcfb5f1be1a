package dev.huck.raft.core.consensus.invariant;

/** Receives reports of violated invariants. */
@FunctionalInterface
public interface InvariantViolationReporter {

    /**
     * Reports a violated invariant.
     *
     * @param invariant the invariant's name
     * @param message a description of the violation
     */
    void violated(String invariant, String message);
}
