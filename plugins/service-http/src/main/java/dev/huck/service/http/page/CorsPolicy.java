package dev.huck.service.http.page;

import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Allows cross-origin requests from the status pages of other members. When a page's own node is down, the page polls
 * the other members, which the browser treats as other sites.
 */
final class CorsPolicy {
    private static final Pattern ADDRESS = Pattern.compile("[A-Za-z0-9._:\\[\\]-]+");

    private CorsPolicy() {}

    /** Returns the HTTP and HTTPS origins of a member's status page. */
    static List<String> of(String address) {
        return ADDRESS.matcher(address).matches() ? List.of("http://" + address, "https://" + address) : List.of();
    }

    /** Adds the CORS headers to a response if the request comes from a member's status page. */
    static Response allow(Request request, Response response) {
        String origin = request.header("origin").orElse("");
        boolean isMember = request.node().status().members().stream()
                .anyMatch(member -> of(member.address()).contains(origin));
        return isMember ? response.with("access-control-allow-origin", origin).with("vary", "origin") : response;
    }

    /** Returns the response to a preflight request or to a user who may not watch; empty for other requests. */
    static Optional<Response> preflightOrRefusal(Request request) {
        if (request.method().equals("OPTIONS")) {
            // A browser sends this CORS preflight request before it sends a password to another member.
            return Optional.of(Response.empty(204)
                    .with("access-control-allow-headers", "authorization")
                    .with("access-control-max-age", "600"));
        }
        return LoginResource.refusal(request);
    }
}
