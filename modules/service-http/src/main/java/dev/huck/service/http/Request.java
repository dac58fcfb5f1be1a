package dev.huck.service.http;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A request whose body has arrived. Thread-safe. */
public interface Request {

    /**
     * The method.
     *
     * @return such as {@code GET}; {@code HEAD} is {@code GET} here, as both have the same answer
     */
    String method();

    /**
     * The path, decoded and without the query.
     *
     * @return begins with a slash
     */
    String path();

    /**
     * What follows the resource's own path.
     *
     * @return empty, or begins with a slash: {@code /a/b} for {@code /api/keys/a/b} at {@code /api/keys/*}
     */
    String below();

    /**
     * The parameters in the address, decoded.
     *
     * @return by name, each with its values in order; a parameter without a value has an empty one
     */
    Map<String, List<String>> query();

    /**
     * A parameter in the address.
     *
     * @param name its name
     * @return its first value
     */
    default Optional<String> query(String name) {
        List<String> values = query().get(name);
        return values == null ? Optional.empty() : Optional.of(values.get(0));
    }

    /**
     * A header.
     *
     * @param name in any case
     * @return its first value
     */
    Optional<String> header(String name);

    /**
     * The body.
     *
     * @return not copied; empty if there is none
     */
    byte[] body();

    /**
     * The fields of a form, if the body is one ({@code application/x-www-form-urlencoded}).
     *
     * @return as {@link #query()}; empty if it is no form
     * @throws IllegalArgumentException if it is not encoded as its type says, or is not UTF-8
     */
    Map<String, List<String>> form();

    /**
     * Sends commands on behalf of the client, with the rights of the user in {@code Authorization}.
     *
     * @return the connection's client; closed with it
     */
    Client client();

    /**
     * Runs a command that only the leader runs and that no follower forwards, such as a change of the members. If another
     * node leads, this whole request is sent there, once, with the client's {@code Authorization}.
     *
     * @param command the command
     * @param done the response if it succeeds here
     * @return that, the command's error, or the leader's status and body
     */
    CompletionStage<Response> atLeader(Command command, Response done);

    /**
     * The node, for what commands can't do.
     *
     * @return the running node
     */
    Node node();

    /**
     * Whether the client may read the node's metrics, and see the state of the cluster.
     *
     * @return whether its user has the right
     */
    boolean mayWatch();

    /**
     * Whether the client may run a command. Does not run it.
     *
     * @param command the command
     * @return whether its user has the right
     */
    boolean may(Command command);
}
