package dev.huck.example.clone.migrate;

import java.io.EOFException;
import java.net.UnknownHostException;

/** An error of {@code import} or {@code follow}, which is fatal unless it is a {@link NewCopyException}. The message tells the operator what to do. */
class MigrationException extends RuntimeException {
    static final int FAILED = 1;
    static final int USAGE = 2;
    /** The exit code when the import would have to delete existing data of the cluster, or mix with that data. */
    static final int DATA_CONFLICT = 3;

    /** The exit code for an {@link Omission} that the operator has not accepted. */
    static final int INCOMPLETE = 4;

    private static final long serialVersionUID = 1;

    final int exitCode;

    MigrationException(String message) {
        this(FAILED, message);
    }

    MigrationException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Describes an exception for the operator, even if its message is empty or only a host name. */
    static String reason(Throwable cause) {
        if (cause instanceof EOFException) {
            return "the server has closed the connection";
        } else if (cause instanceof UnknownHostException) {
            return "there is no such host";
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
