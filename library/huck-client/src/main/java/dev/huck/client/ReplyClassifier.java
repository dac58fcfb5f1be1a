package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.ReservedErrors;
import java.util.Optional;

/** Classifies a node's reply: whether the command was executed, whether to retry it, and which node is the leader. */
final class ReplyClassifier {
    private ReplyClassifier() {}

    static Answer refused(Result result) {
        return new Answer(result, Outcome.REFUSED);
    }

    static Answer notExecuted(String why) {
        return refused(new Result.Error("CLUSTERDOWN " + why + ": the command was not executed"));
    }

    static Answer unknown(String why) {
        return new Answer(new Result.Error("UNKNOWN " + why + ": the command may have been executed"), Outcome.UNKNOWN);
    }

    /** Whether the command was refused for a temporary reason, or for a reason specific to the node that refused it.
     * A full session has room only when its command is sent again with a later acknowledgement. */
    static boolean isRetryable(Answer answer) {
        return answer.outcome() == Outcome.REFUSED
                && !ReservedErrors.isSessionFull(message(answer))
                && switch (code(answer.result())) {
                    case "TRY", "MOVED", "READONLY", "CLUSTERDOWN", "LOADING", "MACHINE", "BUSY" -> true;
                    default -> false;
                };
    }

    /** Whether the refusal calls for another node, rather than for a later retry on the same node. */
    static boolean isFromWrongNode(Answer answer) {
        return switch (code(answer.result())) {
            case "TRY", "MOVED", "READONLY", "MACHINE" -> true;
            default -> false;
        };
    }

    /** Whether the node has refused the command because the group does not exist, or no longer does. */
    static boolean isMissingGroup(Answer answer) {
        return answer.outcome() == Outcome.REFUSED && ReservedErrors.isMissingGroup(message(answer));
    }

    /** Whether the connection is tied to a group that has been dropped. */
    static boolean isDroppedGroup(Answer answer) {
        return answer.outcome() == Outcome.REFUSED && ReservedErrors.isDroppedGroup(message(answer));
    }

    static String message(Answer answer) {
        return answer.result() instanceof Result.Error error ? error.message() : "";
    }

    /** The leader's host:port, if a refusal names it. */
    static Optional<String> leader(Answer answer) {
        if (!(answer.result() instanceof Result.Error error)) {
            return Optional.empty();
        }
        String[] words = error.message().split(" ", -1);
        return switch (words[0]) {
            case "TRY" -> word(words, 1);
            case "MOVED" -> word(words, 2);
            default -> Optional.empty();
        };
    }

    private static Optional<String> word(String[] words, int at) {
        return at < words.length && words[at].contains(":") ? Optional.of(words[at]) : Optional.empty();
    }

    /** Returns the error code, which is the first word of an error reply; empty if the result is not an error. */
    static String code(Result result) {
        return result instanceof Result.Error error ? ReservedErrors.code(error.message()) : "";
    }
}
