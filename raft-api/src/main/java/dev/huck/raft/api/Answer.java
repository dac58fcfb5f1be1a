package dev.huck.raft.api;

/**
 * A reply, together with whether the command was executed. The outcome distinguishes Huck's refusals from the state
 * machine's own errors, regardless of the error text.
 *
 * @param result the reply
 * @param outcome whether the command was executed
 */
public record Answer(Result result, Outcome outcome) {

    /** Whether a command was executed. */
    public enum Outcome {
        /**
         * The command was handled: the result, which may be an error, comes from the state machine or says that the
         * command is invalid.
         */
        ANSWERED,
        /** The node refused the command: this attempt was not executed and never will be. */
        REFUSED,
        /** The command may have been executed, or may still be executed later. */
        UNKNOWN
    }

    /**
     * Derives the outcome from the error code at the start of the reply. A remote client has no other information, so a
     * state machine's errors should not start with one of Huck's error codes.
     *
     * @param result the reply
     * @return the answer
     */
    public static Answer of(Result result) {
        return new Answer(result, result instanceof Result.Error error ? outcome(error.message()) : Outcome.ANSWERED);
    }

    private static Outcome outcome(String message) {
        int space = message.indexOf(' ');
        return switch (space < 0 ? message : message.substring(0, space)) {
            case "TRY", "MOVED", "READONLY", "CLUSTERDOWN", "BUSY", "OOM", "LOADING", "MACHINE", "NOSESSION" ->
                Outcome.REFUSED;
            case "UNKNOWN" -> Outcome.UNKNOWN;
            default -> Outcome.ANSWERED;
        };
    }
}
