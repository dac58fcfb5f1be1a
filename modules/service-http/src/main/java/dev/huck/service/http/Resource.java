package dev.huck.service.http;

import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * What is served at a path. A {@link ResourceProvider} says at which.
 *
 * <p><b>Threading.</b> Called by the threads of all clients at once; no method may block.
 */
@FunctionalInterface
public interface Resource {
    /** The longest body that is read before a client has logged in, if the node needs a login. */
    int SHORT_BODY = 64 << 10;

    /**
     * Answers a request with one of the {@link #methods}. The client's next request waits until then.
     *
     * @param request never from a web page of another site
     * @return the answer, on any thread; exceptionally for a fault of the resource, which is logged
     */
    CompletionStage<Response> answer(Request request);

    /**
     * The methods that it answers. {@code HEAD} comes with a {@code GET} that changes nothing, and {@code OPTIONS} by itself.
     *
     * @return in capital letters, in the order in which clients are told
     */
    default Set<String> methods() {
        return Set.of("GET");
    }

    /**
     * The longest body of a request. Longer ones are refused before they are read.
     *
     * @return in bytes
     */
    default int longestBody() {
        return SHORT_BODY;
    }

    /**
     * Whether a method changes something. Then pages of other sites can't use it, not even as the address of an image.
     *
     * @param method one of {@link #methods}
     * @return by default, false for {@code GET}
     */
    default boolean changes(String method) {
        return !method.equals("GET");
    }

    /**
     * Whether everybody may use the resource, or it decides by {@link Request#mayWatch} what to show. For others, a
     * client that gives a wrong password is refused before its body is read.
     *
     * @return false by default
     */
    default boolean isOpen() {
        return false;
    }
}
