package dev.huck.service.http;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.ReservedErrors;

/** Converts a node's error replies to HTTP responses. */
final class ErrorResponses {
    private ErrorResponses() {}

    static Response response(Answer answer) {
        if (!(answer.result() instanceof Result.Error error)) {
            throw new IllegalArgumentException("no error: " + answer);
        }
        String text = error.message();
        Response response = Response.text(status(answer.outcome(), text), text);
        return switch (response.status()) {
            case 401 -> response.with("www-authenticate", "Basic realm=\"huck\", charset=\"UTF-8\"");
            case 503 -> response.with("retry-after", "1");
            default -> response;
        };
    }

    private static int status(Outcome outcome, String text) {
        return switch (ReservedErrors.code(text)) {
            case "NOAUTH", "WRONGPASS" -> 401;
            case "NOPERM" -> 403;
            // Another node is the leader, and this node does not forward.
            case "TRY", "MOVED", "READONLY" -> outcome == Outcome.REFUSED ? 421 : 400;
            case "NOREPLY" -> 500; // The command was executed, but its reply is lost.
            default ->
                switch (outcome) {
                    case REFUSED -> ReservedErrors.isMissingGroup(text) ? 404 : 503;
                    case UNKNOWN -> 504;
                    case ANSWERED -> text.startsWith("ERR internal error") ? 500 : 400;
                };
        };
    }
}
