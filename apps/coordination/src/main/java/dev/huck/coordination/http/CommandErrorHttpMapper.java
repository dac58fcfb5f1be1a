package dev.huck.coordination.http;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Converts the error replies of the coordination service into HTTP responses. {@link Response#error} converts the
 * errors of the engine.
 */
final class CommandErrorHttpMapper {
    private CommandErrorHttpMapper() {}

    /**
     * Returns the HTTP response for a failed command.
     *
     * @param conflict the HTTP status to use if a precondition was not met
     */
    static Response of(Answer answer, int conflict) {
        String text = ((Result.Error) answer.result()).message();
        int space = Math.max(0, text.indexOf(' '));
        int status = switch (text.substring(0, space)) {
            case "CONFLICT" -> conflict;
            case "NOTFOUND" -> 404;
            case "WRONGTYPE", "INUSE", "EXISTS" -> 409;
            case "GONE", "ENDED" -> 410;
            case "TOOLARGE" -> 413;
            default -> 0;
        };
        return status == 0 ? Response.error(answer) : Response.text(status, text.substring(space + 1));
    }

    static Response of(Answer answer) {
        return of(answer, 409);
    }

    /** Returns a response with status 400, for a malformed request. */
    static CompletionStage<Response> badRequest(String text) {
        return CompletableFuture.completedFuture(Response.text(400, text));
    }
}
