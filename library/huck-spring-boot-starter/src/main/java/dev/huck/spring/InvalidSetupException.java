package dev.huck.spring;

/** The application's properties or beans can't give a node or a client. The message says what to change. */
final class InvalidSetupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidSetupException(String message) {
        super(message);
    }
}
