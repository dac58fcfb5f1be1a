package dev.huck.service.http;

import dev.huck.raft.api.Groups;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Handles the HTTP requests for a path. A {@link ResourceProvider} assigns the path.
 *
 * <p><b>Threading.</b> The threads of all connections call a resource concurrently; no method may block.
 */
@FunctionalInterface
public interface Resource {
    /** The maximum body size in bytes that is read before a client has logged in, if the node requires a login. */
    int SHORT_BODY = 64 << 10;

    /**
     * Handles a request with one of the {@link #methods}. The client's next request waits until the response is
     * complete.
     *
     * @param request a request that has passed the check against cross-site requests
     * @return the response, completed on any thread; an exceptional completion is logged as a fault of the resource
     */
    CompletionStage<Response> answer(Request request);

    /**
     * Returns the HTTP methods that this resource handles. {@code OPTIONS} is answered automatically, and so is
     * {@code HEAD} if {@code GET} changes nothing.
     *
     * @return the methods in upper case, in the order in which the {@code Allow} header lists them
     */
    default Set<String> methods() {
        return Set.of("GET");
    }

    /**
     * Returns the maximum size of a request body. Larger bodies are refused before they are read.
     *
     * @return the size in bytes
     */
    default int longestBody() {
        return SHORT_BODY;
    }

    /**
     * Whether an HTTP method modifies state. Web pages of other sites can't use such a method, not even through the URL
     * of an image.
     *
     * @param method one of {@link #methods}
     * @return by default, true for every method except {@code GET}
     */
    default boolean changes(String method) {
        return !method.equals("GET");
    }

    /**
     * Whether the resource needs no login, either because it is public or because it checks {@link Request#mayWatch}
     * itself. For other resources, a request with a wrong password is refused before its body is read.
     *
     * @return false by default
     */
    default boolean isOpen() {
        return false;
    }

    /**
     * Whether read-only requests are answered whatever their {@code Origin} header says. This suits files without
     * data, such as scripts: behind a proxy, even the node's own page may seem to have another origin.
     *
     * @return false by default
     */
    default boolean allowsAnyOrigin() {
        return false;
    }

    /**
     * Whether a link, a frame or a script element on another site may cause a read-only request. That site can't read the
     * response, but it can notice whether and when the request succeeds.
     *
     * @return true by default
     */
    default boolean allowsLinks() {
        return true;
    }

    /**
     * Whether the pages whose origins the operator has listed in {@code HUCK_HTTP_ORIGINS} may use all methods of this resource.
     *
     * @return false by default
     */
    default boolean allowsNamedOrigins() {
        return false;
    }

    /**
     * Returns the Raft group to which {@link Request#client} sends the commands of a request. The request is refused with
     * status 404 if the group does not exist, and with 403 if its user may not run {@code RAFT GROUP USE} for the group.
     * Not called for a resource that {@linkplain #isOpen is open}.
     *
     * @param request a request whose body has not arrived yet
     * @return the group's name; {@link Groups#DEFAULT} by default
     */
    default String group(Request request) {
        return Groups.DEFAULT;
    }

    /**
     * Gives a refusal of the node, such as that of a wrong password or of a long body, the format of this resource's own errors.
     *
     * @param plain the response, whose body is a sentence in plain text
     * @return the response to send; by default the same
     */
    default Response refusal(Response plain) {
        return plain;
    }
}
