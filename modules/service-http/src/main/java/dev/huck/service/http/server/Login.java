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
final class Login {
    private static final Response UNREADABLE = Response.error(Answer.of(
            new Result.Error("WRONGPASS this node only understands Basic authorization: a user and a password")));

    private final ByteConnection connection;
    /** The Authorization header with which the connection is logged in; null if there is none. */
    private @Nullable String current;

    Login(ByteConnection connection) {
        this.connection = connection;
    }

    /**
     * Logs the connection in as the user of a request.
     *
     * @param authorization the request's Authorization header; null if it is absent
     * @param mustBeIn whether to verify that the node accepts the user even if the header is unchanged
     * @return the error response, or empty if the login succeeded
     */
    CompletionStage<Optional<Response>> as(@Nullable String authorization, boolean mustBeIn) {
        if (Objects.equals(authorization, current)) {
            return mustBeIn ? ask(Command.of("ping")) : CompletableFuture.completedFuture(Optional.empty());
        }
        Credentials given = Credentials.of(authorization);
        if (authorization != null && given.equals(Credentials.NONE)) {
            return CompletableFuture.completedFuture(Optional.of(UNREADABLE));
        }
        Command command = authorization == null
                ? Command.of("reset")
                : given.user().isEmpty()
                        ? Command.of("auth", given.password())
                        : Command.of("auth", given.user(), given.password());
        return ask(command).thenApply(refusal -> {
            if (refusal.isEmpty()) {
                current = authorization;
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
