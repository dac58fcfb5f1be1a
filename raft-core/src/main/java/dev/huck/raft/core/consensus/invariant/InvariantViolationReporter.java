package dev.huck.raft.core.consensus.invariant;

/** Receives reports of violated invariants. */
@FunctionalInterface
public interface InvariantViolationReporter {

    /** Reports a violated invariant. */
    void violated(String invariant, String message);
}
