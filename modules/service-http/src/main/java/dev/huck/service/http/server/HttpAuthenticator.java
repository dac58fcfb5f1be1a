package dev.huck.service.http.server;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.service.http.Response;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Logs a connection in as the user that each request names. This happens per request, because proxies send the requests
 * of several users over one connection.
 */
final class HttpAuthenticator {
    private static final Response UNSUPPORTED_SCHEME = Response.error(Answer.of(
            new Result.Error("WRONGPASS this node only understands Basic authorization: a user and a password")));

    private final ByteConnection connection;
    /** The Authorization header with which the connection is logged in; null if there is none. */
    private @Nullable String currentAuthorization;

    HttpAuthenticator(ByteConnection connection) {
        this.connection = connection;
    }

    /**
     * Logs the connection in as the user of a request.
     *
     * @param authorization the request's Authorization header; null if it is absent
     * @param mustVerify whether to verify that the node accepts the user even if the header is unchanged
     * @return the error response, or empty if the login succeeded
     */
    CompletionStage<Optional<Response>> authenticate(@Nullable String authorization, boolean mustVerify) {
        if (Objects.equals(authorization, currentAuthorization)) {
            return mustVerify ? ask(Command.of("ping")) : CompletableFuture.completedFuture(Optional.empty());
        }
        BasicCredentials credentials = BasicCredentials.of(authorization);
        if (authorization != null && credentials.equals(BasicCredentials.NONE)) {
            return CompletableFuture.completedFuture(Optional.of(UNSUPPORTED_SCHEME));
        }
        Command command = authorization == null
                ? Command.of("reset")
                : credentials.user().isEmpty()
                        ? Command.of("auth", credentials.password())
                        : Command.of("auth", credentials.user(), credentials.password());
        return ask(command).thenApply(refusal -> {
            if (refusal.isEmpty()) {
                currentAuthorization = authorization;
            }
            return refusal;
        });
    }

    private CompletionStage<Optional<Response>> ask(Command command) {
        Client client = connection.client();
        return client.ask(command)
                .thenApply(answer ->
                        // NOPERM means that the user is authenticated.
                        answer.result() instanceof Result.Error error
                                        && !error.message().startsWith("NOPERM")
                                ? Optional.of(Response.error(answer))
                                : Optional.empty());
    }
}
