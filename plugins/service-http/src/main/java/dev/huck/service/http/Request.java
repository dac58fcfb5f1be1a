package dev.huck.service.http;

import dev.huck.common.PermissionHolder;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/** An HTTP request whose body has arrived completely. Thread-safe. */
public interface Request {

    /**
     * Returns the HTTP method.
     *
     * @return for example {@code GET}; a {@code HEAD} request is reported as {@code GET}, because both get the same
     *     response
     */
    String method();

    /**
     * Returns the request's path, decoded and without the query.
     *
     * @return a path that begins with a slash
     */
    String path();

    /**
     * Returns the part of the path that follows the resource's own path.
     *
     * @return an empty string or a path that begins with a slash: {@code /a/b} for {@code /api/keys/a/b} at
     *     {@code /api/keys/*}
     */
    String below();

    /**
     * Returns the decoded query parameters of the URL.
     *
     * @return the values of each parameter in order, by name; a parameter without a value has an empty string
     */
    Map<String, List<String>> query();

    /**
     * Returns one query parameter of the URL.
     *
     * @param name the parameter's name
     * @return the parameter's first value, if it is present
     */
    default Optional<String> query(String name) {
        List<String> values = query().get(name);
        return values == null ? Optional.empty() : Optional.of(values.get(0));
    }

    /**
     * Returns a request header.
     *
     * @param name the header's name, in upper or lower case
     * @return the header's first value, if it is present
     */
    Optional<String> header(String name);

    /**
     * Returns the request body.
     *
     * @return the body's bytes, not copied; empty if there is no body
     */
    byte[] body();

    /**
     * Returns the fields of a form body ({@code application/x-www-form-urlencoded}).
     *
     * @return the fields, in the format of {@link #query()}; empty if the body is not a form
     * @throws IllegalArgumentException if the form is not validly encoded, or is not UTF-8
     */
    Map<String, List<String>> form();

    /**
     * Returns a client that sends commands with the permissions of the user in the {@code Authorization} header.
     *
     * @return the client of this connection, which is closed with the connection
     */
    Client client();

    /**
     * Returns the executor of the connection's thread. The answers of {@link #client} arrive on the state machine's thread, so
     * convert them here.
     *
     * @return an executor whose tasks must not block
     */
    default Executor executor() {
        return ForkJoinPool.commonPool();
    }

    /**
     * Closes the connection as soon as the request's user may not run a command. Call it for a streaming response whose events do not
     * come from {@link #client}.
     *
     * @param command a command that reveals what the stream reveals, or does what the stream does
     */
    default void closeUnlessPermitted(Command command) {
        PermissionHolder.holding(command, client());
    }

    /**
     * Cancels a blocked command when the HTTP client disconnects, by closing the {@link #client}. Call this method in
     * {@link Resource#answer} for a long poll. Without this call, the command runs until it has an answer.
     */
    default void cancelOnDisconnect() {}

    /**
     * Runs a command that only the leader executes and that followers do not forward, such as a membership change. If
     * another node is the leader, the whole HTTP request is forwarded to that node, at most once, with its
     * {@code Authorization} header.
     *
     * @param command the command to run
     * @param done the response to return if the command succeeds on this node
     * @return {@code done}, the command's error, or the leader's status and body
     */
    CompletionStage<Response> atLeader(Command command, Response done);

    /**
     * Returns the node, for operations that are not available as commands.
     *
     * @return the running node
     */
    Node node();

    /**
     * Whether the client may read the node's metrics and the cluster's status.
     *
     * @return true if the request's user has that permission
     */
    boolean mayWatch();

    /**
     * Whether the client may run a command. The command is not run.
     *
     * @param command the command to check
     * @return true if the request's user has that permission
     */
    boolean may(Command command);

    /**
     * Returns the user that the request names. Only a command or {@link #may} shows that the password is right.
     *
     * @return the name in the {@code Authorization} header; empty for the default user
     */
    default Optional<String> user() {
        return Optional.empty();
    }
}
