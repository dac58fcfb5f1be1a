package dev.huck.service.http.server;

import dev.huck.raft.api.HuckException;
import dev.huck.service.http.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The origins whose pages the operator has allowed to use the node's API, and the CORS headers that tell browsers so. */
final class NamedOrigins {
    /** This system property lists the origins. The environment variable below is the fallback. */
    private static final String PROPERTY = "huck.http.origins";

    static final String VARIABLE = "HUCK_HTTP_ORIGINS";

    /** The scheme is free, because a browser's extension or a mobile app's page has its own. */
    private static final Pattern ORIGIN =
            Pattern.compile("([a-z][a-z0-9+.-]*)://([a-z0-9_.-]+|\\[[0-9a-f:]+])(:[1-9][0-9]{0,4})?/?");

    private NamedOrigins() {}

    /**
     * Returns the origins in the form in which browsers send them.
     *
     * @throws HuckException.StartFailed if the list has anything but origins
     */
    static List<String> all() {
        String list = System.getProperty(PROPERTY, System.getenv(VARIABLE));
        return list == null
                ? List.of()
                : Stream.of(list.split(","))
                        .map(String::strip)
                        .filter(each -> !each.isEmpty())
                        .map(NamedOrigins::normalize)
                        .toList();
    }

    private static String normalize(String text) {
        Matcher origin = ORIGIN.matcher(text.toLowerCase(Locale.ROOT));
        if (!origin.matches()) {
            throw new HuckException.StartFailed(
                    "ERR '" + text + "' in " + VARIABLE + " (" + PROPERTY
                            + ") is not an origin: give a scheme, a host and perhaps a port, as in https://shop.example.com,"
                            + " without a path or a wildcard",
                    null);
        }
        String scheme = origin.group(1);
        String port = origin.group(3);
        boolean isDefaultPort = port == null || List.of("http:80", "https:443").contains(scheme + port);
        return scheme + "://" + origin.group(2) + (isDefaultPort ? "" : port);
    }

    /** Whether a page of a named origin has sent the request. */
    static boolean hasSent(HttpRequest request) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        return origin != null && all().contains(origin);
    }

    /**
     * Lets the page of a named origin read a response. That includes every refusal, which the browser would otherwise report as a
     * failure of the network, so that the page could not tell whether a retry is safe.
     */
    static Response allowReading(HttpRequest request, Response response) {
        if (!hasSent(request)) {
            return response;
        }
        Map<String, String> cors = new LinkedHashMap<>();
        cors.put("access-control-allow-origin", request.headers().get(HttpHeaderNames.ORIGIN));
        // An EventSource can't set a header, so it depends on the browser's own login or client certificate.
        cors.put("access-control-allow-credentials", "true");
        cors.put("vary", "origin");
        if (request.method().equals(HttpMethod.OPTIONS)) {
            cors.put("access-control-allow-methods", response.headers().getOrDefault("allow", "GET"));
            cors.put(
                    "access-control-allow-headers",
                    request.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS, ""));
            cors.put("access-control-max-age", "600");
        } else {
            cors.put(
                    "access-control-expose-headers",
                    String.join(", ", response.headers().keySet()));
        }
        return response.with(cors);
    }
}
