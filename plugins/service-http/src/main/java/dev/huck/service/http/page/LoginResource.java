package dev.huck.service.http.page;

import dev.huck.raft.api.Command;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Checks what the user has typed into the login form. The resource is not open, so a failed login gets the node's own
 * reason, such as too many attempts.
 */
final class LoginResource implements Resource {
    /** Every user may run this command, so its check fails only with the login. */
    private static final Command NEEDS_NO_RIGHT = Command.of("auth", "");

    @Override
    public CompletionStage<Response> answer(Request request) {
        return CompletableFuture.completedFuture(
                refusal(request).orElseGet(() -> Response.of(200, "application/json", "{}")));
    }

    /** Returns why a user may not view the page. It has no WWW-Authenticate header, so the browser shows no dialog. */
    static Optional<Response> refusal(Request request) {
        if (request.header("authorization").isEmpty()) {
            return request.mayWatch() ? Optional.empty() : unauthorized("NOAUTH log in as a user who may run INFO");
        }
        if (!request.may(NEEDS_NO_RIGHT)) {
            return unauthorized("WRONGPASS invalid username-password pair or user is disabled.");
        }
        return request.mayWatch()
                ? Optional.empty()
                : unauthorized("NOPERM the password is right, but this page needs the right to run INFO (+info)");
    }

    private static Optional<Response> unauthorized(String reason) {
        return Optional.of(Response.text(401, reason));
    }
}
