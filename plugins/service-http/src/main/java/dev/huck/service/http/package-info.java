/**
 * The API for serving HTTP resources on the node's port.
 *
 * <p>A module adds its own resources with a {@link dev.huck.service.http.ResourceProvider}:
 *
 * <pre>{@code
 * public final class Greetings implements ResourceProvider {
 *     public Map<String, Resource> open(Node node) {
 *         return Map.of("/greet/*", request -> request.client()
 *                 .ask(Command.of("get", request.below().substring(1)))
 *                 .thenApply(answer -> answer.result() instanceof Result.Error
 *                         ? Response.error(answer)
 *                         : Response.text(200, "Hello " + answer.result().asString())));
 *     }
 * }
 * }</pre>
 *
 * <p>The provider is found if its module declares
 * {@code provides dev.huck.service.http.ResourceProvider with Greetings}, or if
 * {@code META-INF/services/dev.huck.service.http.ResourceProvider} on the class path names it. For methods other than
 * {@code GET}, larger bodies, or public resources, override the methods of {@link dev.huck.service.http.Resource}. For
 * a streaming response, use {@link dev.huck.service.http.Response#events}.
 *
 * <p>Before it calls a resource, the server enforces size limits, orders a connection's requests, logs the user in, and
 * refuses cross-site requests. Commands sent through {@link dev.huck.service.http.Request#client} have the permissions
 * of the request's user.
 */
package dev.huck.service.http;
