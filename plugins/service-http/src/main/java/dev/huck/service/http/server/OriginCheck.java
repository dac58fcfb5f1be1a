package dev.huck.service.http.server;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.service.http.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Refuses requests that a web page of another site makes a visitor's browser send. Three headers reveal such requests.
 * {@code Origin} names the other site. After DNS rebinding the origin matches, but {@code Host} has a name that is not
 * the node's. Images, frames and links send no origin, but {@code Sec-Fetch-Site} says that they come from another site.
 * Browsers send that header only over HTTPS and to loopback; elsewhere, {@code Referer} must name the node.
 */
final class OriginCheck {
    private static final Response CROSS_SITE_REFUSAL = Response.text(
            403,
            "pages of other sites may not use this node, except for its API if " + NamedOrigins.VARIABLE
                    + " lists their origin. A proxy must pass on the browser's Host header"
                    + " (nginx: proxy_set_header Host $http_host)");

    /**
     * This system property lists more host names of the node, such as a load balancer's. The environment variable below
     * is the fallback.
     */
    private static final String HOST_NAMES_PROPERTY = "huck.http.names";

    private static final String HOST_NAMES_VARIABLE = "HUCK_HTTP_NAMES";

    private static final String FETCH_SITE = "sec-fetch-site";

    private OriginCheck() {}

    /** Returns the response that refuses a request, or null if the request is allowed. */
    static @Nullable Response refusal(IncomingHttpRequest request, ByteConnection connection) {
        String host = request.head().headers().get(HttpHeaderNames.HOST, "");
        boolean isFromNamedOrigin = request.resource().allowsNamedOrigins() && NamedOrigins.hasSent(request.head());
        if (!isFromNamedOrigin && isForbiddenCrossSite(request, host, connection)) {
            return CROSS_SITE_REFUSAL;
        }
        // Browsers always send a Host header; simple health checks may omit it.
        if (!host.isEmpty() && !isOwnHostName(hostName(host), connection)) {
            return Response.text(
                    421,
                    "this node is not known as " + hostName(host)
                            + ": use its IP address or the name in --advertise, or allow others in "
                            + HOST_NAMES_VARIABLE);
        }
        return null;
    }

    private static boolean isForbiddenCrossSite(IncomingHttpRequest request, String host, ByteConnection connection) {
        HttpHeaders headers = request.head().headers();
        boolean allowsLinks =
                request.resource().allowsLinks() && !request.resource().changes(request.method());
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        // The browser's own comparison also holds behind a proxy that replaces the Host header.
        boolean isSameOrigin = "same-origin".equals(headers.get(FETCH_SITE));
        if (origin != null && !isSameOrigin && !isOriginOf(host, origin)) {
            return !allowsLinks || !mayRead(origin, request, connection);
        }
        return !allowsLinks && mayComeFromAnotherSite(headers, host);
    }

    private static boolean mayRead(String origin, IncomingHttpRequest request, ByteConnection connection) {
        return request.resource().allowsAnyOrigin() || isMember(origin, connection);
    }

    /** Whether another site may have caused a request that has no foreign origin. */
    private static boolean mayComeFromAnotherSite(HttpHeaders headers, String host) {
        String fetchSite = headers.get(FETCH_SITE);
        if (fetchSite != null) {
            return !fetchSite.equals("none") && !fetchSite.equals("same-origin");
        }
        // A page can suppress the Referer header, so a missing one counts as foreign.
        String referer = headers.get(HttpHeaderNames.REFERER, "");
        return !headers.contains(HttpHeaderNames.ORIGIN)
                && isBrowser(headers)
                && !referer.startsWith("http://" + host + "/");
    }

    /**
     * Whether a request has two headers that a page can't remove without sending its origin. One is not enough:
     * PowerShell also calls itself Mozilla, and Node.js also sends a language.
     */
    private static boolean isBrowser(HttpHeaders headers) {
        return headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/")
                && headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE);
    }

    private static boolean isOriginOf(String host, String origin) {
        return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
    }

    /** Whether an origin is a member's status page, which polls the other members when its own node is down. */
    private static boolean isMember(String origin, ByteConnection connection) {
        return connection.node().status().members().stream().anyMatch(member -> isOriginOf(member.address(), origin));
    }

    /** Returns the lower-case host name without the port. */
    private static String hostName(String host) {
        int port = host.lastIndexOf(':');
        String name = port > host.lastIndexOf(']') ? host.substring(0, port) : host;
        return name.toLowerCase(Locale.ROOT);
    }

    /**
     * Whether a host name is safe from DNS rebinding. An attacker can't register an IP address or a name without a dot.
     */
    private static boolean isOwnHostName(String name, ByteConnection connection) {
        return name.indexOf('.') < 0
                || NetUtil.isValidIpV4Address(name)
                || name.startsWith("[")
                || name.endsWith(".localhost")
                || hostName(connection.node().address()).equals(name)
                || connection.node().status().members().stream()
                        .map(MemberInfo::address)
                        .anyMatch(address -> hostName(address).equals(name))
                || isAllowed(name);
    }

    private static boolean isAllowed(String name) {
        String names = System.getProperty(HOST_NAMES_PROPERTY, System.getenv(HOST_NAMES_VARIABLE));
        return names != null
                && List.of(names.strip().toLowerCase(Locale.ROOT).split("\\s*,\\s*", -1))
                        .contains(name);
    }
}
