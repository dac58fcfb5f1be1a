package dev.huck.raft.api.internal;

import java.util.Set;

/**
 * The error replies that Huck's nodes and clients act on. A state machine's error that looks like one of them travels
 * with the prefix {@code APPERR}, which Huck's clients remove.
 */
public final class ReservedErrors {
    private static final String ESCAPE = "APPERR ";

    /** The reply of a typed service to a call that needs the result of a migration. Such a write uses up no number of its session. */
    public static final String MIGRATING = "MIGRATING the service is migrating its data; nothing was done, try again";

    private static final Set<String> REFUSAL_CODES =
            Set.of("TRY", "MOVED", "READONLY", "CLUSTERDOWN", "BUSY", "OOM", "LOADING", "MACHINE", "NOSESSION", "GAP");

    private static final Set<String> OTHER_CODES = Set.of("UNKNOWN", "UNBLOCKED", "ACKNOWLEDGED", "NOREPLY", "APPERR");

    private ReservedErrors() {}

    /** Returns the first word of an error. */
    public static String code(String error) {
        int space = error.indexOf(' ');
        return space < 0 ? error : error.substring(0, space);
    }

    /** Whether a session has refused a command because it keeps too many replies that are not acknowledged. */
    public static boolean isSessionFull(String error) {
        return error.startsWith("BUSY session ") && error.contains(" bytes of replies");
    }

    /** Whether an error, as a node sends it, says that the node has not executed the command. */
    public static boolean isRefusal(String error) {
        return REFUSAL_CODES.contains(code(error)) || isMissingGroup(error);
    }

    /**
     * Whether an error says that a group does not exist. State machines use the code {@code NOTFOUND} too, and released
     * clients expect their errors unescaped, so only these two texts are reserved.
     */
    public static boolean isMissingGroup(String error) {
        return error.startsWith("NOTFOUND there is no group named '") || isDroppedGroup(error);
    }

    /** Whether an error says that the connection's group was dropped. A new connection may find another of that name. */
    public static boolean isDroppedGroup(String error) {
        return error.startsWith("NOTFOUND the group '") && error.endsWith("' has been dropped; nothing was done");
    }

    /** Whether the client will refuse every retry too. That includes the client of a leader task whose term has ended. */
    public static boolean isClientClosed(String error) {
        return (error.startsWith("CLUSTERDOWN the client ") && error.contains(" is closed"))
                || error.startsWith("CLUSTERDOWN this node no longer leads ");
    }

    /** Returns a state machine's error in a form that can't be taken for one of Huck's. */
    public static String escape(String error) {
        return isReserved(error) ? ESCAPE + error : error;
    }

    /** Reverses {@link #escape}, and returns any other error unchanged. */
    public static String unescape(String error) {
        String rest = error.startsWith(ESCAPE) ? error.substring(ESCAPE.length()) : "";
        return isReserved(rest) ? rest : error;
    }

    private static boolean isReserved(String error) {
        return isRefusal(error) || OTHER_CODES.contains(code(error));
    }
}
