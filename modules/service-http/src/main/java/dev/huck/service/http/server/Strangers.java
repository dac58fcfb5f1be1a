package dev.huck.service.http.server;

import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.service.http.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Refuses what a web page of another site lets its reader's browser send. Such a page names its own site as the
 * {@code Origin}. Or it has given the node's address to a name of its own, and then the browser takes the node for that site; but
 * the name is in {@code Host}. Images and links name no origin, but the browser says that they come from elsewhere.
 */
final class Strangers {
    private static final Response FOREIGN = Response.text(403, "pages of other sites may not use this node");

    /** A system property that has more names of this node, such as a load balancer's; else the variable below has them. */
    private static final String PROPERTY = "huck.http.names";

    private static final String VARIABLE = "HUCK_HTTP_NAMES";

    private Strangers() {}

    /**
     * Returns why a request is refused; null if it is not.
     *
     * @param changes whether it changes something. Others may be followed from a link
     */
    static @Nullable Response refusal(HttpHeaders headers, ByteConnection connection, boolean changes) {
        String host = headers.get(HttpHeaderNames.HOST, "");
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        if (origin != null && !isAt(host, origin) && (changes || !isMember(origin, connection))) {
            return FOREIGN;
        }
        String from = headers.get("sec-fetch-site", "none");
        if (changes && !from.equals("none") && !from.equals("same-origin")) {
            return FOREIGN;
        }
        // Browsers always name a host; simple health checks don't.
        if (!host.isEmpty() && !isOurs(name(host), connection)) {
            return Response.text(
                    421,
                    "this node is not known as " + name(host)
                            + ": use its IP address or the name in --advertise, or allow others in " + VARIABLE);
        }
        return null;
    }

    private static boolean isAt(String host, String origin) {
        return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
    }

    /** The page of a member whose node is gone asks the others. */
    private static boolean isMember(String origin, ByteConnection connection) {
        return connection.node().status().members().stream().anyMatch(member -> isAt(member.address(), origin));
    }

    /** The host without a port. */
    private static String name(String host) {
        int port = host.lastIndexOf(':');
        String name = port > host.lastIndexOf(']') ? host.substring(0, port) : host;
        return name.toLowerCase(Locale.ROOT);
    }

    /** Nobody can register a name without a dot, or an address. */
    private static boolean isOurs(String name, ByteConnection connection) {
        return name.indexOf('.') < 0
                || NetUtil.isValidIpV4Address(name)
                || name.startsWith("[")
                || name.endsWith(".localhost")
                || name(connection.node().address()).equals(name)
                || connection.node().status().members().stream()
                        .map(MemberInfo::address)
                        .anyMatch(address -> name(address).equals(name))
                || isAllowed(name);
    }

    private static boolean isAllowed(String name) {
        String names = System.getProperty(PROPERTY, System.getenv(VARIABLE));
        return names != null
                && List.of(names.strip().toLowerCase(Locale.ROOT).split("\\s*,\\s*", -1))
                        .contains(name);
    }
}
