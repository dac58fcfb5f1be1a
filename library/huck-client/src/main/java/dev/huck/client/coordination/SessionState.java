package dev.huck.client.coordination;

/** The state of a {@link CoordinationSession}. Its locks protect work only while the state is {@link #ACTIVE}. */
public enum SessionState {
    /** The last answered renewal is so recent that the cluster cannot have expired the session. */
    ACTIVE,
    /**
     * No renewal was answered in time, so the cluster may soon give the session's locks to others: stop the protected
     * work. The session becomes {@link #ACTIVE} again, with all its locks and keys, if the cluster has kept it, and
     * {@link #LOST} otherwise. It stays suspended for as long as the cluster is unreachable.
     */
    SUSPENDED,
    /** The session has ended without being closed, and its locks and keys are gone. This state is final. */
    LOST,
    /** The program has closed the session. This state is final. */
    CLOSED
}
