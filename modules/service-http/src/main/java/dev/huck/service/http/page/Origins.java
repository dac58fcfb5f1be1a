package dev.huck.service.http.page;

import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Whose pages may ask. If a node is gone, its page goes on with other members of the cluster; for a browser, these are other
 * sites.
 */
final class Origins {
    private static final Pattern ADDRESS = Pattern.compile("[A-Za-z0-9._:\\[\\]-]+");

    private Origins() {}

    /** The origins of a member's page. */
    static List<String> of(String address) {
        return ADDRESS.matcher(address).matches() ? List.of("http://" + address, "https://" + address) : List.of();
    }

    /** Lets the page that asks see the answer, if it is a member's. */
    static Response allow(Request request, Response response) {
        String origin = request.header("origin").orElse("");
        boolean isMember = request.node().status().members().stream()
                .anyMatch(member -> of(member.address()).contains(origin));
        return isMember ? response.with("access-control-allow-origin", origin).with("vary", "origin") : response;
    }
}
