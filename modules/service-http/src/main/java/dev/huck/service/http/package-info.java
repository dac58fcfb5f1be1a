/**
 * Resources over HTTP, on the node's port.
 *
 * <p>A module adds its own with a {@link dev.huck.service.http.ResourceProvider}:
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
 * <p>It is found once the module says {@code provides dev.huck.service.http.ResourceProvider with Greetings}, or on the
 * class path {@code META-INF/services/dev.huck.service.http.ResourceProvider} names it. For methods other than
 * {@code GET}, longer bodies, or resources that everybody may use, override the methods of
 * {@link dev.huck.service.http.Resource}. An answer that stays open is {@link dev.huck.service.http.Response#events}.
 *
 * <p>Limits, the order of a connection's requests, logins, and the refusal of pages of other sites are taken care of
 * before a resource is called. Commands sent by {@link dev.huck.service.http.Request#client} have the rights of the
 * request's user.
 */
package dev.huck.service.http;
