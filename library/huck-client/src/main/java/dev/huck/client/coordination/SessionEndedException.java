package dev.huck.client.coordination;

/** Thrown if a session is lost or closed before an operation succeeds. The caller may open another session. */
public final class SessionEndedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SessionEndedException(SessionState state) {
        super("the session is " + state + " and holds nothing: open another session");
    }
}
