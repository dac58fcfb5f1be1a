package dev.huck.common;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host and port, or only one of them. The host is kept as text, so that names are resolved each time they are used.
 *
 * @param host a name or IP address, without brackets; empty if only a port was given
 * @param port 0 to 65535; -1 if only a host was given
 */
public record HostPort(String host, int port) {
    private static final Pattern PORT = Pattern.compile("\\d+");
    private static final Pattern ADDRESS =
            Pattern.compile("(?<host>\\[[\\p{XDigit}:.]+(%[\\w.-]+)?]|[^\\s:/\\[\\]]*)(:(?<port>\\d{1,9}))?");

    /**
     * Parses {@code host:port}, {@code host}, {@code :port} or {@code port}. An IPv6 address with a port needs
     * brackets.
     *
     * @param text the address
     * @return the parts; empty if the text is invalid
     */
    public static Optional<HostPort> parse(String text) {
        boolean ipv6 = !text.startsWith("[") && text.indexOf(':') != text.lastIndexOf(':');
        Matcher address =
                ADDRESS.matcher(ipv6 ? "[" + text + "]" : PORT.matcher(text).matches() ? ":" + text : text);
        if (!text.isEmpty() && address.matches()) {
            String host = address.group("host");
            int port = address.group("port") == null ? -1 : Integer.parseInt(address.group("port"));
            if (port <= 65535) {
                return Optional.of(
                        new HostPort(host.startsWith("[") ? host.substring(1, host.length() - 1) : host, port));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether this address is complete enough to connect to.
     *
     * @return true if it has a host, and a port other than 0
     */
    public boolean isComplete() {
        return !host.isEmpty() && port > 0;
    }

    /**
     * The host as it is written before a port.
     *
     * @return an IPv6 address in brackets; any other host as it is
     */
    public String writtenHost() {
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    @Override
    public String toString() {
        return port < 0 ? writtenHost() : writtenHost() + ":" + port;
    }
}
