package dev.huck.json;

/** Makes the members drop a write that has failed by accident in a service which saves its state itself, so that Huck can't undo it. */
final class FailedWriteError extends Error {
    private static final long serialVersionUID = 1;

    private final RuntimeException failure;

    FailedWriteError(RuntimeException failure) {
        super(failure);
        this.failure = failure;
    }

    RuntimeException failure() {
        return failure;
    }
}
