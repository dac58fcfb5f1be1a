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
 * Runs a connection's commands as the user that each request names. Proxies send requests of several users over one
 * connection.
 */
final class Login {
    private static final Response UNREADABLE = Response.error(Answer.of(
            new Result.Error("WRONGPASS this node only understands Basic authorization: a user and a password")));

    private final ByteConnection connection;
    /** The header of the request before; null for none. */
    private @Nullable String current;

    Login(ByteConnection connection) {
        this.connection = connection;
    }

    /**
     * Logs in as the user of a request.
     *
     * @param authorization the header; null for none
     * @param mustBeIn whether to make sure that the node lets this user in
     * @return why not; empty if that is done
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
                        // NOPERM means that the user is known.
                        answer.result() instanceof Result.Error error
                                        && !error.message().startsWith("NOPERM")
                                ? Optional.of(Response.error(answer))
                                : Optional.empty());
    }
}
