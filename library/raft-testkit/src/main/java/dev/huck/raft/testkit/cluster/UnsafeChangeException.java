package dev.huck.raft.testkit.cluster;

/** Says how a new program differs from the old one, and what to do about it. */
final class UnsafeChangeException extends Exception {
    private static final long serialVersionUID = 1;

    UnsafeChangeException(String message) {
        super(message);
    }

    UnsafeChangeException(String message, Exception cause) {
        super(message, cause);
    }
}
