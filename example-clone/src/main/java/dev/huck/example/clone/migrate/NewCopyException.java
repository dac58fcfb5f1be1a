package dev.huck.example.clone.migrate;

/** A failure after which {@code follow} can go on with a new copy. */
final class NewCopyException extends MigrationException {
    private static final long serialVersionUID = 1;

    /** Stands for all streams of the source. */
    static final int ALL_STREAMS = -2;

    /** The number of the source's stream that can't be continued, or {@link #ALL_STREAMS}; -1 if each of them may be. */
    final int stream;

    NewCopyException(int stream, String message) {
        super(message);
        this.stream = stream;
    }
}
