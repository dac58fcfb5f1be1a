package dev.huck.service.http.server;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.service.http.Response;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Logs a connection in as the user that each request names, and selects the request's group. This happens per request, because proxies send the requests
 * of several users over one connection.
 */
final class HttpAuthenticator {
    private static final Response UNSUPPORTED_SCHEME = Response.error(Answer.of(
            new Result.Error("WRONGPASS this node only understands Basic authorization: a user and a password")));

    private static final long UNKNOWN_GROUP = -1;

    private final ByteConnection connection;
    /** The Authorization header with which the connection is logged in; null if there is none. */
    private @Nullable String currentAuthorization;

    /** The group that the connection's client has selected. */
    private String currentGroup = Groups.DEFAULT;

    /** The id of the selected group. A client stays with a dropped group, even if the name is used again. */
    private long currentGroupId;

    HttpAuthenticator(ByteConnection connection) {
        this.connection = connection;
    }

    /** Whether the client has selected another group than the default one. */
    boolean hasLeftDefaultGroup() {
        return !currentGroup.equals(Groups.DEFAULT);
    }

    /** Returns the client to the default group and the user {@code default}, which needs no permission. */
    CompletionStage<Optional<Response>> reset() {
        currentGroup = Groups.DEFAULT;
        currentAuthorization = null;
        return ask(Command.of("reset"));
    }

    /** Like {@link #authenticate(String, boolean)}, and then selects a group. */
    CompletionStage<Optional<Response>> authenticate(@Nullable String authorization, boolean mustVerify, String group) {
        boolean isDefault = group.equals(Groups.DEFAULT);
        if (isDefault && !hasLeftDefaultGroup()) {
            return authenticate(authorization, mustVerify);
        }
        long id = isDefault ? 0 : idOf(group);
        if (group.equals(currentGroup)
                && id == currentGroupId
                && id != UNKNOWN_GROUP
                && Objects.equals(authorization, currentAuthorization)) {
            return authenticate(authorization, mustVerify);
        }
        return reset().thenCompose(done -> authenticate(authorization, mustVerify))
                .thenCompose(refusal ->
                        refusal.isPresent() || isDefault ? CompletableFuture.completedFuture(refusal) : use(group, id));
    }

    private long idOf(String group) {
        return connection.node().groups().find(group).map(GroupInfo::id).orElse(UNKNOWN_GROUP);
    }

    private CompletionStage<Optional<Response>> use(String group, long id) {
        return connection
                .client()
                .ask(Command.of("raft", "group", "use", group))
                .thenApply(answer -> {
                    currentGroup = group;
                    if (answer.result() instanceof Result.Error error) {
                        // The client refuses further commands, until the next request resets it.
                        currentGroupId = UNKNOWN_GROUP;
                        return Optional.of(
                                error.message().startsWith("NOTFOUND ")
                                        ? Response.text(404, error.message())
                                        : Response.error(answer));
                    }
                    currentGroupId = id;
                    return Optional.empty();
                });
    }

    /**
     * Logs the connection in as the user of a request.
     *
     * @param authorization the request's Authorization header; null if it is absent
     * @param mustVerify whether to verify that the node accepts the user even if the header is unchanged
     * @return the error response, or empty if the login succeeded
     */
    private CompletionStage<Optional<Response>> authenticate(@Nullable String authorization, boolean mustVerify) {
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
