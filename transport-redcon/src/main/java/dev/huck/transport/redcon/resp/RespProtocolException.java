package dev.huck.transport.redcon.resp;

/**
 * Thrown when a client has violated RESP. The client gets Redis's error and is disconnected. The exception has no stack
 * trace.
 */
public final class RespProtocolException extends Exception {
    private static final long serialVersionUID = 1;

    RespProtocolException(String what) {
        super("ERR Protocol error: " + what, null, false, false);
    }

    /** The error reply. */
    public String reply() {
        return String.valueOf(getMessage());
    }
}
