package dev.huck.server;

/** Invalid command-line arguments or environment variables. The message says what is allowed. */
final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UsageException(String message) {
        super(message);
    }
}
