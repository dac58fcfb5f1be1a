package dev.huck.raft.api;

import dev.huck.raft.api.internal.ReservedErrors;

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
     * Derives the outcome from a reply as a node sends it over the network. A state machine's error that starts with
     * one of Huck's error codes arrives with the prefix {@code APPERR}, which this method removes. The results of a
     * {@link Client} no longer have that prefix, so use {@link Client#ask} to learn their outcome.
     *
     * @param result the reply
     * @return the answer
     */
    public static Answer of(Result result) {
        return result instanceof Result.Error error
                ? new Answer(new Result.Error(ReservedErrors.unescape(error.message())), outcome(error.message()))
                : new Answer(result, Outcome.ANSWERED);
    }

    private static Outcome outcome(String message) {
        if (ReservedErrors.isRefusal(message)) {
            return Outcome.REFUSED;
        }
        return ReservedErrors.code(message).equals("UNKNOWN") ? Outcome.UNKNOWN : Outcome.ANSWERED;
    }
}
