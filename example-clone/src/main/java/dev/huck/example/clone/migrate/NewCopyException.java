package dev.huck.example.clone.migrate;

/** A failure after which {@code follow} can go on with a new copy. */
final class NewCopyException extends MigrationException {
    private static final long serialVersionUID = 1;

    /** The number of the source's stream that can't be continued; -1 if each of them may be. */
    final int stream;

    NewCopyException(int stream, String message) {
        super(message);
        this.stream = stream;
    }
}
